#pragma once
// Writes and reads described types in a compact form without validation, for the members of a cluster. Unlike JSON it
// keeps every field exactly. Fields have no names in it, so both members must agree on them. Boxed values are not
// supported.
#include "node/operations/schema/patch.hpp"

namespace weir::schema {

/// Leaves out the fields above the cluster's feature level, at any depth: the other member may not have them.
std::string to_binary(const type& of, const void* value, std::uint64_t level = UINT64_MAX);
/// `of` is an object type. Fields above the level keep their defaults. errc::protocol.
result<std::shared_ptr<void>> from_binary(const type& of, std::string_view data, std::uint64_t level = UINT64_MAX);
/// The first field above the level that `value` uses: one that is not at its default, or a member of a patch. Empty
/// if there is none.
std::string_view find_used_field(const type& of, const void* value, std::uint64_t level);

} // namespace weir::schema
