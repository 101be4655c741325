#pragma once
// Applies parts of the catalog to a new record store, and writes the files that they carry.
#include "actors/recovery/rebuild/remote_pieces.hpp"
#include "storage/records/store.hpp"

namespace weir::recovery {

/// Replaces `rebuilt_folders` below `folder`; their store must be closed. errc::unreachable if no provider has one of
/// the parts intact.
result<std::unique_ptr<records::record_store>> replay_parts(const sources& from, remote_pieces& pieces,
                                                            const std::vector<cid>& order,
                                                            const std::filesystem::path& folder);

} // namespace weir::recovery
