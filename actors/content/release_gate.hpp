#pragma once
// Decides whether a copy may be given up. It is the only source of a release_permit. A gate judges one snapshot, so make
// a new one for each try of a transaction, and again when work resumes. It can be used on any thread.
//
// A decision has three outcomes: a permit; no permit because the copy is simply needed; or no permit with a reason,
// because the release is due and the evidence for it is missing. The gate lists that last kind in `domain::held`, and
// the caller asks again when the reason may have ended.
#include "actors/support/domain.hpp"
#include "actors/support/release_permit.hpp"

namespace weir {

struct release_decision {
  std::optional<release_permit> permit{};
  std::string held_because{}; ///< empty unless the release is held back
};

class release_gate {
public:
  /// Both must outlive the gate.
  release_gate(const domain& env, const records::reader& state) : env_{env}, state_{state} {}

  // Local copies: release_gate_local.cpp

  // Warm copies: release_gate_warm.cpp

  // Versions: release_gate_versions.cpp

  // Indexes and catalog parts: release_gate_recovery.cpp

private:
  // These three also update the list of held releases. See held_releases.hpp for the kinds.
  release_decision allow(std::string_view kind, const std::string& subject, release_reason reason) const;
  release_decision hold(std::string_view kind, const std::string& subject, std::string because) const;
  release_decision keep(std::string_view kind, const std::string& subject) const;

  const domain& env_;
  const records::reader& state_;
};

} // namespace weir
