#pragma once
// Decides when a LevelDB database does its background work, on a thread of its own (internal to storage/records).
//
// LevelDB merges a table into the next level once a few hundred lookups have passed over it, even if the table's filter
// answered them. Under load that rewrites most of the database for each write buffer, and no option turns it off. But
// LevelDB has at most one background job, which chooses its work when it starts and takes such a merge last. So the
// scheduler holds the job until one of these is true:
//
// - A write buffer is full, a caller waits in `CompactRange`, or the database closes.
// - A level is over its limit. Before the first write buffer is full, this counts only if writes would soon slow down,
//   so that a start stays cheap.
// - The reads since the last job have cost several times as much as a merge.
#include <leveldb/db.h>

#include <memory>

namespace weir::records {

/// Like `leveldb::DB::Open`. `options` must have a block cache. `opened` is unchanged after an error.
leveldb::Status open_with_scheduler(const leveldb::Options& options, const std::string& folder,
                                    std::unique_ptr<leveldb::DB>& opened);

} // namespace weir::records
