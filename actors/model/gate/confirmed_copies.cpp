#include "actors/model/gate/confirmed_copies.hpp"

#include "actors/model/checks/holder_failures.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/support/chain_view.hpp"

#include <algorithm>

namespace weir {

namespace {

bool has_confirming_check(const deal& d, epoch now, std::uint64_t failures) {
  return !grade(d).has(doubt::unchecked) && d.failures_before_check == failures
         && now - std::max(d.checked_at, d.check_ended_at) < max_confirmation_age;
}

/// A check from the future was dated by another clock.
result<bool> was_just_read_back(const records::reader& state, const deal& copy, unix_ms now) {
  WEIR_TRY(const auto holder, state.get<vaults::vault>(vaults::vault_name_of(copy.provider)));
  WEIR_TRY(const auto file, state.get<vaults::stored_piece>({copy.piece, holder.value.name}));
  const auto checked = file.value.checked;
  return checked <= now && (checked >= holder.value.failed || holder.value.failed > now)
         && now.value - checked.value < max_confirmation_age * epoch_seconds * 1000;
}

} // namespace

void confirmation::add(confirmation other) {
  has_enough = has_enough && other.has_enough;
  to_check.merge(other.to_check);
  if (!has_enough)
    to_check.clear();
}

bool knows_present_epoch(const domain& env) {
  return env.is_chain_current() && (!env.world.chain || env.world.chain->knows_present_head());
}

bool has_current_copies(const domain& env, const records::reader& state) {
  if (env.is_chain_current())
    return true;
  const auto is_in_vaults = needs_vault(state);
  return is_in_vaults && *is_in_vaults && env.clock->now() != no_epoch;
}

result<confirmation> confirmed_copies(const domain& env, const records::reader& state, const cid& piece_id,
                                      const copy_need& need) {
  constexpr auto usual_for_sealed = doubt::no_recent_check | doubt::any_check_failure | doubt::failed_range;
  WEIR_TRY(auto deals, copies_of_piece(state, piece_id));
  WEIR_TRY(const auto failures, failures_of_holders(state, deals));
  const auto now = env.clock->now();
  const bool can_date_checks = knows_present_epoch(env);
  confirmation found;
  std::set<address> sound, confirmed;
  for (auto& d : deals) {
    WEIR_TRY(const bool needs_no_check, d.keep_unsealed ? false : datasets::has_car_source(state, piece_id));
    const auto tolerated = (needs_no_check ? usual_for_sealed : doubt::no_recent_check)
                           | (need.allows_same_disk ? doubt::same_disk : doubt::none);
    if (!grade(d, now).counts(need.from, tolerated) || (need.admits && !need.admits(d)))
      continue;
    sound.insert(d.provider);
    WEIR_TRY(const bool is_confirmed, is_vault_copy(d) ? was_just_read_back(state, d, env.world.wall())
                                      : needs_no_check ? env.is_chain_current()
                                                       : can_date_checks&& has_confirming_check(d, now, failures));
    if (is_confirmed)
      confirmed.insert(d.provider);
    else
      found.unconfirmed.push_back(d);
    found.sound.push_back(std::move(d));
  }
  found.has_enough = sound.size() >= need.copies;
  if (found.has_enough && confirmed.size() < need.copies)
    found.to_check.insert(piece_id);
  return found;
}

} // namespace weir
