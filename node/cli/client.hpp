#pragma once
// The command line's way to a node: its HTTP API, with blocking calls. Errors
// are the node's own, read back from problem+json; errc::unreachable when no
// node answers.
#include "adapters/json/value.hpp"
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir::cli {

using query = std::vector<std::pair<std::string, std::string>>;
/// "?a=b&c=d", coded; empty values are left out.
std::string query_text(const query& q);
/// One segment, or with `keep_slash` several, of a path of the API.
std::string coded(std::string_view text, bool keep_slash = false);

/// HOST:PORT or a URL as `client::base` has it.
std::string base_of(std::string api);

/// Fills the buffer; 0 is the end.
using byte_source = std::function<result<std::size_t>(std::span<std::uint8_t>)>;
using byte_sink = std::function<status(bytes_view)>;
/// `event` and `data` of a server-sent event; false ends the stream.
using event_sink = std::function<bool(const std::string& event, const std::string& data)>;

/// Answers reads in this process, in place of a node. Thread-safe.
class local_api {
public:
  virtual ~local_api() = default;
  virtual result<json::value> get(const std::string& path) = 0;
  virtual status download(const std::string& path, std::uint64_t offset, const byte_sink& sink) = 0;
};

class client {
public:
  /// `api` is HOST:PORT or a URL; every path is below `below`.
  client(std::string api, std::string token, std::string_view below = "/api/v1");
  /// Fails every request with this error.
  explicit client(error failure);
  /// Fails every request but `get`, `each` and the downloads of a path.
  explicit client(std::shared_ptr<local_api> local);
  ~client();
  /// Another one to the same node, with connections of its own: for a call
  /// while a stream is open.
  explicit client(const client& other);

  /// Paths are coded already.
  result<json::value> get(const std::string& path);
  /// `body` is JSON; empty for none. Sent with an idempotency key, and once
  /// more when it is not known whether it arrived.
  result<json::value> send(const std::string& verb, const std::string& path, const std::string& body = {});
  /// Posts bytes, once and without an idempotency key.
  result<json::value> post(const std::string& path, bytes body);
  /// Without a length the body goes in chunks.
  result<json::value> put(const std::string& path, std::optional<std::uint64_t> length, const byte_source& source);
  /// Where the node gives ranges, an answer that breaks off goes on behind what
  /// came of it; if it cannot, the node says then why.
  status download(const std::string& path, const byte_sink& sink);
  /// The same from this byte on.
  status download_from(const std::string& path, std::uint64_t offset, const byte_sink& sink);
  /// Posts bytes once, and streams the response.
  status download(const std::string& path, bytes body, const byte_sink& sink);
  /// `opened` is called when the stream begins: it may have no event for long.
  /// errc::timeout after `timeout`, unless that is zero.
  status watch(const std::string& path, const event_sink& sink, const std::function<void()>& opened = {},
               std::chrono::milliseconds timeout = {});

  /// Every item of a list, page by page; `use` returns false to stop.
  status each(const std::string& path, query q, const std::function<bool(const json::value&)>& use);

  /// Whether a `local_api` answers.
  bool is_local() const { return local_ != nullptr; }
  const std::string& base() const { return base_; }

private:
  struct impl;
  std::string base_;
  std::string root_; ///< base_ and what all paths are below
  std::unique_ptr<impl> impl_;
  std::shared_ptr<local_api> local_;
};

} // namespace weir::cli
