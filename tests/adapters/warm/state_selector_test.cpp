// The tipset that each reading names, behind an endpoint whose nodes differ.
#include "adapters/warm/state_selector.hpp"

#include "storage/ethereum/text.hpp"

#include <gtest/gtest.h>

namespace weir::warm {
namespace {

/// Answers each reading with the height of the state that it used.
struct warm_state_selector : testing::Test {
  void SetUp() override { states.on_head({epoch{100}}); }

  result<lotus::json_ptr> answer(const lotus::rpc_call& call) {
    if (call.method == "StateNetworkName")
      return lotus::parse_answer(R"({"id":1,"result":"mainnet"})", 1);
    const auto backend_head = backends.at(calls++ % backends.size());
    const auto asked = ethereum::parse_quantity(json::parse(call.params)->items.at(1).text)->u64().value_or(0);
    if (asked >= backend_head)
      return lotus::node_error(1, "requested a future epoch (beyond 'latest')");
    return lotus::parse_answer(R"({"id":1,"result":)" + std::to_string(asked) + "}", 1);
  }

  std::string read(epoch at = no_epoch) {
    const auto got = states.call("eth_call", "{}", at);
    return got ? (*got)->dump() : std::string{to_string(got.error().code)};
  }

  std::vector<std::uint64_t> backends{100};
  std::size_t calls = 0;
  state_selector states{[this](const lotus::rpc_call& call) { return answer(call); }};
  std::string out_of_sync{to_string(errc::out_of_sync)};
};

TEST_F(warm_state_selector, asks_another_backend_before_it_goes_back) {
  backends = {40, 100};
  EXPECT_EQ(read(), "99");
  EXPECT_EQ(read(epoch{50}), "50");
}

TEST_F(warm_state_selector, follows_an_endpoint_that_always_lags_a_little) {
  backends = {99};
  EXPECT_EQ(read(), "98");
  states.on_head({epoch{101}});
  backends = {100};
  EXPECT_EQ(read(), "99");
}

TEST_F(warm_state_selector, an_answer_that_is_older_than_an_earlier_one_is_none) {
  EXPECT_EQ(read(), "99");
  backends = {99};
  EXPECT_EQ(read(), out_of_sync);
  states.on_head({epoch{99}});
  EXPECT_EQ(read(), out_of_sync);
}

TEST_F(warm_state_selector, a_stuck_backend_gives_no_answer) {
  backends = {95};
  EXPECT_EQ(read(), out_of_sync);
  backends = {96};
  EXPECT_EQ(read(), "95");
}

} // namespace
} // namespace weir::warm
