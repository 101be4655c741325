#pragma once
// Up to which run a vault is complete.
#include "actors/model/vaults/vault_records.hpp"

#include <set>
#include <vector>

namespace weir::vaults {

struct held_pieces {
  std::set<cid> intact{};
  std::set<cid> coming{}; ///< missing, and some source may still have them
};

struct run_coverage {
  std::vector<vault_run> runs{};
  /// A rule has thinned a run that the vault has, and the run that replaces it has not arrived yet. A part of this
  /// state would bring back less than the vault's newest one.
  bool loses_run = false;
  bool gains_run = false; ///< it would bring back a newer run of some collection
};

/// What a part of `state` would bring back. `before` is what the vault's newest part does, which has the revision
/// `unchanged_since`; that is 0 if the vault's pieces may have changed. It blocks, and reads each changed collection.
result<run_coverage> cover_runs(const records::reader& state, const held_pieces& pieces,
                                const std::vector<vault_run>& before, revision unchanged_since, unix_ms now);

/// What is left of the runs that the vault's catalog names, when it has only these pieces. It reads each collection.
result<std::vector<vault_run>> lower_runs(const records::reader& state, const held_pieces& pieces,
                                          const std::vector<vault_run>& named);

} // namespace weir::vaults
