#pragma once
// Writes records into a part of the catalog, each with the file that belongs to it.
#include "actors/model/catalog/part_format.hpp"
#include "storage/records/store.hpp"

#include <atomic>
#include <filesystem>

namespace weir::recovery {

struct row_source {
  const records::reader& state;
  const std::filesystem::path& data; ///< the data folder
  const std::atomic<bool>& stopping;
  std::size_t max_keys = 20'000; ///< of changed rows in memory, besides those of one transaction
};

/// A row's place in a base, as in `catalog_part::last_row`.
inline std::string row_position(table_id table, std::string_view key) {
  return static_cast<char>(table) + std::string{key};
}

struct row_range {
  std::string after{}, last{}; ///< positions; empty: from the first row, and to the last
};

/// Writes the rows of the range. With a `room`, it stops before the part could outgrow that, but after at least one
/// row, and returns the position of the last one written. Otherwise the result is empty.
result<std::string> write_base_rows(const row_source& from, const row_range& range, part_writer& out,
                                    std::optional<std::uint64_t> room = {});
/// Writes the value in the state, or the deletion, of each row that was written after the revision. It leaves out
/// those after the position `last`, unless that is empty. A deletion or a collection can be written more than once.
/// An entry that only got a new change stamp can be left out.
status write_changed_rows(const row_source& from, const records::record_store& store, revision after,
                          const std::string& last, part_writer& out);

} // namespace weir::recovery
