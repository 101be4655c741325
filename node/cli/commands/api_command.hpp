#pragma once
// Commands that are one call of the HTTP API. The arguments fill the route's path parameters and then its fields; each
// option sets the field of its name. A placeholder such as SIZE or TIME says how a value is converted.
#include "node/cli/commands/shared.hpp"

namespace weir::cli {

struct api_request {
  std::string verb, path;
  query parameters;
  json::value body; ///< null for none

  result<json::value> send(context& c) const;
};

/// Builds the request for a route such as "POST /wallets/{addr}/send to amount". The words after the path name the
/// fields of the remaining arguments, when those are not their placeholders in lower case; "-" sends none.
result<api_request> request_for(context& c, std::string_view route);

/// Sends the request and prints the response. With --json, all of the following print it unchanged.
using api_output = std::function<result<int>(context&, const api_request&)>;
api_output with_printer(std::function<void(context&, const json::value&)> print);
/// One line, made by `fill`, and optionally a note on standard error.
api_output as_line(std::string pattern, std::string note = {});
api_output as_table(std::vector<column> columns);
/// One line for each field.
result<int> as_fields(context& c, const api_request& request);
/// For a DELETE on a collection whose items have the member `key`: reports the removal and how many items are left.
api_output as_removal(std::string noun, std::string key);

command api_command(std::string_view usage, std::string route, std::string summary, std::string example,
                    api_output output = as_fields, std::vector<option> options = {});

inline json::value json_string(std::string text) {
  return {json::value::kind::string, false, std::move(text), {}};
}
/// The member at a dotted path, which is created if it is missing.
json::value& member_at(json::value& object, std::string_view path);

} // namespace weir::cli
