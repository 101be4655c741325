#include "tests/node/runtime/node_fixture.hpp"

namespace weir {
namespace {

TEST(past_summaries, are_those_of_who_asks_and_do_not_change) {
  test::temp_dir folder;
  test::running_node node{folder.path()};
  node.add("first", {{"", "1"}});
  auto token = node.post("/tokens", R"({"name":"alice"})").json["token"].text;
  http::headers alice{{"Authorization", "Bearer " + token}};
  auto then = node.get("/summary").json["revision"].string();
  node.add("second", {{"", "2"}});
  for (int again = 0; again < 2; ++again) {
    auto mine = node.get("/summary?at=" + then);
    EXPECT_EQ(mine.json["contents"]["count"].u64(), 1u) << mine.body;
    EXPECT_EQ(mine.json["revision"].string(), then);
    auto hers = node.call("GET", "/api/v1/summary?at=" + then, "", alice);
    EXPECT_EQ(hers.json["contents"]["count"].u64(), 0u) << hers.body;
  }
  EXPECT_EQ(node.get("/summary?at=999999999").status, 400);
}

} // namespace
} // namespace weir
