// What no content has any more, but a pin or a config of FFS keeps, is read like a content.
#include "node/cli/program/run.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <fstream>
#include <sstream>

namespace weir {
namespace {

struct kept_without_a_content : testing::Test {
  kept_without_a_content() {
    std::filesystem::create_directories(files / "tree/sub");
    std::ofstream{files / "tree/sub/a.txt"} << "a's text";
    std::ofstream{files / "tree/b"} << "b's";
  }
  int weir(std::vector<std::string> words) {
    out.str("");
    err.str("");
    words.insert(words.end(), {"--api", node.url("api")});
    if (!token.empty())
      words.insert(words.end(), {"--token", token});
    return cli::run(std::move(words), out, err);
  }
  std::string add_tree() {
    EXPECT_EQ(weir({"add", files / "tree", "--json"}), 0) << err.str();
    return (*json::parse(out.str()))["cid"].text;
  }
  std::string text_of(const std::string& file) const {
    std::ifstream in{files / file};
    return {std::istreambuf_iterator<char>{in}, {}};
  }
  test::answer gateway(const std::string& what) {
    return node.call("GET", "/ipfs/" + what, "", {{"Authorization", "Bearer " + token}}, "gateway");
  }
  /// All the ways there are to read it.
  void comes_back(const std::string& cid) {
    ASSERT_EQ(weir({"get", cid, "-o", files / "back"}), 0) << err.str();
    EXPECT_EQ(text_of("back/sub/a.txt"), "a's text");
    EXPECT_EQ(text_of("back/b"), "b's");
    ASSERT_EQ(weir({"get", cid + "/sub/a.txt", "-o", files / "one"}), 0) << err.str();
    EXPECT_EQ(text_of("one"), "a's text");
    ASSERT_EQ(weir({"dag", "stat", cid, "--json"}), 0) << err.str();
    EXPECT_EQ((*json::parse(out.str()))["blocks"].u64(), 4u);
    ASSERT_EQ(weir({"dag", "export", cid, "-o", files / "tree.car"}), 0) << err.str();
    EXPECT_NE(out.str().find(cid), std::string::npos);
    EXPECT_EQ(gateway(cid + "/sub/a.txt").body, "a's text");
    ASSERT_EQ(weir({"cid", files / "tree/b"}), 0) << err.str();
    EXPECT_EQ(gateway(out.str().substr(0, out.str().find_first_of(" \n"))).body, "b's") << "by its own CID";
    EXPECT_EQ(gateway(cid + "?format=car").body, text_of("tree.car"));
  }

  test::temp_dir folder, files;
  test::running_node node{folder.path()};
  std::ostringstream out, err;
  std::string token;
};

TEST_F(kept_without_a_content, a_pinned_folder_comes_back) {
  token = node.post("/tokens", R"({"name":"alice"})").json["token"].text;
  auto cid = add_tree();
  ASSERT_EQ(weir({"pin", "add", cid}), 0) << err.str();
  ASSERT_EQ(weir({"rm", cid}), 0) << err.str();
  comes_back(cid);
  token = node.post("/tokens", R"({"name":"bob"})").json["token"].text;
  EXPECT_EQ(weir({"get", cid, "-o", files / "bobs"}), 1) << "the pin is alice's";
  EXPECT_NE(err.str().find("not-found"), std::string::npos) << err.str();
  EXPECT_EQ(gateway(cid + "/b").status, 404);
}

TEST_F(kept_without_a_content, an_inner_cid_is_readable_only_while_the_caller_keeps_a_root_above_it) {
  token = node.post("/tokens", R"({"name":"alice"})").json["token"].text;
  const http::headers alice{{"Authorization", "Bearer " + token}};
  const http::headers bob{{"Authorization", "Bearer " + node.post("/tokens", R"({"name":"bob"})").json["token"].text}};
  const auto root = add_tree();
  const auto listing = node.call("GET", "/api/v1/contents/" + root + "/files?path=sub", "", alice);
  const auto inner = "/api/v1/contents/" + listing.json["entries"].items.at(0)["cid"].text + "/data/";
  EXPECT_EQ(node.call("GET", inner, "", alice).body, "a's text");
  EXPECT_EQ(node.call("GET", inner).body, "a's text") << "the operator";
  EXPECT_EQ(node.call("GET", inner, "", bob).status, 404);
  ASSERT_EQ(weir({"pin", "add", root}), 0) << err.str();
  ASSERT_EQ(weir({"rm", root}), 0) << err.str();
  EXPECT_EQ(node.call("GET", inner, "", alice).body, "a's text") << "through the pin";
  EXPECT_EQ(node.call("GET", inner, "", bob).status, 404);
  ASSERT_EQ(weir({"pin", "rm", root}), 0) << err.str();
  EXPECT_EQ(node.call("GET", inner, "", alice).status, 404);
}

TEST_F(kept_without_a_content, a_tenants_hot_folder_comes_back) {
  token = node.post("/ffs/instances", R"({"name":"one"})").json["token"].text;
  auto cid = add_tree();
  ASSERT_EQ(weir({"ffs", "push", cid, "--set", "cold.enabled=false", "--watch"}), 0) << err.str();
  ASSERT_EQ(weir({"ls", "--json"}), 0);
  ASSERT_EQ(out.str(), "") << "it is no content any more";
  comes_back(cid);
}

} // namespace
} // namespace weir
