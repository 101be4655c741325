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

status write_base_rows(const row_source& from, part_writer& out);
/// Writes the value that each of the keys has in the state, or its deletion.
status write_changed_rows(const row_source& from, std::span<const std::pair<table_id, std::string>> keys,
                          part_writer& out);

} // namespace weir::recovery
