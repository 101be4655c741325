#pragma once
// Keeps out of the log what a member of the cluster could not apply or read. Every transaction passes through it.
//
// A member of a lower level stops applying the log at a table or an event that it does not know. It stores a record
// of a later version, or with a later enumerator or error code, and then fails wherever it reads it.
#include "messages/types/feature_levels.hpp"
#include "messages/types/result.hpp"
#include "messages/types/transaction.hpp"

namespace weir::records {
class reader;
}

namespace weir::cluster {

/// The level in whose formats the members write. A cluster that was stopped below `previous_feature_level` counts as
/// having it, because only members of that level take part.
result<std::uint64_t> feature_level_in(const records::reader& state);

/// Rewrites `t` in the formats of the feature level. Later events are dropped, and so are deletions in later tables.
/// A record is written in its older version if that loses nothing. Anything else is errc::no_quorum, so that actors
/// wait for the upgrade and clients get an answer.
status restrict_to_level(transaction& t, std::uint64_t level);

} // namespace weir::cluster
