// Names that a file may have, and a content may not.
#include "storage/support/file.hpp"
#include "tests/node/cli/typed.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <fstream>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace weir::cli {
namespace {

TEST(adding_files, a_name_with_a_newline_is_told_in_one_line) {
  test::temp_dir folder;
  test::running_node node{folder / "node"};
  std::ofstream{folder / "new\nline\x01 ü"} << "x";
  auto added = typed({"add", (folder / "new\nline\x01 ü").string(), "--json", "--api", node.url("api")});
  ASSERT_EQ(added.status, 0) << added.err;
  EXPECT_EQ((*json::parse(added.out))["name"].text, "new\\nline\\x01 ü");
  auto refused = node.post("/uploads", R"({"name":"new\nline ü"})");
  EXPECT_EQ(refused.status, 400);
  EXPECT_EQ(refused.json["value"].text, "new\\x0aline ü") << refused.body;
}

TEST(adding_files, what_comes_out_of_a_pipe_is_one) {
  test::temp_dir folder;
  test::running_node node{folder / "node"};
  std::ofstream{folder / "bytes"} << "the bytes";
  const int before = ::dup(STDIN_FILENO);
  file_descriptor file{::open((folder / "bytes").c_str(), O_RDONLY | O_CLOEXEC)};
  ::dup2(file.get(), STDIN_FILENO);
  auto added = typed({"add", "-", "--name", "letter.txt", "--json", "--api", node.url("api")});
  ::dup2(before, STDIN_FILENO);
  ::close(before);
  ASSERT_EQ(added.status, 0) << added.err;
  auto made = *json::parse(added.out);
  EXPECT_EQ(made["name"].text, "letter.txt");
  EXPECT_EQ(node.get("/contents/" + made["id"].text + "/data/").body, "the bytes");
}

TEST(adding_files, all_names_that_cannot_be_kept_are_told_at_once) {
  test::temp_dir folder;
  test::running_node node{folder / "node"};
  std::filesystem::create_directories(folder / "old/photos");
  for (auto name : {"old/caf\xe9", "old/photos/\xfc", "old/good"})
    std::ofstream{folder / name} << "x";
  auto refused = typed({"add", (folder / "old").string(), "--api", node.url("api")});
  EXPECT_EQ(refused.status, 1);
  for (auto said : {"caf\\xe9", "photos/\\xfc", "these 2 paths"})
    EXPECT_NE(refused.err.find(said), std::string::npos) << refused.err;
  EXPECT_EQ(node.get("/contents").json["items"].items.size(), 0u);
}

TEST(restoring, what_is_here_is_said_to_be) {
  test::temp_dir folder;
  test::running_node node{folder / "node", true};
  auto made = node.add("one", {{"", "bytes"}});
  auto restored = typed({"restore", made["id"].text, "--api", node.url("api")});
  EXPECT_EQ(restored.status, 0) << restored.err;
  EXPECT_NE(restored.out.find("is stored locally"), std::string::npos) << restored.out;
}

} // namespace
} // namespace weir::cli
