#pragma once
// The local tables of the block ledger (internal to actors/store/holdings).
#include "storage/records/store.hpp"

namespace weir::ledger_rows {

using records::durability;
using records::local_mutation;

inline constexpr const char* holders_table = "block-holders"; // (multihash, content) → nothing
inline constexpr const char* holdings_table = "holdings";     // (content, multihash) → nothing
inline constexpr const char* uploads_table = "uploads";       // content → nothing

inline constexpr std::size_t slice = 256;

using pair_key = std::tuple<std::string, std::string>;

inline std::string key_of(std::string_view first, std::string_view second) {
  std::string key;
  key.reserve(first.size() + second.size() + 4);
  records::detail::put_escaped(key, first);
  key += second;
  return key;
}

inline std::string text_of(const cid& id) {
  return std::string{as_text(id.multihash())};
}

/// Succeeds only if a block without a reference is needed by nothing: no damage to the records is known, and lost
/// references have been rebuilt. `is_rebuilt` says that `hold_again` has not failed. With `has_permit`, the release
/// gate has judged the shared records already.
status check_complete(const records::record_store& records, bool is_rebuilt, bool has_permit = false);

} // namespace weir::ledger_rows
