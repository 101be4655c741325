#pragma once
// Requests the URL of a push monitor on a schedule while nothing is at risk or lost. The monitor raises the alarm when
// the requests stop, so it also covers a node that is down. The URL is a secret and appears in no text.
// HTTP thread only. Nothing survives a restart.
#include "adapters/http/client.hpp"
#include "node/operations/core/context.hpp"
#include "node/operations/node/setup_checks.hpp"
#include "node/operations/summary/views.hpp"

namespace weir::api {

class heartbeat : public std::enable_shared_from_this<heartbeat> {
public:
  /// `node` outlives this object, and its tally follows the records.
  explicit heartbeat(services& node);
  void start();

  /// The doctor's check.
  setup_check check() const;
  /// Adds an item to the operator's summary while the requests fail.
  void add_attention(summary_view& summary) const;

private:
  enum class outcome : std::uint8_t { starting, sent, withheld, failed };

  void schedule(loop::milliseconds delay);
  void beat();
  /// Why the node cannot vouch for its summary. Empty if it can.
  std::string why_unknown(const summary_view& summary) const;
  void send_unless_copies_are_lost();
  void send();
  /// Logs a change of the outcome, and schedules the next beat.
  void finish(outcome how, std::string why = {});

  services& node_;
  loop::timer timer_;
  revision head_at_last_beat_;
  bool has_started_ = false;
  bool was_known_ = false; ///< `why_unknown` was empty at the last beat
  outcome last_ = outcome::starting;
  std::string why_;
};

} // namespace weir::api
