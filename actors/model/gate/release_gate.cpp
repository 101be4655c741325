#include "actors/model/gate/release_gate.hpp"

#include "actors/model/checks/requests.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/support/held_releases.hpp"
#include "actors/support/service/directory.hpp"

namespace weir {

release_decision release_gate::allow(std::string_view kind, const std::string& subject, release_reason reason) const {
  auto decision = unless_damaged(env_, release_permit{reason});
  hold(kind, subject, decision.held_because);
  return decision;
}

release_decision release_gate::hold(std::string_view kind, const std::string& subject, std::string because) const {
  if (env_.held)
    env_.held->set({std::string{kind}, subject, because});
  return {.held_because = std::move(because)};
}

release_decision release_gate::keep(std::string_view kind, const std::string& subject) const {
  return hold(kind, subject, {});
}

release_decision release_gate::allow_confirmed(std::string_view kind, const std::string& subject, release_reason reason,
                                               confirmation copies) const {
  if (copies.to_check.empty() || !held_by_damage(env_).empty()) // no check would end that hold
    return allow(kind, subject, reason);
  hold(kind, subject, awaits_check);
  return await_checks(std::move(copies.to_check));
}

release_decision release_gate::await_checks(std::set<cid> pieces) const {
  if (env_.directory)
    env_.directory->notify(confirm_pieces{pieces});
  return {.held_because = awaits_check, .to_check = std::move(pieces)};
}

} // namespace weir
