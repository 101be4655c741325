#pragma once
// What happened in the market between two epochs: GetActorEventsRaw.
//
// A node gives so many events at a time (10,000) and looks back so far; a range that is too much for it is asked for in
// halves. And a Lotus node keeps no events unless it is told to (Events.EnableActorEventsAPI): then the publications,
// which are all that nobody can do without, are read from the messages to the market actor and what they returned.
#include "adapters/chain/rpc_client.hpp"
#include "messages/actors/chain.hpp"

namespace weir::lotus {

class market_history {
public:
  using answer = std::function<void(result<std::vector<market_event>>)>;

  /// `rpc` ends its calls before it is gone.
  explicit market_history(rpc_client& rpc);

  /// Of a node without events also what came after `to`, and of every client. `head` may be `no_epoch`.
  void read(const chain::get_market_events& request, epoch head, answer done);

private:
  struct core;
  std::shared_ptr<core> core_;
};

} // namespace weir::lotus
