// The gate's rules for retiring a piece, and for ending the claims of contents that have moved out of it.
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>

namespace weir {

namespace {

template <class Predicate>
std::uint32_t sound_copies_if(std::vector<deal> deals, Predicate matches) {
  std::erase_if(deals, [&matches](const deal& d) { return !matches(d); });
  return tally(deals).sound;
}

/// Every warm copy must be verified, because the old ones are removed at once. Market deals must be as sound and as
/// well checked as the old ones, which may be sealed only. Neither needs more copies than the old piece ever had.
bool is_as_safe(const std::vector<deal>& before, const std::vector<deal>& after, std::uint32_t copies, epoch now) {
  const auto peak = peak_copies(before);
  const auto needed = std::max(peak == 0 ? copies : std::min(copies, peak), 1U);
  const auto verified = sound_copies_if(after, [now](const deal& d) { return is_verified_copy(d, now); });
  if (std::ranges::any_of(after, &deal::is_warm))
    return verified >= needed;
  const auto were_checked = sound_copies_if(before, [](const deal& d) { return d.checked_at != no_epoch; });
  const auto found = tally(after);
  return found.active >= needed && found.sound >= std::clamp(tally(before).sound, 1U, needed)
         && verified >= std::min(were_checked, needed);
}

} // namespace

result<release_decision> release_gate::unneeded_piece(const piece& p, const piece_needs& needs) const {
  WEIR_TRY(const bool is_unneeded, needs.is_needed() ? result<bool>{false} : are_contents_accounted_for(state_, p));
  return is_unneeded ? unless_damaged(env_, release_permit{release_reason::unwanted}) : release_decision{};
}

result<std::optional<release_permit>> release_gate::emptied_piece(const records::reader& state, const piece& p,
                                                                  const piece_needs& needs,
                                                                  const std::optional<release_permit>& for_claims) {
  const bool has_copies = needs.deals().activated + needs.deals().written_off_deals > 0;
  if (needs.is_needed() || (has_copies && !for_claims))
    return std::optional<release_permit>{};
  WEIR_TRY(const bool is_accounted_for, are_contents_accounted_for(state, p));
  return is_accounted_for ? std::optional{release_permit{release_reason::replaced}} : std::nullopt;
}

result<release_decision> release_gate::repacked_piece(const cid& old, const cid& replacement, std::uint32_t copies,
                                                      bool keeps_recovery, transaction_builder& t) const {
  const release_permit permit{release_reason::replaced};
  if (old == replacement)
    return unless_damaged(env_, permit);
  const auto now = env_.clock->now();
  WEIR_TRY(const auto p, state_.get<piece>(replacement));
  WEIR_TRY(const auto pause, state_.find<cluster::payment_pause>(cluster::payment_pause::key));
  WEIR_TRY(const auto old_deals, deals_of_piece(state_, old));
  WEIR_TRY(auto deals, deals_of_piece(state_, replacement));
  std::erase_if(deals, [&](const deal& d) {
    const bool ends_soon = d.is_warm() ? d.end != open_end : d.end - deal_policy{}.renew_before <= now;
    return d.state != deal_state::active || !d.content.value.empty() || ends_soon
           || !admits(p.value.providers, d.provider);
  });
  if (pause || !keeps_recovery || !env_.is_chain_current() || p.value.state == piece_state::retired
      || !is_as_safe(deals_for({}, old_deals), deals, copies, now))
    return release_decision{};
  t.must_be_unchanged(p);
  for (const auto& d : deals) {
    WEIR_TRY(const auto present, state_.get<deal>(d.uuid));
    t.must_be_unchanged(present);
  }
  return unless_damaged(env_, permit);
}

} // namespace weir
