#pragma once
// One transaction as it lies in a file of the journal (internal to
// storage/records). Numbers in little endian:
//
//   4  CRC-32C of everything behind it
//   4  size of the transaction
//   8  its revision
//   8  the first revision of its group
//      the transaction, see layout::encode_committed
//
// A group is one write and one sync, and the next one begins behind it. So an
// entry that is not whole was torn off by a power cut if no later group is
// there, and was damaged since if one is.
#include "messages/types/transaction.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace weir::records {

struct journal_entry {
  static constexpr std::size_t head_size = 24;

  revision rev;
  revision group;
  std::string_view what;

  std::size_t size() const { return head_size + what.size(); }
};

/// Larger ones are none.
inline constexpr std::size_t max_journal_entry = 64u << 20;

/// Begins an entry at the end of `out`; what is appended then is its transaction, until `seal_entry`.
std::size_t begin_entry(std::string& out);
/// `at` is what `begin_entry` returned.
void seal_entry(std::string& out, std::size_t at, revision rev, revision group);

/// How much of `data` the entry at its start says to need; nothing when no entry begins like that.
std::optional<std::size_t> entry_size(std::string_view data);
/// The entry at the start of `data`, if it is whole.
std::optional<journal_entry> read_entry(std::string_view data);
/// The next whole entry in `data` that can come behind revision `last`: its offset.
std::optional<std::size_t> find_entry(std::string_view data, revision last);

} // namespace weir::records
