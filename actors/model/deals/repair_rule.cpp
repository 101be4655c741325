#include "actors/model/deals/repair_rule.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"

#include <algorithm>
#include <map>

namespace weir::repair {

namespace {

constexpr unsigned max_futile_rounds = 2;

bool is_exempt_from_repair(const deal& d) {
  return !d.replaceable || !d.keep_unsealed;
}

/// A first failure is no evidence yet: it is often transient, and may be this node's. Nor is a termination
/// before it is final.
constexpr doubt tolerated_by_repair = doubt::no_recent_check | doubt::failed_check | doubt::wrong_bytes
                                      | doubt::failed_range | doubt::shared_operator | doubt::missing
                                      | doubt::of_vault_place;

bool may_return_bytes(const deal& d) {
  return is_good(d.state) && (is_exempt_from_repair(d) || !grade(d).has(doubt::unreadable));
}

epoch first_active_at(const deal& d) {
  const auto found = std::ranges::find(d.life, static_cast<std::uint8_t>(deal_state::active), &moment::state);
  return found == d.life.end() ? no_epoch : found->at;
}

} // namespace

bool is_lasting(const deal& d, epoch_delta renew_before, epoch now) {
  return grade(d).is_kept() && d.end - renew_before > now;
}

copy_census count_copies(std::span<const deal> deals, epoch now) {
  copy_census found{.max_needed = needed_copies(deals, UINT32_MAX)};
  std::set<address> readable;
  for (const auto& d : deals) {
    if (d.state != deal_state::active)
      continue;
    const auto graded = grade(d);
    found.is_unpaid = found.is_unpaid || graded.has(doubt::unpaid);
    if (!is_lasting(d, deal_policy{}.renew_before, now))
      continue;
    if (!graded.counts(copy_stage::active, tolerated_by_repair | doubt::unpaid))
      found.is_stuck = found.is_stuck || is_exempt_from_repair(d) || d.alert.code == errc::needs_approval;
    else if (!graded.has(doubt::unpaid))
      readable.insert(d.provider);
  }
  found.readable = static_cast<std::uint32_t>(readable.size());
  return found;
}

/// A round begins with a write-off, and has the deals that were made until the next one. A copy was never read back if
/// it has been failing since its first week.
bool are_replacements_futile(std::span<const deal> deals) {
  std::set<epoch> starts;
  for (const auto& d : deals)
    if (d.written_off_at != no_epoch)
      starts.insert(d.written_off_at);
  std::map<epoch, bool, std::greater<>> was_read_back; // by round, the newest first
  for (const auto& d : deals) {
    const auto next_start = starts.upper_bound(d.created_at);
    const auto active_at = first_active_at(d);
    if (next_start != starts.begin() && active_at != no_epoch)
      was_read_back[*std::prev(next_start)] |=
          !grade(d).has(doubt::failed_again) || d.check_failing_since - active_at >= unreadable_after;
  }
  const auto last_success = std::ranges::find_if(was_read_back, [](const auto& round) { return round.second; });
  return std::distance(was_read_back.begin(), last_success) >= max_futile_rounds;
}

result<bool> has_no_source(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto deals, copies_of_piece(state, piece_id));
  return std::ranges::none_of(deals, may_return_bytes);
}

result<bool> is_out_of_reach(const records::reader& state, const content_places& places, const std::set<cid>& built) {
  const auto is_missing = [&](const cid& id) -> result<bool> {
    WEIR_TRY(const auto p, state.get<piece>(id));
    const bool is_here = built.contains(id) || (p.value.local && p.value.problem.code != errc::corrupt);
    return is_here ? result<bool>{false} : has_no_source(state, id);
  };
  for (const auto& at : places.parts) {
    WEIR_TRY(const bool lacks_part, is_missing(at.piece));
    WEIR_TRY(const bool lacks_old, lacks_part&& has_old_place(places, at) ? is_missing(places.old->piece) : true);
    if (lacks_part && lacks_old)
      return true;
  }
  return false;
}

bool has_failed_without_bytes(const content& c) {
  return c.state == content_state::failed
         && (!c.local || c.problem.code == errc::corrupt || c.problem.code == errc::not_found);
}

} // namespace weir::repair
