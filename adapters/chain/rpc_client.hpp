#pragma once
// Calls to a Lotus node by POST: timeouts and repetition by kind of call,
// bounded answers, at most so many at a time. Loop thread only.
//
//   read       15 s each, three tries, the second after 250 ms, then 1 s
//   slow_read  2 min each, two tries
//   push       30 s, one try; errc::outcome_unknown when it may have arrived
//
// All calls share one budget (call_budget.hpp) and wait for it by priority. A call that the node refuses with 429 or
// "server busy" waits again, for Retry-After if that is given. One that has waited too long ends with
// errc::overloaded: after 3 min for the head, 25 s for money, else 50 s, which is less than its caller waits.
//
// Errors: errc::unreachable, errc::timeout, errc::overloaded (too many waiting),
// errc::protocol (an answer that does not parse, or is larger than 64 MiB),
// errc::not_found and errc::chain_error (the node's words).
#include "adapters/chain/rpc_envelope.hpp"
#include "adapters/http/client.hpp"

namespace weir::lotus {

struct rpc_options {
  std::string url;                    ///< "http://127.0.0.1:1234/rpc/v1"
  std::string token;                  ///< bearer token; empty is none; never logged
  std::size_t max_waiting = 256;      ///< queued or running; then the least urgent one that is queued fails
  std::size_t max_running = 32;       ///< calls for the head may exceed it
  std::uint64_t calls_per_minute = 0; ///< 0: no limit until the node refuses a call
  loop::milliseconds read_timeout{15'000};
  loop::milliseconds slow_timeout{120'000};
  loop::milliseconds push_timeout{30'000};
  loop::milliseconds first_pause{250}; ///< before the second try; four times that before the third
};

class rpc_client {
public:
  using answer = std::function<void(result<json_ptr>)>;

  rpc_client(loop::uv_loop& owner, http::client& client, rpc_options options);
  rpc_client(const rpc_client&) = delete;
  rpc_client& operator=(const rpc_client&) = delete;
  ~rpc_client(); ///< ends all calls with errc::shutting_down

  void call(rpc_call what, answer done);
  /// Lets a rate that was lowered recover.
  void on_new_head();

private:
  struct core;
  struct pending;
  std::shared_ptr<core> core_;
};

/// Like `rpc_client::call`.
using rpc_function = std::function<void(rpc_call, rpc_client::answer)>;

/// Header fields that carry the token, if there is one.
http::headers bearer_fields(const std::string& token);

/// First line of the file, for --chain-token-file; errors never show it.
result<std::string> read_token_file(const std::string& path);

} // namespace weir::lotus
