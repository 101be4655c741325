#pragma once
// What becomes of the options of a call of Kubo's RPC, so that none is ignored silently. An option is
// - applied by the command, or concerns only the client, such as `quiet`;
// - refused, if the result would be wrong without it;
// - or else ignored, as Kubo ignores an unknown one, and named in a warning.
#include "adapters/http/url.hpp"

namespace weir::api::kubo {

/// Returns the names of the first 8 ignored options, or errc::invalid_argument for a refused one. `more_applied` has
/// further options of this listener's command, separated by spaces; a name that ends in "-" is a prefix.
result<std::vector<std::string>> check_options(std::string_view command_name, const http::query& options,
                                               std::string_view more_applied = {});

} // namespace weir::api::kubo
