// A part of a name, looked for in a folder of a content and in all below it.
#include "tests/node/runtime/node_fixture.hpp"

namespace weir {
namespace {

struct name_search : testing::Test {
  json::value search(const std::string& what) {
    auto got = node.get("/contents/" + content["id"].text + "/search?" + what);
    EXPECT_EQ(got.status, 200) << got.body;
    return got.json;
  }
  static std::vector<std::string> paths(const json::value& answer) {
    std::vector<std::string> out;
    for (const auto& e : answer["entries"].items)
      out.push_back(e["path"].text);
    return out;
  }

  using names = std::vector<std::string>;
  test::temp_dir folder;
  test::running_node node{folder.path()};
  json::value content = node.add(
      "photos",
      {{"2023/summer/Lake.jpg", "1"}, {"2023/summer/hill.jpg", "2"}, {"2024/lake/one.jpg", "3"}, {"lake.txt", "4"}});
};

TEST_F(name_search, finds_what_lies_in_folders_below) {
  auto all = search("q=LAKE");
  EXPECT_EQ(paths(all), (names{"lake.txt", "2024/lake", "2023/summer/Lake.jpg"})) << all.dump();
  EXPECT_EQ(all["whole"].boolean(), true);
  EXPECT_EQ(all["names"].u64(), 8u);
  EXPECT_EQ(all["entries"].items.at(1)["type"].text, "dir");
  EXPECT_EQ(paths(search("q=lake&path=2023")), names{"2023/summer/Lake.jpg"});
  EXPECT_EQ(paths(search("q=sea")), names{});
}

TEST_F(name_search, says_when_it_is_not_all) {
  auto some = search("q=lake&limit=2");
  EXPECT_EQ(paths(some), (names{"lake.txt", "2024/lake"}));
  EXPECT_FALSE(some["whole"].boolean());
  EXPECT_EQ(some["why"].text, "There are more than 2 matches. Type more of the name.");
  EXPECT_TRUE(search("q=lake&limit=3")["whole"].boolean());
}

TEST_F(name_search, is_of_a_folder_and_for_a_name) {
  auto of = "/contents/" + content["id"].text + "/search?";
  EXPECT_EQ(node.get(of + "q=x&path=lake.txt").json["code"].text, "invalid-path");
  EXPECT_EQ(node.get(of + "q=x&path=none").status, 404);
  EXPECT_EQ(node.get(of + "path=2023").json["code"].text, "invalid-argument");
}

} // namespace
} // namespace weir
