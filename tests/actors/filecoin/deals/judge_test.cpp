// What the chain can show of a deal, and what its record may become.
#include "actors/model/deals/judge.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

/// One that is on chain has its id, so it was published at least.
std::vector<std::optional<chain_deal>> what_can_be_seen(const deal& d) {
  std::vector<std::optional<chain_deal>> all{std::nullopt};
  if (d.state == deal_state::proposed)
    return all;
  for (auto started : {no_epoch, epoch{90}})
    for (auto slashed : {no_epoch, epoch{95}}) {
      chain_deal seen;
      seen.sector_start = started;
      seen.slashed = slashed;
      all.push_back(seen);
    }
  return all;
}

TEST(judge, every_verdict_is_a_transition_that_the_records_allow) {
  for (auto state : {deal_state::proposed, deal_state::published, deal_state::activated, deal_state::active}) {
    deal d;
    d.state = state;
    d.start = epoch{100};
    d.end = epoch{200};
    for (auto& seen : what_can_be_seen(d))
      for (std::int64_t finalized : {50, 92, 150, 250})
        for (auto missing : {no_epoch, epoch{80}, epoch{240}}) {
          auto v = judge(d, {seen, epoch{finalized + 5}, epoch{finalized}, missing});
          EXPECT_TRUE(v.state == state || allowed(state, v.state))
              << to_string(state) << " became " << to_string(v.state) << " at " << finalized
              << (seen ? ", seen, started " + std::to_string(seen->sector_start.value) : ", missing");
        }
  }
}

TEST(judge, a_deal_that_ended_between_its_activation_and_finality_is_slashed) {
  deal d;
  d.state = deal_state::activated;
  d.start = epoch{100};
  d.end = epoch{200};
  EXPECT_EQ(judge(d, {std::nullopt, epoch{155}, epoch{150}, epoch{155}}).state, deal_state::slashed);
}

} // namespace
} // namespace weir::test
