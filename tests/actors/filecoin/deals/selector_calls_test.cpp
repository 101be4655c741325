// How many calls to the chain node the selector spends on providers that it cannot make deals with.
#include "tests/actors/filecoin/deals/promise_fixture.hpp"

#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

namespace weir::test {
namespace {

/// Forwards to the chain and counts the calls about providers.
struct counting_chain final : caf::monitorable_actor {
  explicit counting_chain(caf::actor_config& cfg) : caf::monitorable_actor{cfg} {}
  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* host) override {
    auto& message = what->content();
    entries += message.match_elements<chain::get_miner>() ? 1 : 0;
    figures += message.match_elements<chain::get_power>() || message.match_elements<chain::get_sectors>() ? 1 : 0;
    target->enqueue(std::move(what), host);
  }
  const char* name() const override { return "counting_chain"; }

  caf::strong_actor_ptr target;
  int entries = 0, figures = 0;
};

struct selector_calls : promise {
  void dress(tree_parts& parts) override {
    caf::actor_config cfg;
    handle = caf::make_actor<counting_chain, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(), &sys, cfg);
    calls().target = caf::actor_cast<caf::strong_actor_ptr>(parts.chain);
    parts.chain = caf::actor_cast<chain_actor>(handle);
  }
  void undress() override {
    calls().target = nullptr;
    calls().cleanup(caf::exit_reason::user_shutdown, nullptr);
    handle = nullptr;
  }
  counting_chain& calls() const { return static_cast<counting_chain&>(*caf::actor_cast<caf::abstract_actor*>(handle)); }

  caf::strong_actor_ptr handle;
};

TEST_F(selector_calls, a_silent_provider_and_one_without_an_address_cost_one_call_a_day) {
  add_providers(2);
  providers->all.at(address::from_id(1000)).offline = true;
  chain->miners[1].multiaddrs.clear();
  start();
  for (int i = 0; i < 140; ++i)
    pass(20);
  EXPECT_EQ(calls().entries, 2);
  EXPECT_EQ(calls().figures, 0);
  providers->all.at(address::from_id(1000)).offline = false;
  pass(epochs_per_day);
  EXPECT_TRUE(get<provider>(address::from_id(1000)).reachable);
  EXPECT_EQ(calls().figures, 2);
}

} // namespace
} // namespace weir::test
