#pragma once
// Commits a change that is too large for one transaction.
#include "actors/support/committer.hpp"

namespace weir {

/// Builds the next transaction, and sets `more` if another must follow it.
using build_step = std::function<result<transaction_builder>(const records::reader& newest, bool& more)>;

/// Calls `done` after the last step, or with the first error.
inline void commit_steps(caf::scheduled_actor* self, const committer& commits, const build_step& step,
                         const commit_done& done) {
  const auto more = std::make_shared<bool>();
  commits.commit(
      self, [step, more](const records::reader& newest) { return step(newest, *more = false); },
      [self, commits, step, done, more](const status& s) {
        if (s && *more)
          return commit_steps(self, commits, step, done);
        done(s);
      });
}

} // namespace weir
