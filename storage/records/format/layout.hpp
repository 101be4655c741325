#pragma once
// How the store's things lie in LevelDB (internal to storage/records). The
// first byte of a key says what it is:
//
//   m name                               a number about the store itself
//   r table key                          shared record: revision, value
//   h table escaped-key revision         the record as it was before that revision; nothing when there was none,
//                                        which the revision of the record that is found next says, too
//   v revision slot                      the value that an r or h row refers to; see ordered_values.hpp
//   l name 00 key                        local record, in the database of these
//   j revision                           journal, in stores of the first format only
//   a, z                                 nothing: the ends; older stores have a row there
//
// Every value begins with the CRC-32C of its key and the rest.
#include "messages/types/transaction.hpp"
#include "storage/records/reader.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace weir::records::layout {

inline constexpr char meta = 'm';
inline constexpr char record = 'r';
inline constexpr char history = 'h';
inline constexpr char ordered_value = 'v';
inline constexpr char journal = 'j';
inline constexpr char local = 'l';
inline constexpr std::string_view ends[] = {"a", "z"};

std::string meta_key(std::string_view name);
std::string record_key(table_id table, std::string_view key);
/// The same in place of what `out` had.
void record_key_into(std::string& out, table_id table, std::string_view key);
inline std::string_view key_of_record(std::string_view record_key) {
  return record_key.substr(2);
}
inline table_id table_of_record(std::string_view record_key) {
  return static_cast<table_id>(record_key[1]);
}
std::string journal_key(revision rev);
/// All versions of a record.
std::string history_prefix(table_id table, std::string_view key);
std::string history_key(table_id table, std::string_view key, revision rev);
std::string local_key(std::string_view table, std::string_view key);

struct history_place {
  std::string key;
  revision rev;
};
/// Of a key behind "h table".
std::optional<history_place> parse_history(std::string_view rest);

/// Puts the checksum in front.
std::string seal(std::string_view key, std::string_view value);
/// The same in place of what `out` had; a record begins with its revision.
void seal_into(std::string& out, std::string_view key, std::string_view value, std::optional<revision> record = {});
/// Checks it and takes it off; nothing when it does not match.
std::optional<std::string_view> unseal(std::string_view key, std::string_view sealed);

std::string encode_record(std::string_view value, revision rev);
struct record_view {
  std::string_view value;
  revision rev;
};
std::optional<record_view> decode_record(std::string_view data);

/// The record before a mutation. Older stores also say that there was none: an empty value.
struct before_image {
  std::optional<raw_record> record;
};
std::optional<before_image> decode_before(std::string_view data);

std::string encode_committed(const committed& c);
/// Behind what `out` has.
void append_committed(std::string& out, const committed& c);
/// The same for the journal, which compresses transactions of many rows.
void append_compressed(std::string& out, const committed& c);
/// Takes either form.
std::optional<committed> decode_committed(std::string_view data);

error damaged(std::string where);
/// errc::corrupt, with the command that repairs the store.
error needs_repair(const std::string& message, std::string where);

} // namespace weir::records::layout
