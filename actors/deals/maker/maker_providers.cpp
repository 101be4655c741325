// What the deal maker does about new providers, about those without retrieval, and about bans that a renewal meets.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/model/providers/bans.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

/// Offline deals have no limit, because their data is shipped by hand. An approval names the price of all copies.
selection_request deal_maker::selection_for(const target_plan& p) const {
  selection_request request{p.what.cid, p.what.padded_size, p.plan.wanted,    p.plan.exclude, p.terms.verified,
                            p.terms,    p.plan.holders,     p.admission.named};
  if ((p.replicated && p.replicated->value.offline) || p.what.awaits_approval || p.lacks_approval)
    return request;
  request.trials = trials.limits(*newest(), current_epoch());
  request.trials.is_upkeep = budgets::upkeep_deals(p.plan, deals_for(p.key.own, p.present)) > 0;
  return request;
}

/// The selection is repeated if a provider has reached or left its limit while the selector was asked.
task<nothing> deal_maker::select_for(target_plan& p) {
  for (auto request = selection_for(p);;) {
    WEIR_AWAIT(p.answer, ask(select_providers{request}));
    const auto used = std::exchange(request, selection_for(p)).trials;
    if (used.awaited == request.trials.awaited && used.overdue == request.trials.overdue)
      break;
  }
  trials.reserve(p.key, p.answer.chosen);
  if (p.answer.chosen.size() < p.plan.wanted
      && std::ranges::count(p.answer.rejections, errc::overloaded, &rejection::code) > 0)
    awaiting_trials.insert(p.key);
  co_return nothing{};
}

error deal_maker::trial_wait() {
  return fail(errc::overloaded, "The deals wait until new providers have returned one of their first copies. To pay "
                                "them sooner, name them or raise --trial-deals.");
}

void deal_maker::note_trial(const deal_uuid& id) {
  if (const auto x = newest()->get<deal>(id); x && trials.note(x->value))
    end_trial_waits();
}

void deal_maker::end_trial_waits() {
  for (const auto& key : std::exchange(awaiting_trials, {}))
    mark_target(key);
  env().directory->notify(wake_cars{});
}

void deal_maker::warn_of_missing_retrieval(const target_plan& p) {
  for (const auto& to : p.answer.chosen)
    if (to.lacks_http_retrieval && warned_providers.insert(to.id).second)
      spdlog::warn("Provider {} announces no retrieval over HTTP, so its copies cannot be read back. It gets deals "
                   "because it was named, or because they are sealed-only.",
                   filecoin::to_text(to.id));
}

/// An eighth of the time that is left, so that a provider that is back gets several attempts.
epoch_delta deal_maker::max_ban_for_renewal(const target_plan& p) const {
  const auto end = std::ranges::min(p.plan.renew, {}, &deal::end).end;
  const auto left = end - policy_for(p.terms, policy).start_delay - current_epoch();
  return std::max(policy.avoid_first, std::min<epoch_delta>(left / 8, epochs_per_day));
}

task<nothing> deal_maker::shorten_bans(const target_plan& p) {
  if (p.plan.renew.empty() || p.plan.wanted == 0 || p.terms.warm)
    return nothing{};
  return commit([this, request = selection_for(p), max_ban = max_ban_for_renewal(p)](const records::reader& state) {
    return shorten_needed_bans(state, request, parts.limits, max_ban, current_epoch());
  });
}

} // namespace weir
