#include "actors/health/commit_probe.hpp"

namespace weir {

task<committed_ptr> probe_commit(caf::scheduled_actor* self, std::chrono::milliseconds timeout,
                                 const committer& commits) {
  transaction no_change;
  no_change.mutations.push_back({table_id::cluster_state, "none", std::nullopt});
  return ask_actor(self, timeout, commits.store, atom::commit_v, std::move(no_change));
}

} // namespace weir
