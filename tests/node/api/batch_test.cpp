// Small files of an upload in one request.
#include "tests/node/runtime/node_fixture.hpp"

namespace weir {
namespace {

struct upload_batch : testing::Test {
  test::temp_dir folder;
  test::running_node node{folder.path()};
  std::string upload = "/api/v1/uploads/" + node.post("/uploads", R"({"name":"x"})").json["id"].text;

  test::answer put(const std::string& list, const std::string& data) {
    return node.call("PUT", upload + "/batch", list + "\n" + data);
  }
  json::value commit() { return node.call("POST", upload + "/commit", "{}").json; }

  void expect_same(const json::value& made, const std::vector<std::pair<std::string, std::string>>& files) {
    const auto one_by_one = node.add("y", files);
    for (auto member : {"cid", "size", "dagSize", "blocks", "files"})
      EXPECT_EQ(made[member].dump(), one_by_one[member].dump()) << member;
  }
};

TEST_F(upload_batch, gives_the_content_of_the_same_files_one_by_one_also_when_sent_again) {
  const std::string list = R"([{"path":"a/b","size":4},{"path":"empty","size":0},{"path":"c","size":4}])";
  const std::string leaf(1 << 20, 'x');
  EXPECT_EQ(put(list, "x\ny\nx\ny\n").status, 201);
  EXPECT_EQ(put(list, "x\ny\nx\ny\n").status, 201);
  EXPECT_EQ(put(R"([{"path":"leaf","size":1048576}])", leaf).status, 201);
  expect_same(commit(), {{"a/b", "x\ny\n"}, {"empty", ""}, {"c", "x\ny\n"}, {"leaf", leaf}});
}

TEST_F(upload_batch, files_before_one_that_is_refused_stay_and_nothing_of_the_others) {
  auto refused = put(R"([{"path":"a","size":1},{"path":"../b","size":1},{"path":"c","size":1}])", "123");
  EXPECT_EQ(refused.json["code"].text, "invalid-path");
  EXPECT_EQ(refused.json["value"].text, "../b");
  EXPECT_EQ(put(R"([{"path":"a","size":1}])", "4").json["code"].text, "already-exists");
  expect_same(commit(), {{"a", "1"}});
}

TEST_F(upload_batch, one_that_is_not_what_its_list_says_adds_nothing) {
  for (auto list : {"", "{}", "[1]", R"([{"path":"a"}])", R"([{"path":1,"size":2}])", R"([{"path":"a","size":-2}])",
                    R"([{"path":"a","size":2,"mode":1}])", R"([{"path":"a","size":1}])", R"([{"path":"a","size":3}])",
                    R"([{"path":"a","size":18446744073709551615},{"path":"b","size":3}])"})
    EXPECT_EQ(put(list, "12").json["code"].text, "malformed") << list;
  EXPECT_EQ(node.call("PUT", upload + "/batch", "[]").json["code"].text, "malformed");
  EXPECT_EQ(put(R"([{"path":"","size":2}])", "12").json["code"].text, "invalid-path");
  EXPECT_EQ(commit()["code"].text, "precondition");
}

TEST_F(upload_batch, has_limits) {
  EXPECT_EQ(put(R"([{"path":"a","size":1048577}])", std::string(1048577, 'x')).json["limit"].text, "1048576");
  std::string list = "[";
  for (int i = 0; i < 1001; ++i)
    list += R"({"size":0,"path":")" + std::to_string(i) + "\"},";
  list.back() = ']';
  EXPECT_EQ(put(list, "").json["limit"].text, "1000");
}

TEST_F(upload_batch, does_not_make_a_folder_of_one_file) {
  ASSERT_EQ(node.call("PUT", upload + "/files/", "all").status, 201);
  EXPECT_EQ(put(R"([{"path":"a","size":1}])", "1").json["code"].text, "invalid-path");
  expect_same(commit(), {{"", "all"}});
}

} // namespace
} // namespace weir
