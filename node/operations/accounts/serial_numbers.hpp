#pragma once
// Reads the integer ids that a client sends. `accounts::number_objects` assigns them.
#include "actors/accounts/users/serial_numbers.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

using accounts::number_of;

/// Returns the id of the object. errc::invalid_argument unless `number` is decimal, errc::not_found.
result<std::string> id_of_number(const records::reader& r, const std::string& kind, std::string_view number);

} // namespace weir::api
