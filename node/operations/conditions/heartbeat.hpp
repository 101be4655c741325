#pragma once
// Requests the URL of a push monitor on a schedule while no condition stops it. The monitor raises the alarm when the
// requests stop, so it also covers a node that is down. The URL is a secret and appears in no text.
// HTTP thread only. Nothing survives a restart.
#include "actors/support/service/task.hpp"
#include "adapters/http/client.hpp"
#include "node/operations/conditions/condition.hpp"
#include "node/operations/conditions/setup_check.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

class heartbeat : public std::enable_shared_from_this<heartbeat> {
public:
  /// Ends with the operator's conditions after a synced write was tested.
  using review_function = std::function<task<std::vector<condition>>()>;

  /// `node` outlives this object.
  heartbeat(const services& node, review_function review);
  void start();

  /// The doctor's check.
  setup_check check() const;
  /// Set while the requests fail.
  std::optional<condition> failure() const;

private:
  enum class outcome : std::uint8_t { starting, sent, withheld, failed };

  void schedule(loop::milliseconds delay);
  void beat(const std::vector<condition>& conditions);
  void send();
  /// Logs a change of the outcome, and schedules the next beat.
  void finish(outcome how, std::string why = {});

  const services& node_;
  review_function review_;
  loop::timer timer_;
  bool has_started_ = false;
  bool has_response_ = false; ///< to the last request
  bool was_known_ = false;    ///< the state was known at the last beat
  outcome last_ = outcome::starting;
  std::string why_;
};

/// Why a request to a secret URL has failed; empty for a status of 2xx. The client's messages can contain the URL, so
/// only codes are shown. `receiver` begins a sentence.
std::string request_failure(const result<http::client_response>& response, const std::string& receiver);

} // namespace weir::api
