#include "actors/support/service/gate_wakeups.hpp"

#include "actors/support/subscription.hpp"

namespace weir {

service_options with_gate_notifications(service_options options) {
  options.notifications.push_back(notification::kind::check_passed);
  options.notifications.push_back(notification::kind::chain_current);
  return options;
}

// The loss of a copy counts too, because a replacement has to be only as safe as what it replaces.
service_options with_gate_wakeups(service_options options) {
  using enum event_kind;
  options.events.insert(options.events.end(), {deal_active, deal_checked, deal_unhealthy, deal_expired, deal_slashed,
                                               piece_built, piece_placed, piece_retired, warm_set_changed,
                                               archive_changed, catalog_problem, payments_resumed, vault_changed});
  return with_gate_notifications(std::move(options));
}

cid piece_of_event(const event& e) {
  const auto kind = to_string(e.kind);
  if (kind.starts_with("deal."))
    return cid_of(fact_of(e, "piece"));
  return kind.starts_with("piece.") ? cid_of(e.subject) : cid{};
}

bool concerns_all_pieces(const records::reader& state, const cid& changed) {
  if (changed.empty())
    return true;
  const auto p = state.get<piece>(changed);
  return !p || p->value.catalog.exists();
}

} // namespace weir
