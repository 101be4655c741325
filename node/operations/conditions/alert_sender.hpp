#pragma once
// Posts the changes of conditions to `alert-url`, in order and from memory, so it needs neither the disk nor a
// majority. The URL is a secret and appears in no text. HTTP thread only.
#include "adapters/http/client.hpp"
#include "messages/support/retry.hpp"
#include "node/operations/conditions/condition_history.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

/// The JSON of one alert. It has codes, counts and the names of collections, jobs and owners, and no message, because
/// messages contain paths. `serious` is the node's number of alarms: one condition can end because a worse one begins.
std::string alert_body(const condition_change& change, const std::string& host, std::size_t serious);

class alert_sender : public std::enable_shared_from_this<alert_sender> {
public:
  /// Beyond this the oldest alert is dropped.
  static constexpr std::size_t max_queued = 200;

  /// `node` outlives this object. `on_sent` is called whenever the queue has become shorter.
  alert_sender(const services& node, std::function<void()> on_sent);

  void add(std::string body);
  /// The bodies that were not accepted yet, the oldest first.
  const std::vector<std::string>& queued() const { return queued_; }
  /// Set while the requests fail.
  std::optional<condition> failure() const;

private:
  void send();
  void finish(const result<http::client_response>& response);

  const services& node_;
  std::function<void()> on_sent_;
  loop::timer timer_;
  retry_schedule retries_{{.first = std::chrono::seconds{1}, .max = std::chrono::minutes{5}}};
  std::vector<std::string> queued_;
  bool is_busy_ = false; ///< the first of them is being sent, or waits for a retry
  std::string why_;
};

} // namespace weir::api
