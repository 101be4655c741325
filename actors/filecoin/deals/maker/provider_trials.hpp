#pragma once
// Counts the deals of the providers from which no copy has been read back yet. It is derived from the deal records at
// each start, and follows them.
#include "actors/model/budgets/upkeep.hpp"
#include "messages/actors/deals.hpp"
#include "storage/records/reader.hpp"

#include <map>
#include <set>

namespace weir {

class provider_trials {
public:
  /// A `max_deals` of 0 is no limit.
  explicit provider_trials(std::uint32_t max_deals) : max_deals_{max_deals} {}

  /// Takes the present state of a deal. Returns whether its provider has just passed its first check, or has
  /// come below its limit.
  bool note(const deal& x);
  /// Counts the deals that a plan is about to commit, so that the plans of other payers see them.
  void reserve(const budgets::promise_key& plan, const std::vector<provider>& chosen);
  /// Wakes no other plan: two that wait for the link or for money would wake each other without end.
  void release(const budgets::promise_key& plan);

  /// A provider is awaited while its first check can still come on time, unless it has failed a deal recently.
  trial_limits limits(const records::reader& state, epoch now) const;

private:
  struct trial {
    std::map<deal_uuid, epoch> deals; ///< each with the epoch by which it should have passed a check
    std::set<budgets::promise_key> plans;
  };

  bool is_full(const trial& t) const { return t.deals.size() + t.plans.size() >= max_deals_; }

  std::uint32_t max_deals_;
  std::map<address, trial> trials_;
  std::set<address> proven_;
};

} // namespace weir
