#pragma once
// The conditions of replications, preparations, stray sets and held deletions. It reads no entry and no CAR.
#include "actors/health/conditions/condition.hpp"

namespace weir::health {

/// Their data can want copies before it has any content, such as behind a preparation that has failed.
result<std::vector<condition>> find_blocked_replications(const records::reader& state);

/// The preparations that lack disk space. One with a replication is left to that.
result<std::vector<condition>> find_blocked_preparations(const records::reader& state);

/// A notice, because such a set only costs its fee.
result<std::vector<condition>> find_stray_sets(const records::reader& state, epoch head);

/// A deletion usually waits some days for the deals of the writes before it, so it is listed only after `max_delay`.
/// It is a warning after two weeks, of which the node has run for `max_delay`.
result<std::vector<condition>> find_held_deletions(const records::reader& state, unix_ms now, epoch head);

} // namespace weir::health
