#pragma once
// Decides which part of the catalog a new piece carries, and writes that part to a temporary file.
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/encryption/catalog_supplier.hpp"
#include "actors/recovery/catalog/user_changes.hpp"
#include "storage/records/store.hpp"

#include <atomic>
#include <filesystem>

namespace weir::recovery {

/// A recovery reads every part of the chain, so a chain of this length is followed by a base.
inline constexpr std::size_t max_chain_parts = 64;

/// A piece of data gets a part if it has the room and enough copies, and never fails because of the catalog. The piece
/// of a marker always gets one, or fails. `data` is the data folder. `clock` gives the epoch and the time.
std::shared_ptr<catalog_supplier> make_part_supplier(const std::shared_ptr<records::record_store>& store,
                                                     const archive_context& archive, std::filesystem::path data,
                                                     std::shared_ptr<const std::atomic<bool>> stopping,
                                                     std::function<journal_moment()> clock);

} // namespace weir::recovery
