#pragma once
// Writes and reads described types in a compact form without validation, for the members of a cluster. Unlike JSON it
// keeps every field exactly. Fields have no names in it, so both members must agree on them. Boxed values are not
// supported.
#include "node/operations/schema/patch.hpp"

#include <span>

namespace weir::schema {

/// The names of fields that are left out, at any depth, because the other member does not have them.
using omitted_fields = std::span<const std::string_view>;

std::string to_binary(const type& of, const void* value, omitted_fields omitted = {});
/// `of` is an object type. Omitted fields keep their defaults. errc::protocol.
result<std::shared_ptr<void>> from_binary(const type& of, std::string_view data, omitted_fields omitted = {});
/// The first of `names` that `value` uses at any depth: a field that is not at its default, or a member of a patch.
/// Empty if there is none.
std::string_view find_used_field(const type& of, const void* value, omitted_fields names);

} // namespace weir::schema
