#pragma once
// Locates the fault in text that is not JSON.
#include <optional>
#include <string_view>

namespace weir::json {

/// The position, counted from 1, of the byte at which `parse` finds a syntax error. Nothing if it succeeds, or fails
/// for another reason.
std::optional<std::size_t> find_syntax_error(std::string_view text);

} // namespace weir::json
