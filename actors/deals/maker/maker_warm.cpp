// What the deal maker does differently for warm copies. The services in actors/warm choose their providers, deliver
// them and follow them.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/support/uplink.hpp"

namespace weir {

/// For the node and for each owner with a rent budget.
result<budgets::owner_amounts> deal_maker::rent_kept_free(const target_plan& p) {
  budgets::owner_amounts amounts{{owner_id{}, token_amount{}}};
  WEIR_CHECK(newest()->each<warm::rent_budget>(
      [&amounts](const stored<warm::rent_budget>& budget) { amounts[budget.value.owner] = token_amount{}; }));
  for (auto& entry : amounts) {
    WEIR_TRY(entry.second, kept_free(p, {budgets::budget_scope::kind::rent, entry.first.value, 0}));
  }
  return amounts;
}

/// Whether an offloaded piece can stay so, because its missing copies can come from a provider. Copies beyond the
/// replacements need the file, because they may first move contents to another piece.
bool deal_maker::can_be_pulled(const target_plan& p) {
  if (p.what.local || std::ranges::none_of(p.present, awaits_bytes))
    failed_pulls.erase(p.key.piece);
  const auto is_download = [](const deal& x) { return !x.is_warm() && awaits_bytes(x); };
  const auto replacements = p.terms.warm ? budgets::upkeep_deals(p.plan, deals_for(p.key.own, p.present)) : 0;
  return !p.what.local && !failed_pulls.contains(p.key.piece) && p.plan.wanted <= replacements
         && std::ranges::none_of(p.present, is_download) && warm::has_final_pull_source(p.present);
}

task<nothing> deal_maker::on_restore_for_upload(const request_context&, const warm::restore_for_upload& q) {
  failed_pulls.insert(q.piece);
  mark_piece(q.piece);
  return nothing{};
}

task<warm::copy_plan> deal_maker::request_warm_plan(target_plan& p) {
  p.upkeep = budgets::upkeep_deals(p.plan, deals_for(p.key.own, p.present));
  warm::plan_copies request{p.what,
                            p.key.own,
                            {p.what.cid, p.what.padded_size, p.plan.wanted, p.plan.exclude, false, p.terms,
                             p.plan.holders, p.admission.named},
                            p.plan.lasting,
                            p.upkeep};
  if (request.repairs < p.plan.wanted) {
    WEIR_TRY(request.kept_free, rent_kept_free(p));
  }
  return ask(std::move(request));
}

/// Repacks a piece that was built before the link was known to be too slow for it. One that cannot be repacked is tried
/// as it is.
task<deal_maker::early_outcome> deal_maker::shrink_for_link(target_plan& p) {
  if (!is_too_large_to_upload(p.what.payload_size, env().link->rate()) || !warm::pull_sources(p.present).empty())
    co_return early_outcome{};
  if (std::ranges::any_of(p.present, [](const deal& x) { return x.is_warm() && x.state == deal_state::intended; }))
    co_return early_outcome{plan_outcome::wait(wait_for_link().why, current_epoch() + retry_soon)};
  WEIR_AWAIT(const bool is_replaced, repack_for_providers(p));
  if (!is_replaced)
    co_return early_outcome{};
  waiting.erase(p.key);
  co_return early_outcome{plan_outcome::done()};
}

task<plan_outcome> deal_maker::plan_warm(target_plan& p) {
  WEIR_AWAIT(const auto shrunk, shrink_for_link(p));
  if (shrunk)
    co_return *shrunk;
  WEIR_AWAIT(auto made, request_warm_plan(p));
  if (!made.over_budget.empty()) {
    WEIR_AWAIT(const bool has_moved, split_piece(p, made.over_budget));
    if (has_moved)
      co_return plan_again(p); // contents may have stayed
    WEIR_AWAIT(made, request_warm_plan(p));
  }
  p.answer = std::move(made.answer);
  p.intents = std::move(made.intents);
  p.new_sets = std::move(made.new_sets);
  if (p.intents.empty() && !p.what.local) // no provider will pull it, so the node keeps a copy while it can get one
    begin_restore(p);
  auto why = made.shortage;
  if (why.code == errc::none && p.intents.size() < p.plan.wanted)
    why = lack_of_providers(p.answer, p.plan.wanted, p.copies);
  if (p.intents.empty() && (p.replicated || made.shortage.code != errc::none))
    co_return plan_outcome::wait(why);
  if (p.intents.empty())
    p.upkeep = 0;
  WEIR_AWAIT(auto outcome, commit_plan(p, why));
  co_return outcome;
}

} // namespace weir
