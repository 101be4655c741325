#pragma once
// Which files of a backup are cut where their content says so, instead of after each MiB. An insertion then changes
// few leaves, so that the next version can reuse the others.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/types/collections.hpp"
#include "storage/records/reader.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::queue {

/// Records the choice in the transaction that creates the collection of a backup, if data reduction applies to it.
status choose_chunker(const records::reader& state, const archive_context* archive, const collection& made,
                      records::transaction_builder& t);

/// The chunker for a new version of the path; empty for fixed leaves. It depends on the collection's choice, or on the
/// path's present entry, because a recovery from name lists brings back only the entries.
result<std::string> chunker_for(const records::reader& state, const archive_context* archive, const collection& into,
                                const std::string& path, std::uint64_t size);

} // namespace weir::queue
