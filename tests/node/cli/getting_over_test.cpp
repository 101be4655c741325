// What comes out of a node or a CAR, into a folder where things stand already:
// none of them is lost unless everything can be written.
#include "tests/node/cli/typed.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <fstream>

#include <gtest/gtest.h>
#include <sys/fsuid.h>

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

struct getting_over : testing::Test {
  getting_over() {
    fs::create_directories(folder / "in/z");
    for (auto name : {"in/a", "in/y", "in/z/file"})
      std::ofstream{folder / name} << "new";
    fs::create_directories(folder / "out");
    std::ofstream{folder / "out/a"} << "old";
    cid = weir({"add", path("in"), "--json", "--api", node.url("api")}).out;
    cid = (*json::parse(cid))["cid"].text;
    weir({"car", "create", path("in"), "-o", path("in.car")});
  }
  std::string path(const std::string& name) const { return (folder / name).string(); }
  static outcome weir(std::vector<std::string> words) { return typed(std::move(words)); }
  /// By `get`, and by `car extract`.
  std::vector<outcome> both(const std::vector<std::string>& more) {
    std::vector<std::string> get{"get", cid, "-o", path("out"), "--api", node.url("api")};
    std::vector<std::string> extract{"car", "extract", path("in.car"), "-o", path("out")};
    get.insert(get.end(), more.begin(), more.end());
    extract.insert(extract.end(), more.begin(), more.end());
    return {weir(get), weir(extract)};
  }
  std::string text(const std::string& name) const {
    std::ifstream in{folder / name};
    return {std::istreambuf_iterator<char>{in}, {}};
  }
  std::size_t names_in_out() const {
    return static_cast<std::size_t>(std::distance(fs::recursive_directory_iterator{folder / "out"}, {}));
  }

  test::temp_dir folder;
  test::running_node node{folder / "node"};
  std::string cid;
};

TEST_F(getting_over, no_file_is_replaced_unasked) {
  for (const auto& said : both({})) {
    EXPECT_EQ(said.status, 1);
    EXPECT_NE(said.err.find("--force"), std::string::npos) << said.err;
    EXPECT_NE(said.err.find(path("out/a")), std::string::npos) << said.err;
    EXPECT_EQ(text("out/a"), "old");
    EXPECT_EQ(names_in_out(), 1u) << "half of it was written";
  }
  auto one = weir({"get", cid + "/a", "-o", path("out/a"), "--api", node.url("api")});
  EXPECT_EQ(one.status, 1) << one.err;
  one = weir({"get", cid + "/a", "-o", path("out"), "--api", node.url("api")});
  EXPECT_EQ(one.status, 1) << one.err;
  EXPECT_EQ(text("out/a"), "old");
  EXPECT_EQ(weir({"get", cid, "-o", path("out"), "--force", "--api", node.url("api")}).status, 0);
  EXPECT_EQ(text("out/a"), "new");
}

TEST_F(getting_over, a_folder_where_a_file_goes_is_found_before_any_is_replaced) {
  fs::create_directories(folder / "out/z/file/more");
  for (const auto& said : both({"--force"})) {
    EXPECT_EQ(said.status, 1);
    EXPECT_NE(said.err.find("folder is in the way of this file"), std::string::npos) << said.err;
    EXPECT_NE(said.err.find(path("out/z/file")), std::string::npos) << said.err;
    EXPECT_EQ(text("out/a"), "old");
    EXPECT_EQ(names_in_out(), 4u) << "half of it was written";
  }
}

TEST_F(getting_over, a_file_where_a_folder_goes_is_found_before_any_is_replaced) {
  fs::create_symlink("../in", folder / "out/z");
  for (const auto& said : both({"--force"})) {
    EXPECT_EQ(said.status, 1);
    EXPECT_NE(said.err.find("is in the way of this folder"), std::string::npos) << said.err;
    EXPECT_NE(said.err.find(path("out/z")), std::string::npos) << said.err;
    EXPECT_EQ(text("out/a"), "old");
  }
  auto said = weir({"get", cid, "-o", path("out/a"), "--api", node.url("api")});
  EXPECT_NE(said.err.find("is in the way of this folder"), std::string::npos) << said.err;
}

TEST_F(getting_over, a_folder_that_may_not_be_written_is_found_before_any_is_replaced) {
  fs::create_directories(folder / "out/z");
  for (auto [name, mode] : {std::pair{"", 0777}, {"out", 0777}, {"out/z", 0555}})
    fs::permissions(folder / name, fs::perms(mode));
  if (::geteuid() == 0)
    ::setfsuid(65534); // of this thread alone, and of those that it starts
  auto said = both({"--force"});
  ::setfsuid(::geteuid());
  for (const auto& one : said) {
    EXPECT_EQ(one.status, 1);
    EXPECT_NE(one.err.find(path("out/z")), std::string::npos) << one.err;
    EXPECT_EQ(text("out/a"), "old");
    EXPECT_EQ(names_in_out(), 2u) << "half of it was written";
  }
}

} // namespace
} // namespace weir::cli
