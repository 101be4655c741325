#pragma once
// Paths through blocks of DAG-CBOR and DAG-JSON, which are no folders: a name
// is the key of a map or the index in a list, and links are followed.
#include "storage/ipld/block_io.hpp"
#include "storage/ipld/value.hpp"

#include <string_view>

namespace weir::ipld {

/// Removes the next name from the front of a path and returns it; empty at the end. Empty names are skipped.
std::string_view take_name(std::string_view& rest);
/// The entry of a map with this key, or the item of a list with this index; null if there is none.
const value* child_of(const value& v, std::string_view name);

struct path_end {
  cid id;
  std::string_view rest; ///< of the path: a folder or file of another codec is next
};

/// From `root` on as far as such blocks go. errc::not_found for a name that is
/// not there, errc::invalid_path when the path ends inside of a block,
/// errc::malformed, errc::too_large, those of the source.
result<path_end> follow_path(block_source& source, const cid& root, std::string_view path);

} // namespace weir::ipld
