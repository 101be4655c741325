#pragma once
// A node of a folder as it lies in its block (internal to storage/unixfs).
#include "storage/ipld/dag_pb.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <optional>
#include <string_view>

namespace weir::unixfs {

/// A dag-pb node with its UnixFS message.
struct unixfs_node {
  pb_node pb;
  data message;

  bool is_folder() const { return message.type == data_type::directory || message.type == data_type::hamt_shard; }
};

/// Which links of a flat folder are wanted. A block can have tens of thousands: the others are not taken apart.
struct link_choice {
  std::string_view after = {};               ///< only names behind this one, if it is not empty
  std::size_t limit = -1;                    ///< of them the first, by name
  std::optional<std::string_view> name = {}; ///< only this one

  bool all() const { return after.empty() && limit == std::size_t(-1) && !name; }
};

/// A limit of 0 checks the whole node and returns no links. Otherwise,
/// of other nodes it has all links. errc::unsupported, errc::malformed, those of the source.
result<unixfs_node> load_node(block_source& source, const cid& id, const link_choice& wanted = {});

error bad_folder(const cid& id, std::string why);
/// Of a shard: a power of two from 8 to 1024.
result<std::size_t> fanout_of(const cid& id, const data& message);
/// The index before a name in a shard: upper-case hexadecimal of fixed width.
std::optional<std::size_t> slot_of(std::string_view link_name, std::size_t fanout);

inline std::string_view name_in(const pb_link& link) {
  return link.name ? std::string_view{*link.name} : std::string_view{};
}
inline directory_link link_of(const pb_link& link, std::string_view name) {
  return {std::string{name}, link.hash, link.tsize.value_or(0)};
}

} // namespace weir::unixfs
