#pragma once
// Commands that are one call of the HTTP API. The arguments fill the route's path parameters and then its fields; each
// option sets the field of its name. A placeholder such as SIZE or TIME says how a value is converted.
#include "node/cli/support/shared.hpp"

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

/// Defines a command from an operation, which gives the summary, the route, the options and the default output.
/// `call` is the operation's name, as in "wallets.send to". Further words name the fields of the arguments, as for
/// `request_for`; a field that is named there gets no option, and "size=threshold" renames one. `options` are added,
/// and replace those of the same field. A call that no operation describes is written as a route.
command api_command(std::string_view usage, std::string_view call, std::string example, api_output output = {},
                    std::vector<option> options = {});
/// `weir api OPERATION`; nothing when there is no operation of this name.
std::optional<command> operation_command(const std::string& name);

inline json::value json_string(std::string text) {
  return {json::value::kind::string, false, std::move(text), {}};
}
/// The member at a dotted path, which is created if it is missing.
json::value& member_at(json::value& object, std::string_view path);

} // namespace weir::cli
