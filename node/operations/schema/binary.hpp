#pragma once
// Writes and reads described types in a compact form without validation, for members of a cluster that run the same
// version. Unlike JSON it keeps every field exactly. Boxed values are not supported.
#include "node/operations/schema/patch.hpp"

namespace weir::schema {

std::string to_binary(const type& of, const void* value);
/// `of` is an object type. errc::protocol.
result<std::shared_ptr<void>> from_binary(const type& of, std::string_view data);

} // namespace weir::schema
