#include "node/cli/tree_compare.hpp"

#include "tests/support/temp_dir.hpp"

#include <fstream>
#include <gtest/gtest.h>

namespace weir::cli {

namespace {

struct tree_compare : testing::Test {
  test::temp_dir folder;
  std::filesystem::path original = folder.path() / "original", copy = folder.path() / "copy";

  tree_compare() {
    for (const auto& top : {original, copy}) {
      std::filesystem::create_directories(top / "sub");
      std::ofstream{top / "sub/file"} << std::string(100'000, 'x');
      std::filesystem::create_symlink("nowhere", top / "link");
    }
  }
  /// The path of the original that is reported to differ; empty when none does.
  std::string difference() const {
    auto compared = compare_trees(original, copy);
    return compared ? std::string{} : compared.error().value;
  }
};

} // namespace

TEST_F(tree_compare, accepts_equal_trees) {
  EXPECT_TRUE(compare_trees(original, copy).ok());
}

TEST_F(tree_compare, finds_a_changed_last_byte) {
  std::ofstream{copy / "sub/file"} << std::string(99'999, 'x') << 'y';
  EXPECT_EQ(difference(), original / "sub/file");
}

TEST_F(tree_compare, finds_an_extra_file) {
  std::ofstream{copy / "sub/extra"} << "x";
  EXPECT_EQ(difference(), original / "sub");
}

TEST_F(tree_compare, finds_another_link_target) {
  std::filesystem::remove(copy / "link");
  std::filesystem::create_symlink("elsewhere", copy / "link");
  EXPECT_EQ(difference(), original / "link");
}

} // namespace weir::cli
