#include "actors/model/gate/release_gate.hpp"

#include "actors/model/gate/known_damage.hpp"
#include "actors/support/held_releases.hpp"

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

} // namespace weir
