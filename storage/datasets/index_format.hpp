#pragma once
// The index of a data set, a DAG-CBOR tree that maps paths to ranges of CARs. docs/reference/datasets.md specifies the
// format.
#include "messages/types/cid.hpp"
#include "storage/ipld/value.hpp"
#include "storage/unixfs/data.hpp"

#include <optional>

namespace weir::datasets {

namespace index_key {
inline constexpr const char* type = "__type";
inline constexpr const char* size = "__size";
inline constexpr const char* source = "__source";
inline constexpr const char* shards = "__shards";
inline constexpr const char* target = "__target";
} // namespace index_key

/// The key of a folder's entry. A name that is a reserved key, with any further underscores before it, gets one more.
std::string key_of_name(std::string_view name);
/// Nothing for a reserved key.
std::optional<std::string_view> name_of_key(std::string_view key);

/// What one CAR holds of a file or folder.
struct index_source {
  cid car;                              ///< its root
  std::string selector;                 ///< the UnixFS path below that root
  std::uint64_t offset = 0, length = 0; ///< in the file; for a folder, 0 and the bytes of its files in this CAR

  cid node{}; ///< of a file: the root of this part, and its frames in the CAR
  std::uint64_t car_offset = 0, car_length = 0;

  cid piece{}; ///< only in the root folder, which lists every CAR
  std::uint64_t piece_size = 0;

  friend bool operator==(const index_source&, const index_source&) = default;
};

ipld::value to_value(const index_source& source);
/// errc::malformed.
result<index_source> source_from(const ipld::value& value);

/// Adds preserved attributes to the first source of an entry. A folder has no other place for them, because its
/// further keys are names.
void add_attributes(ipld::value& source, const unixfs::attributes& attributes);
/// Ignores values that are out of range.
unixfs::attributes attributes_from(const ipld::value& source);

/// The member `key`, if `map` has one of this type.
template <class T>
const T* member_of(const ipld::value& map, std::string_view key) {
  const auto* found = map.find(key);
  return found == nullptr ? nullptr : std::get_if<T>(&found->is);
}
std::optional<std::uint64_t> number_of(const ipld::value& map, std::string_view key);
error malformed_index(const std::string& what);

} // namespace weir::datasets
