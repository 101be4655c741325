#pragma once
// Remembers since when the node has had no current head, and how its clock stood to the chain. It does no I/O.
#include "actors/health/conditions/condition.hpp"
#include "actors/support/chain_view.hpp"

namespace weir::health {

class chain_contact {
public:
  /// Call it at each review.
  void follow(const chain_view& chain, unix_ms now);
  /// Makes notices of what the first day without a network causes.
  void excuse_first_day(const chain_view& chain, unix_ms now, std::vector<condition>& found) const;
  /// Set while the clock is more than a day from the chain's head.
  std::optional<condition> wrong_clock(const chain_view& chain, unix_ms now) const;

  unix_ms offline_since() const { return offline_since_; }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("offlineSince", s.offline_since_);
    v("hasLead", s.has_lead_);
    v("lead", s.lead_ms_);
  }

private:
  unix_ms offline_since_{}; ///< 0 while there is a current head
  bool has_lead_ = false;
  std::int64_t lead_ms_ = 0; ///< of the clock over the newest head
  // Not stored.
  std::optional<std::int64_t> lead_of_last_run_ms_;
  unix_ms silent_since_{};
};

} // namespace weir::health
