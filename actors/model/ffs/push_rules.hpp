#pragma once
// What an instance may push. Plain logic on records, for powergates and for whoever sets a default.
#include "messages/types/ffs.hpp"
#include "storage/records/reader.hpp"

namespace weir::ffs {

/// The config of CIDs in an instance that has no default of its own yet: the operator's, else the built-in one.
result<cid_config> node_default(const records::reader& state);

/// Whether the instance may push it: the rules of configs, and that nobody pays with somebody else's money.
status check_push(const records::reader& state, const instance_id& of, const cid_config& config,
                  const config_limits& limits);

} // namespace weir::ffs
