#include "adapters/loop/uv_loop.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <future>

namespace weir {
namespace {

struct background_reads : testing::Test {
  background_reads() { loop.start(); }
  ~background_reads() override { loop.stop(); }

  status add(
      bool past, const std::string& owner, std::function<void()> read, std::function<void()> then = [] {}) {
    status added;
    loop.run([&] { added = queue->add(past, {owner_id{owner}, {}, std::move(read), std::move(then)}); });
    return added;
  }

  loop::uv_loop loop{"api"};
  std::shared_ptr<api::read_queue> queue = std::make_shared<api::read_queue>(loop);
};

/// Each waits for the next, so the test would hang if a read held up the loop, or the past held up the present.
TEST_F(background_reads, a_slow_one_holds_up_neither_the_loop_nor_the_other_queue) {
  std::promise<void> searched, served, finished;
  ASSERT_TRUE(add(
      true, "a", [&] { searched.get_future().wait(); }, [&] { finished.set_value(); }));
  ASSERT_TRUE(add(
      false, "a", [&] { served.get_future().wait(); }, [&] { searched.set_value(); }));
  loop.run([&] { served.set_value(); });
  finished.get_future().wait();
}

TEST_F(background_reads, owners_take_turns_within_their_limit) {
  std::promise<void> queued, finished;
  std::vector<std::string> order;
  ASSERT_TRUE(add(false, "busy", [&] { queued.get_future().wait(); }));
  auto note = [&](const char* owner) {
    order.emplace_back(owner);
    if (order.size() == api::read_queue::max_waiting_per_owner + 1)
      finished.set_value();
  };
  for (std::size_t i = 0; i < api::read_queue::max_waiting_per_owner; ++i)
    EXPECT_TRUE(add(
        false, "busy", [] {}, [&] { note("busy"); }));
  EXPECT_EQ(add(false, "busy", [] {}).error().code, errc::overloaded);
  EXPECT_TRUE(add(
      false, "other", [] {}, [&] { note("other"); }));
  queued.set_value();
  finished.get_future().wait();
  EXPECT_EQ(order.at(1), "other");
}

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
