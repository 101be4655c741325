#pragma once
// Sends the requests of messages/actors/warm.hpp that go to a provider: Curio's PDP API. Every function blocks.
#include "adapters/http/blocking_client.hpp"
#include "adapters/http/retry_after_gate.hpp"
#include "messages/actors/warm.hpp"

#include <condition_variable>
#include <mutex>

namespace weir::warm {

struct provider_options {
  http::client_options transport; ///< with the private-address rule; `public_only` must be thread-safe
  loop::milliseconds query_timeout{15'000};
  loop::milliseconds submit_timeout{120'000}; ///< the provider sends a transaction before it answers
  /// For each MiB of an upload, not counting the pauses of its `pace`, and for the provider's verdict.
  loop::milliseconds upload_stall_timeout{300'000};
  std::size_t max_reply = 64 << 10; ///< bytes
  /// Shared by all clients that are made from copies of these options.
  std::shared_ptr<http::retry_after_gate> pauses = std::make_shared<http::retry_after_gate>();
  /// A full queue of pulls holds back no other request.
  std::shared_ptr<http::retry_after_gate> pull_pauses = std::make_shared<http::retry_after_gate>();
};

/// For one thread at a time, except `cancel`.
class provider_client {
public:
  explicit provider_client(provider_options options) : options_{std::move(options)}, http_{options_.transport} {}

  result<nothing> send(const ping& request);
  result<nothing> send(const upload_piece& request);
  result<bool> send(const find_piece& request);
  result<bool> send(const find_data_set& request);
  /// `service` is the contract that a new set reports to.
  result<std::string> send(const add_pieces& request, const eth_address& service);
  result<pull_state> send(const pull_piece& request, const eth_address& service);
  result<nothing> send(const remove_pieces& request);
  result<nothing> send(const terminate_set& request);

  /// Ends the running request and every later one with errc::cancelled.
  void cancel();

private:
  status check_pause(const std::string& url, bool is_pull) const;
  /// With `status_only`, a body that is too large is cut off and is no error.
  result<http::client_response> exchange(const std::string& base, const std::string& path, http::client_request request,
                                         bool status_only = false);
  result<http::client_response> query(const std::string& base, const std::string& path, bool status_only = false);
  result<http::client_response> submit(const char* verb, const std::string& base, const std::string& path,
                                       std::string body);
  /// Ends early if the client is cancelled.
  void pause(loop::milliseconds time);
  status put_piece(const upload_piece& request, const std::string& path, std::uint64_t size);

  provider_options options_;
  http::blocking_client http_;
  std::mutex mutex_;
  std::condition_variable cancelled_;
  bool is_cancelled_ = false;
};

} // namespace weir::warm
