#pragma once
// While damage to the records is known, the gate allows only a forced release (internal to actors/model/gate).
#include "actors/model/gate/release_gate.hpp"
#include "storage/records/leveldb/damage_note.hpp"

namespace weir {

/// Why no copy may be given up now. Empty if the records are not known to be damaged.
inline std::string held_by_damage(const domain& env) {
  return !env.commits.records || records::check_no_known_damage(env.records()) ? "" : "The node's records are damaged.";
}

/// Every permit that rests on the records passes through this.
inline release_decision unless_damaged(const domain& env, release_permit permit) {
  auto because = permit.reason() == release_reason::forced ? std::string{} : held_by_damage(env);
  return because.empty() ? release_decision{.permit = permit} : release_decision{.held_because = std::move(because)};
}

} // namespace weir
