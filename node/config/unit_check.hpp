#pragma once
// Finds values that parse, but whose unit is probably not what the user meant. A command refuses them. In a
// configuration file they raise a condition, because an upgraded node must start.
#include "messages/types/result.hpp"

#include <string_view>

namespace weir {

/// `name` is that of a setting or of an option. errc::usage, with the fix, for a small amount of storage or a small
/// rate without a unit, a rate such as "20Mb", an amount of FIL without a unit, and `keep-within` with a bare "m".
status check_unit(std::string_view name, std::string_view value);

} // namespace weir
