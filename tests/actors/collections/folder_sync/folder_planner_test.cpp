#include "actors/collections/folder_sync/folder_planner.hpp"

#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <map>

namespace weir::folder_sync {
namespace {

/// A collection with one file, which counts the lookups of each path.
class counting_listing : public collection_listing {
public:
  explicit counting_listing(std::string file) : file_{std::move(file)} {}

  result<std::optional<stored_file>> find(const std::string& path) const override {
    ++lookups_[path];
    return path == file_ ? std::optional{stored_file{}} : std::optional<stored_file>{};
  }
  result<std::string> next_path(const std::string& prefix, const std::string& after) const override {
    return file_.starts_with(prefix) && file_ > after ? file_ : std::string{};
  }
  status each_file(const std::function<void(const listed_file&)>& visit) const override {
    visit({file_, 0, {}, {}});
    return {};
  }

  int lookups_of(const std::string& path) const { return lookups_[path]; }

private:
  std::string file_;
  mutable std::map<std::string, int> lookups_;
};

TEST(folder_planner, looks_up_a_parent_once_and_still_finds_a_file_in_its_place) {
  const test::temp_dir source;
  for (const std::string folder : {"top/a", "top/ab", "top/abc"}) {
    std::filesystem::create_directories(source / folder);
    for (const auto* name : {"1", "2", "3"})
      std::ofstream{source / folder / name} << name;
  }
  const plan_options options{.source = source.path().string()};
  const counting_listing stored{"top/ab"};
  walk_observer observer;
  sync_plan plan;
  folder_planner planner{options, stored, observer, plan};
  while (planner.step().value_or(false)) {
  }

  std::erase_if(plan.files, [](const planned_file& f) { return f.kind == file_kind::folder; });
  ASSERT_EQ(plan.files.size(), 9U);
  for (const auto& f : plan.files)
    EXPECT_EQ(f.displaces, f.path.starts_with("top/ab/")) << f.path;
  EXPECT_EQ(stored.lookups_of("top"), 1);
  EXPECT_EQ(stored.lookups_of("top/a"), 1);
}

} // namespace
} // namespace weir::folder_sync
