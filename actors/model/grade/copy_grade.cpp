#include "actors/model/grade/copy_grade.hpp"

#include "actors/model/grade/proof_age.hpp"
#include "storage/records/copy_evidence.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

copy_stage stage_of(deal_state state) {
  switch (state) {
  case deal_state::intended:
    return copy_stage::intended;
  case deal_state::proposed:
    return copy_stage::proposed;
  case deal_state::published:
    return copy_stage::published;
  case deal_state::activated:
    return copy_stage::activated;
  case deal_state::active:
    return copy_stage::active;
  default:
    return copy_stage::ended;
  }
}

} // namespace

bool is_vault_copy(const deal& d) {
  return d.uuid.value.starts_with(vault_copy_prefix);
}

std::uint32_t needed_copies(std::span<const deal> copies, std::uint32_t wanted) {
  return !copies.empty() && is_vault_copy(copies.front()) ? std::min(wanted, 1U) : wanted;
}

copy_grade grade(const deal& d, epoch now) {
  copy_grade made{stage_of(d.state)};
  const auto note = [&made](doubt what, bool applies) { made.doubts = applies ? made.doubts | what : made.doubts; };
  note(doubt::written_off, d.written_off);
  note(doubt::failed_check, d.check_problem.any());
  note(doubt::failed_again, d.check_failed_for > 0);
  note(doubt::unreadable, d.check_failed_for >= unreadable_after);
  note(doubt::wrong_bytes, d.check_problem.code == errc::corrupt);
  note(doubt::failed_range, !d.failed_ranges.empty());
  note(doubt::faulty, d.faulty_since != no_epoch);
  note(is_vault_copy(d) ? doubt::same_disk : doubt::shared_operator, !d.same_operator_as.empty());
  note(doubt::away, d.alert.code == errc::unreachable && is_vault_copy(d));
  note(doubt::unpaid, d.warm.unpaid);
  note(doubt::terminated, d.is_warm() && d.end != open_end);
  note(doubt::missing, d.missing_since != no_epoch);
  note(doubt::unchecked, d.checked_at == no_epoch);
  if (now == no_epoch)
    return made;
  note(doubt::old_check, d.checked_at != no_epoch && now - d.checked_at > max_check_age);
  // The proof of a copy with a known defect is old because of that defect.
  note(doubt::unread, records::follows_set_proof(d) && !d.written_off && warm::is_proof_expired(d.warm.proven_at, now));
  note(doubt::expired, d.end <= now);
  return made;
}

std::uint32_t count_holders(std::span<const deal> deals, epoch now, doubt tolerated) {
  std::set<address> holders;
  for (const auto& d : deals)
    if (grade(d, now).counts(copy_stage::active, tolerated))
      holders.insert(d.provider);
  return static_cast<std::uint32_t>(holders.size());
}

} // namespace weir
