#pragma once
// The one budget that all calls to the chain node share: when the next call may start, and whose turn it is.
#include "adapters/loop/uv_loop.hpp"

#include <array>
#include <deque>
#include <optional>
#include <string_view>

namespace weir::lotus {

/// From the most urgent to the least.
enum class call_priority : std::uint8_t { head, money, deals, providers };
inline constexpr std::size_t call_priorities = 4;

/// Of a method's name without "Filecoin.".
call_priority priority_of(std::string_view method);

/// A token bucket that holds ten seconds of calls. A refusal pauses all calls and halves the rate, and each new chain
/// head raises it again by 5 %.
class call_budget {
public:
  /// `per_minute` is the most that is ever allowed; 0: no limit until the first refusal.
  explicit call_budget(std::uint64_t per_minute);

  /// The earliest time at which a call may start; at most `now` if one may start at once.
  loop::milliseconds ready_at(loop::milliseconds now);
  void spend(loop::milliseconds now);
  /// The node wants fewer calls, and none for `pause`. Refusals during a pause lower the rate only once.
  void refused(loop::milliseconds now, loop::milliseconds pause);
  void on_new_head();
  /// Calls per minute; 0: no limit.
  double rate() const { return rate_; }

  /// Picks the most urgent priority that has calls waiting. So that none starves, a priority gives one turn to those
  /// below it after four in a row, and the head after each.
  std::optional<call_priority> pick(const std::array<bool, call_priorities>& waiting);

private:
  double max_rate_, rate_, tokens_;
  loop::milliseconds refilled_at_{0}, paused_until_{0};
  std::deque<loop::milliseconds> started_; ///< in the last minute
  std::array<unsigned, call_priorities> streak_{};
};

} // namespace weir::lotus
