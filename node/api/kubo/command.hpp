#pragma once
// One call of Kubo's RPC (https://docs.ipfs.tech/reference/kubo/rpc/): its arguments, options and response.
// HTTP thread only.
#include "adapters/json/build.hpp"
#include "node/api/core/http_call.hpp"

#include <stop_token>

namespace weir::api::kubo {

/// Writes CIDs as the `cid-base` option asks. Any thread may use it.
struct cid_encoder {
  std::optional<multibase> base;
  bool keeps_version_0 = false; ///< whatever the base
  std::string operator()(const cid& id) const;
};

/// The option functions take the long name and the one-letter alias, and fail with errc::invalid_argument.
struct command {
  http_call http;
  std::vector<std::string> arguments{};
  std::string file{}; ///< the body of a command with `body_use::small_file`
  cid_encoder encode{};
  bool sends_bytes = false;     ///< the response is not JSON
  bool may_fetch = false;       ///< missing blocks may be fetched from the network
  std::shared_ptr<void> slot{}; ///< counts this call as running
  bool cluster_errors = false;  ///< errors have the form and the statuses of ipfs-cluster's API
  std::stop_token timed_out{};  ///< by the option `timeout`, after which the call has been answered
  http::headers extra_fields{}; ///< of every response: CORS, and the warning about ignored options
  /// Counts the call among those that wait for the network, which leaves its slot to calls for local data.
  std::function<status()> before_fetch = [] { return status{}; };

  std::optional<std::string> option(std::string_view name, std::string_view alias = {}) const;
  result<bool> flag(std::string_view name, bool absent = false, std::string_view alias = {}) const;
  result<std::int64_t> number(std::string_view name, std::int64_t absent, std::string_view alias = {}) const;
  /// Reads a duration such as "1h30m" or "1.5h", in seconds. Nothing if the option is absent.
  result<std::optional<double>> seconds(std::string_view name, std::string_view alias = {}) const;
  /// Writes an IPNS name or a peer id in the base that an option names.
  result<std::string> encode_key(const std::string& key, std::string_view option_name = "ipns-base",
                                 const char* absent = "base36") const;

  /// The head of a streamed response, with more fields.
  http::head head(const http::headers& fields) const;
  /// Sends the rest of the response.
  void finish(http::owned_bytes rest) const;
  void finish(const json::value& object) const;
  /// Sends a part of the response. Send the next only from `http.x->on_drain`.
  void send(http::owned_bytes part, const http::headers& fields = {}) const;
  /// Sends Kubo's error object. After a part was sent, it also breaks the connection so that no client misses it.
  void fail(const error& why, int status = 0) const;

  /// errc::cancelled once the client has gone.
  status check_open() const;
};

/// Reads the name or the prefix of a multibase, as the value of the option `option_name`.
result<multibase> parse_base(std::string_view option_name, const std::string& text);

std::string json_line(const json::value& object);
/// A CID as Kubo's JSON has it: {"/": "bafy…"}.
json::value json_link(const std::string& id);
std::string error_text(const error& why);

enum class body_use : std::uint8_t {
  arguments,  ///< an optional file with one more argument on each line
  small_file, ///< one file of at most 1 MiB
  stream,     ///< the handler reads it
};

/// A handler either returns an error, or returns success and ends the response.
struct command_definition {
  std::string_view name;
  status (*run)(const command&);
  access allowed;
  std::size_t min_arguments = 0, max_arguments = 0;
  body_use body = body_use::arguments;
  bool sends_bytes = false;
};

/// The handler of a definition, made from a function that returns a task. The command lives until that ends. Its value
/// is the response: a JSON object, the bytes of a string, or `nothing` from a function that responds itself.
template <auto Handler>
status run_task(const command& c) {
  const auto kept = std::make_shared<const command>(c);
  Handler(*kept).then([kept]<class Response>(result<Response> response) {
    if (!response)
      kept->fail(response.error());
    else if constexpr (!std::is_same_v<Response, nothing>)
      kept->finish(*std::move(response));
  });
  return {};
}

using command_table = std::vector<command_definition>;

/// Commands that replace the node's own, on one listener.
struct command_overrides {
  command_table commands;
  std::optional<command_definition> others; ///< replaces every command that is not listed
  std::string_view options{};               ///< that `commands` apply beyond Kubo's, as `check_options` takes them
};

inline constexpr std::size_t many_arguments = 10'000;

/// `name resolve`
task<json::value> resolve_name(const command& c);

/// The groups below together.
const command_table& all_commands();
command_table read_commands();
command_table dag_commands();
command_table import_commands();
command_table pin_commands();
command_table node_commands();
command_table network_commands();
command_table routing_commands();
command_table key_commands();

} // namespace weir::api::kubo
