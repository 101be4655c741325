#pragma once
// Writes records into a part of the catalog, each with the file that belongs to it.
#include "actors/recovery/format/part_format.hpp"
#include "storage/records/store.hpp"

#include <atomic>
#include <filesystem>

namespace weir::recovery {

/// More changed records are written as a base, which needs no list of keys.
inline constexpr std::size_t max_increment_rows = 500'000;

struct row_source {
  const records::reader& state;
  const std::filesystem::path& data; ///< the data folder
  const std::atomic<bool>& stopping;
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
/// Writes the value that each of the keys has in the state, or its deletion.
status write_changed_rows(const row_source& from, std::span<const std::pair<table_id, std::string>> keys,
                          part_writer& out);

} // namespace weir::recovery
