#pragma once
// The rules by which a rescan job collects small changes, so that a night does not buy two pieces of padding.
//
// A scan that may wait opens the data set's `wait`. Its index then gets no deal terms, and neither does its one CAR
// if the changes fill less than half a piece. The next scan with changes replaces the index, and packs the files of
// that CAR again with its own.
// When the wait is due, the replication clears it and sets the terms. That needs neither a worker nor the source.
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/encryption/archive_context.hpp"

namespace weir::datasets {

/// For the start of a scan whose changes may wait for `seconds`. A wait that is open keeps an earlier end. Nothing
/// waits in a data set without a replication, because nothing is bought for it.
status begin_wait(const records::reader& state, dataset& set, std::uint64_t seconds, epoch now, unix_ms time);
/// Brings the end of an open wait forward to `time`.
void make_due(purchase_wait& wait, unix_ms time);
/// A running scan may be replacing what waits, so it ends a wait that is due itself.
bool is_scan_ending_wait(const dataset& set);

/// Whether a CAR with so many bytes would be mostly padding in the smallest piece that the replication can place.
/// `min_piece` is the smallest piece of the data set itself.
result<bool> is_worth_collecting(const records::reader& state, const dataset& set, std::uint64_t bytes,
                                 std::uint64_t min_piece, epoch now);

/// The sentence that tells a person until when the changes wait.
std::string wait_text(const purchase_wait& wait);
/// The generations of `set.wait.cars`.
result<std::vector<generation>> waiting_cars(const records::reader& state, const dataset& set);

/// Has what waits bought now. Does nothing if nothing waits.
result<transaction_builder> flush_changes(const records::reader& state, const std::string& dataset_id, unix_ms time);

} // namespace weir::datasets
