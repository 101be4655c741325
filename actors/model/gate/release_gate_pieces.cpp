// The gate's rules for retiring a piece, and for ending the claims of contents that have moved out of it.
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>

namespace weir {

namespace {

/// How many copies of a replacement must be confirmed, or nothing if it is less safe than the old piece in any case.
/// All warm copies must be, because the old ones are removed at once. Market deals must be as sound and as well checked
/// as the old ones, which may be sealed only. Neither needs more copies than the old piece ever had.
std::optional<std::uint32_t> copies_to_confirm(std::vector<deal> before, const std::vector<deal>& after,
                                               std::uint32_t copies) {
  const auto peak = peak_copies(before);
  const auto needed = std::max(peak == 0 ? copies : std::min(copies, peak), 1U);
  if (std::ranges::any_of(after, [](const deal& d) { return d.is_warm() || is_vault_copy(d); }))
    return needed_copies(after, needed);
  if (const auto found = tally(after);
      found.active < needed || found.sound < std::clamp(tally(before).sound, 1U, needed))
    return std::nullopt;
  std::erase_if(before, [](const deal& d) { return grade(d).has(doubt::unchecked); });
  return std::min(tally(before).sound, needed);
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
  if (old == replacement)
    return unless_damaged(env_, release_permit{release_reason::replaced});
  const auto now = env_.clock->now();
  WEIR_TRY(const auto p, state_.get<piece>(replacement));
  WEIR_TRY(const auto pause, state_.find<cluster::payment_pause>(cluster::payment_pause::key));
  WEIR_TRY(const auto old_deals, copies_of_piece(state_, old));
  WEIR_TRY(auto deals, copies_of_piece(state_, replacement));
  const auto replaces = [&](const deal& d) {
    const bool ends_soon = d.is_warm() ? d.end != open_end : d.end - deal_policy{}.renew_before <= now;
    return d.state == deal_state::active && d.content.value.empty() && !ends_soon
           && (is_vault_copy(d) || admits(p.value.providers, d.provider));
  };
  std::erase_if(deals, std::not_fn(replaces));
  const auto needed = copies_to_confirm(deals_for({}, old_deals), deals, copies);
  if (pause || !keeps_recovery || !has_current_copies(env_, state_) || p.value.state == piece_state::retired || !needed)
    return release_decision{};
  const bool was_safe = tally(old_deals).sound > 0; // then a vault on the node's own disk does not replace it
  WEIR_TRY(auto found, confirmed_copies(env_, state_, replacement, {*needed, replaces, copy_stage::active, !was_safe}));
  if (!found.has_enough)
    return release_decision{};
  if (!found.to_check.empty() && held_by_damage(env_).empty())
    return await_checks(std::move(found.to_check));
  t.must_be_unchanged(p);
  std::erase_if(deals, is_vault_copy); // a vault keeps the old piece for 30 days in any case
  for (const auto& d : deals) {
    WEIR_TRY(const auto present, state_.get<deal>(d.uuid));
    t.must_be_unchanged(present);
  }
  return unless_damaged(env_, release_permit{release_reason::replaced});
}

} // namespace weir
