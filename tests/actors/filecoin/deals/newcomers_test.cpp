// A network as large as the real one, most of whose miners have long been abandoned, and years in which nothing
// changes.
#include "actors/model/deals/requests.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

namespace weir::test {
namespace {

constexpr std::uint64_t first_abandoned = 2'000'000;

/// Before the chain: counts questions, and may keep those about abandoned miners to itself.
struct chain_ear final : caf::monitorable_actor {
  explicit chain_ear(caf::actor_config& cfg) : caf::monitorable_actor{cfg} {}
  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* host) override {
    auto& words = what->content();
    deals += words.match_elements<chain::get_deal>();
    bool abandoned =
        words.match_elements<chain::get_miner>() && words.get_as<chain::get_miner>(0).miner.id() >= first_abandoned;
    looks += abandoned;
    if (!abandoned || !deaf)
      target->enqueue(std::move(what), host);
  }
  const char* name() const override { return "chain_ear"; }

  caf::strong_actor_ptr target;
  int deals = 0, looks = 0;
  bool deaf = false;
};

struct large_network : promise {
  void SetUp() override {
    add_providers(7);
    abandon(3000);
  }
  void abandon(std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) {
      miner_info info;
      info.miner = address::from_id(next++);
      chain->miners.push_back(info);
    }
  }
  void dress(tree_parts& parts) override {
    caf::actor_config cfg;
    handle = caf::make_actor<chain_ear, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(), &sys, cfg);
    ear().target = caf::actor_cast<caf::strong_actor_ptr>(parts.chain);
    parts.chain = caf::actor_cast<chain_actor>(handle);
  }
  void undress() override {
    ear().target = nullptr;
    ear().cleanup(caf::exit_reason::user_shutdown, nullptr);
    handle = nullptr;
  }
  chain_ear& ear() const { return static_cast<chain_ear&>(*caf::actor_cast<caf::abstract_actor*>(handle)); }
  int looks() const { return std::exchange(ear().looks, 0); }

  std::uint64_t next = first_abandoned;
  caf::strong_actor_ptr handle;
};

TEST_F(large_network, nothing_is_kept_of_miners_without_an_address) {
  start();
  pack();
  settle();
  EXPECT_EQ(deal_states()[deal_state::active], 6);
  EXPECT_EQ(all<provider>().size(), 7u);
}

TEST_F(large_network, who_was_named_while_the_chain_was_busy_can_be_named_again) {
  start();
  auto info = chain->miners[0];
  info.miner = providers->add(1100).id;
  chain->miners.push_back(info);
  selection_request wanted{{}, 1024, 1, {}, false};
  wanted.terms.only = {chain->miners.back().miner};
  chain->syncing = true;
  EXPECT_EQ(ask_service(*this, select_providers{wanted})->chosen.size(), 0u);
  chain->syncing = false;
  live(1);
  EXPECT_EQ(ask_service(*this, select_providers{wanted})->chosen.size(), 1u);
}

TEST_F(large_network, each_is_looked_at_once_a_month_and_who_is_new_at_once) {
  start();
  EXPECT_EQ(looks(), 3000);
  restart();
  pass(epochs_per_day);
  EXPECT_EQ(looks(), 0);
  abandon(2);
  pass(epochs_per_day);
  EXPECT_EQ(looks(), 2);
  pass(31 * epochs_per_day);
  EXPECT_EQ(looks(), 3002);
}

TEST_F(large_network, deals_do_not_wait_until_all_were_looked_at) {
  start();
  ear().deaf = true;
  abandon(20);
  pass(epochs_per_day);
  EXPECT_GT(looks(), 0);
  pack();
  EXPECT_TRUE(all<deal>().empty()) << "a better one may be among them";
  for (int i = 0; i < 10; ++i)
    pass(1);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
}

TEST_F(large_network, a_small_reorganisation_is_no_reason_to_ask_for_every_deal) {
  start();
  pack();
  settle();
  pass(1);
  ear().deals = 0;
  heads({{head_change::kind::revert, {chain->head, {}, 0}}});
  EXPECT_EQ(ear().deals, 0);
  heads({{head_change::kind::revert, {chain->finalized(), {}, 0}}});
  EXPECT_GE(ear().deals, 6) << "nothing is final";
}

TEST_F(promise, a_day_in_which_providers_say_the_same_leaves_nothing_in_the_journal) {
  packed(7);
  settle();
  pass(epochs_per_day);
  auto before = records->head();
  for (int i = 0; i < 12; ++i)
    pass(240);
  EXPECT_EQ(records->head(), before);
  providers->all.begin()->second.price = token_amount{77};
  pass(240);
  EXPECT_EQ(get<provider>(providers->all.begin()->first).price, token_amount{77});
}

TEST(select, of_thousands_that_do_not_answer_the_others_are_told) {
  std::vector<provider> known(3000);
  for (std::size_t i = 0; i < known.size(); ++i)
    known[i].id = address::from_id(1000 + i);
  known.back().reachable = true;
  known.back().price = token_amount{1000};
  selection_limits limits;
  limits.max_price = token_amount{1};
  auto answer = choose({{}, 1024, 6}, known, limits, epoch{5});
  EXPECT_LE(answer.rejections.size(), 200u);
  EXPECT_EQ(answer.rejections.front().code, errc::price_too_high);
}

} // namespace
} // namespace weir::test
