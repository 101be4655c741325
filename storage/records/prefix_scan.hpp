#pragma once
// Reads the keys under many prefixes of one table. A seek costs as much as dozens of steps, so it steps over the rows
// between two prefixes for as long as they are few.
#include "storage/records/reader.hpp"

namespace weir::records {

enum class scan_step : std::uint8_t { next_key, next_prefix, stop };

/// Scans a range of a shared or a local table, until the visitor returns false.
using key_scanner = std::function<status(const scan_range&, const std::function<bool(std::string_view key)>&)>;

/// Steps also pass deleted rows, which cannot be counted. That risk pays only in a job with this many prefixes.
inline constexpr std::size_t min_prefixes_to_step = 1024;

struct prefix_list {
  std::size_t count = 0;
  /// Results of `encode_prefix`, strictly ascending. None of them is a whole key.
  std::function<std::string(std::size_t)> at;
  bool may_step = count >= min_prefixes_to_step;
  std::string after{}; ///< keys up to this one are left out
};

/// Visits each key with the number of its prefix, in order. A damaged row under another prefix is no error.
status scan_prefixes(const key_scanner& scan, prefix_list prefixes,
                     const std::function<scan_step(std::size_t, std::string_view key)>& visit);

} // namespace weir::records
