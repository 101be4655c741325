#include "actors/filecoin/deals/maker/warm_planner.hpp"

#include "actors/model/transfers/transfer_demand.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "actors/support/uplink.hpp"

#include <algorithm>

namespace weir {

task<plan_outcome> warm_planner::plan(target_plan& p) {
  WEIR_CO_TRY(const auto missing, budgets_.find_missing_budget(p));
  if (missing.any())
    co_return plan_outcome::wait(fail(missing.code, missing.message));
  WEIR_AWAIT(const auto shrunk, shrink_for_link(p));
  if (shrunk)
    co_return *shrunk;
  WEIR_AWAIT(auto made, request_copies(p));
  if (p.is_dry_run && !(made.intents.empty() && made.over_budget.empty())) // the owners who can pay are split off
    co_return plan_outcome::payable();
  if (!made.over_budget.empty()) {
    WEIR_AWAIT(const bool has_moved, reshaper_.split_by_owners(p, made.over_budget));
    if (has_moved)
      co_return scheduler_.plan_again(p); // contents may have stayed
    WEIR_AWAIT(made, request_copies(p));
  }
  p.answer = std::move(made.answer);
  p.intents = std::move(made.intents);
  p.new_sets = std::move(made.new_sets);
  if (p.intents.empty() && !p.what.local) // no provider will pull it, so the node keeps a copy while it can get one
    preparer_.begin_restore(p);
  auto why = made.shortage;
  if (why.code == errc::none && p.intents.size() < p.plan.wanted)
    why = lack_of_providers(p.answer, p.plan.wanted, p.copies);
  if (p.intents.empty() && (p.replicated || made.shortage.code != errc::none))
    co_return plan_outcome::wait(why);
  if (p.intents.empty())
    p.upkeep = 0;
  WEIR_AWAIT(auto outcome, committer_.commit_plan(p, why));
  co_return outcome;
}

/// Repacks a piece that was built before the link was known to be too slow for it. One that cannot be repacked is tried
/// as it is.
task<early_outcome> warm_planner::shrink_for_link(target_plan& p) {
  if (!is_too_large_to_upload(p.what.payload_size, service_.env().link->rate())
      || !warm::pull_sources(p.present).empty())
    co_return early_outcome{};
  if (std::ranges::any_of(p.present, [](const deal& x) { return x.is_warm() && x.state == deal_state::intended; }))
    co_return early_outcome{
        plan_outcome::wait(transfer_turns::wait_reason(), service_.current_epoch() + plan_scheduler::retry_soon)};
  WEIR_AWAIT(const bool is_replaced, reshaper_.repack_for_providers(p));
  if (!is_replaced)
    co_return early_outcome{};
  scheduler_.cancel_retry(p.key);
  co_return early_outcome{plan_outcome::done()};
}

task<warm::copy_plan> warm_planner::request_copies(target_plan& p) {
  p.upkeep = p.count_upkeep();
  warm::plan_copies request{p.what,
                            p.key.own,
                            {p.what.cid, p.what.padded_size, p.plan.wanted, p.plan.exclude, false, p.terms,
                             p.plan.holders, p.admission.named},
                            p.plan.lasting,
                            p.upkeep};
  if (request.repairs < p.plan.wanted) {
    WEIR_TRY(request.kept_free, budgets_.rent_kept_free(p));
  }
  return service_.ask(std::move(request));
}

} // namespace weir
