#include "actors/model/verdict/unread_copies.hpp"

#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/verdict/copy_inspector.hpp"
#include "actors/model/warm/tables.hpp"

#include <algorithm>

namespace weir {

problem unread_copies_problem() {
  return {errc::out_of_sync, "The node has read no proof of some warm copies for over two days, so it cannot tell "
                             "whether their providers still keep them."};
}

result<std::map<std::string, epoch>> proofs_of_sound_sets(const records::reader& state) {
  std::map<std::string, epoch> proofs;
  WEIR_CHECK(state.each<warm::set_record>([&proofs](const records::stored<warm::set_record>& row) {
    const auto& set = row.value;
    if (set.end == no_epoch && set.proven_at != no_epoch && set.unproven_since == no_epoch)
      proofs[set.id] = set.proven_at;
  }));
  return proofs;
}

result<epoch> oldest_unread_proof(const records::reader& state, epoch read_due) {
  WEIR_TRY(const auto proofs, proofs_of_sound_sets(state));
  auto oldest = no_epoch;
  if (std::ranges::none_of(proofs,
                           [read_due](const auto& set) { return warm::is_proof_expired(set.second, read_due); }))
    return oldest;
  WEIR_CHECK(state.each<deal>([&](const records::stored<deal>& d) {
    if (grade(d.value, read_due).has(doubt::unread) && (oldest == no_epoch || d.value.warm.proven_at < oldest))
      oldest = d.value.warm.proven_at;
  }));
  return oldest;
}

status check_copies_are_read(const records::reader& state, const content& c, epoch read_due) {
  WEIR_TRY(const auto outlook, copy_inspector(state, read_due, read_due).inspect(c));
  if (std::ranges::count(outlook.risks, risk_cause::unread, &copy_risk::cause) > 0)
    return fail(errc::precondition, "The local copy is kept. " + unread_copies_problem().message, c.id.value);
  return {};
}

} // namespace weir
