#pragma once
// Reads JSON from other systems, such as Lotus and Kubo, by the rules of Go's decoder.
#include "adapters/json/value.hpp"

namespace weir::json {

inline constexpr std::size_t max_external_depth = 1024;
/// Bounds the memory of the tree.
inline constexpr std::size_t max_external_values = 8 << 20;

/// Like `parse`, but the caller limits the size of the text. Members are sorted by name, and the last of several with
/// the same name wins.
result<value> parse_external(std::string_view text);

/// The member, even if it is null; nullptr if it is absent.
const value* find_member(const value& object, std::string_view name);

/// Like `value::u64` and `value::i64`, but they also reject "1.0".
std::optional<std::uint64_t> strict_u64(const value& number);
std::optional<std::int64_t> strict_i64(const value& number);

inline bool is_boolean(const value& v) {
  return v.type == value::kind::boolean;
}

} // namespace weir::json
