#include "actors/health/outcome/chain_contact.hpp"

#include "actors/health/support/calendar_time.hpp"
#include "messages/types/times.hpp"

namespace weir::health {

/// On a real network, a link that drops just before a shutdown does not begin the first day.
void chain_contact::follow(const chain_view& chain, unix_ms now) {
  const auto evidence = chain.evidence();
  if (chain.is_receiving_heads()) {
    const auto lead_ms = now.value - evidence.head_time.value;
    if (!lead_of_last_run_ms_)
      lead_of_last_run_ms_ = has_lead_ ? lead_ms_ : lead_ms;
    has_lead_ = true;
    lead_ms_ = lead_ms;
  }
  if (!chain.has_chain() || (chain.is_receiving_heads() && evidence.lapse != chain_lapse::old_head)) {
    offline_since_ = silent_since_ = {};
    return;
  }
  silent_since_ = silent_since_.value == 0 ? now : silent_since_;
  if (chain.is_simulated() || now.value - silent_since_.value >= chain.grace_period().count())
    offline_since_ = offline_since_.value == 0 ? now : std::min(offline_since_, now);
}

void chain_contact::excuse_first_day(const chain_view& chain, unix_ms now, std::vector<condition>& found) const {
  using enum condition_code;
  if (silent_since_.value == 0 || (offline_since_.value != 0 && now.value - offline_since_.value >= ms_per_day))
    return;
  const bool has_old_head = chain.evidence().lapse == chain_lapse::old_head;
  for (auto& c : found) {
    const bool is_of_head = c.type == chain_unreachable || (c.type == deals_not_followed && c.kind == "chain");
    if (!(is_of_head && has_old_head) && !(c.type == state_unknown && c.subject == "chain"))
      continue;
    c.severity = severity::notice;
    c.ageing = ageing::none;
    c.remedy = "The node connects by itself once it has a network. If it has one, run `weir doctor`.";
  }
}

/// A devnet's chain may stand still for weeks or run ahead, so there only a leap of the clock since the last run
/// counts.
std::optional<condition> chain_contact::wrong_clock(const chain_view& chain, unix_ms now) const {
  constexpr std::int64_t min_devnet_leap_ms = 30 * ms_per_day;
  if (!chain.is_receiving_heads() || !lead_of_last_run_ms_)
    return std::nullopt;
  const bool is_wrong = chain.is_simulated()
                            ? lead_ms_ - std::max<std::int64_t>(*lead_of_last_run_ms_, 0) > min_devnet_leap_ms
                            : std::abs(lead_ms_) > ms_per_day;
  if (!is_wrong)
    return std::nullopt;
  auto made = condition::of(condition_code::clock_wrong, "node", "clock",
                            {errc::out_of_sync, "This machine's clock shows " + time_text(now.value / 1000)
                                                    + ", and the newest head of the chain is of "
                                                    + time_text((now.value - lead_ms_) / 1000) + "."});
  if (!chain.is_simulated()) { // the machine may be about to set its clock
    made.is_pending = true;
    made.ageing = ageing::uptime;
    made.aged_severity = severity::warning;
  }
  return made;
}

} // namespace weir::health
