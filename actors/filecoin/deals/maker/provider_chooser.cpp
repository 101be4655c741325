#include "actors/filecoin/deals/maker/provider_chooser.hpp"

#include "actors/model/deals/requests.hpp"
#include "actors/model/providers/bans.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

selection_request provider_chooser::selection_for(const target_plan& p) const {
  selection_request request{p.what.cid, p.what.padded_size, p.plan.wanted,    p.plan.exclude, p.terms.verified,
                            p.terms,    p.plan.holders,     p.admission.named};
  if ((p.replicated && p.replicated->value.offline) || p.what.awaits_approval || p.lacks_approval)
    return request;
  request.trials = trials_.limits(*service_.newest(), service_.current_epoch());
  request.trials.is_upkeep = p.count_upkeep() > 0;
  return request;
}

task<nothing> provider_chooser::select_for(target_plan& p) {
  for (auto request = selection_for(p);;) {
    WEIR_AWAIT(p.answer, service_.ask(select_providers{request}));
    const auto used = std::exchange(request, selection_for(p)).trials;
    if (used.awaited == request.trials.awaited && used.overdue == request.trials.overdue)
      break;
  }
  trials_.reserve(p.key, p.answer.chosen);
  if (p.answer.chosen.size() < p.plan.wanted
      && std::ranges::count(p.answer.rejections, errc::overloaded, &rejection::code) > 0)
    awaiting_trials_.insert(p.key);
  co_return nothing{};
}

void provider_chooser::warn_of_missing_retrieval(const target_plan& p) {
  for (const auto& to : p.answer.chosen)
    if (to.lacks_http_retrieval && warned_providers_.insert(to.id).second)
      spdlog::warn("Provider {} announces no retrieval over HTTP, so its copies cannot be read back. It gets deals "
                   "because it was named, or because they are sealed-only.",
                   filecoin::to_text(to.id));
}

void provider_chooser::note_trial(const deal_uuid& id) {
  if (const auto x = service_.newest()->get<deal>(id); x && trials_.note(x->value))
    end_trial_waits();
}

void provider_chooser::end_trial_waits() {
  for (const auto& key : std::exchange(awaiting_trials_, {}))
    scheduler_.mark_target(key);
  service_.env().directory->notify(wake_cars{});
}

error provider_chooser::trial_wait_reason() {
  return fail(errc::overloaded, "The deals wait until new providers have returned one of their first copies. To pay "
                                "them sooner, name them or raise --trial-deals.");
}

epoch_delta provider_chooser::max_ban_for_renewal(const target_plan& p) const {
  const auto end = std::ranges::min(p.plan.renew, {}, &deal::end).end;
  const auto left = end - policy_for(p.terms, policy_).start_delay - service_.current_epoch();
  return std::max(policy_.avoid_first, std::min<epoch_delta>(left / 8, epochs_per_day));
}

task<nothing> provider_chooser::shorten_bans(const target_plan& p) {
  if (p.plan.renew.empty() || p.plan.wanted == 0 || p.terms.warm)
    return nothing{};
  return service_.commit(
      [this, request = selection_for(p), max_ban = max_ban_for_renewal(p)](const records::reader& state) {
        return shorten_needed_bans(state, request, limits_, max_ban, service_.current_epoch());
      });
}

} // namespace weir
