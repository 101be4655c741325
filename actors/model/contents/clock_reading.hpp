#pragma once
// The node's clock and the chain's, read together. The node's clock dates every change, but it can be wrong, so a time
// counts as passed only if the chain has moved on as well. A chain that is ahead of the clock contradicts nothing.
#include "messages/types/ids.hpp"

#include <optional>

namespace weir {

struct domain;

struct clock_reading {
  /// The two clocks agree if they differ by at most this much.
  static constexpr std::int64_t tolerance_ms = 15 * 60'000;

  clock_reading() = default;
  explicit clock_reading(const domain& env);
  /// Readings of a node that has no chain.
  clock_reading(unix_ms wall) : time{wall} {}
  clock_reading(epoch at, unix_ms wall) : now{at}, time{wall} {}

  /// Whether the node has a chain and has not seen it since it started. No time can be confirmed then.
  bool awaits_chain() const { return has_chain && !head; }
  /// How many milliseconds the clock has gained on the chain since the chain was `lead` ahead of it. A time that was
  /// recorded then is that much later on today's clock. It is 0 within the tolerance, and without a head.
  std::int64_t gain_since(std::int64_t lead) const;
  /// How many milliseconds the chain is ahead of `recorded`. While the node awaits the chain, the head of its last run
  /// gives a lower bound.
  std::int64_t lead_over(unix_ms recorded) const;

  epoch now = no_epoch;
  unix_ms time;                ///< by the node's clock
  std::optional<unix_ms> head; ///< the time of the newest head
  unix_ms last_head;           ///< of an earlier run, if there is no `head`; otherwise 0
  bool has_chain = false;
};

} // namespace weir
