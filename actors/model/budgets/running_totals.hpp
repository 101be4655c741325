#pragma once
// Sums that are checked against limits without reading their records for every deal. Each is an upper bound: it grows
// with every new deal, and is counted again only when it is in the way, at most once in an epoch.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"
#include "messages/types/token_amount.hpp"

#include <map>

namespace weir::budgets {

class running_totals {
public:
  /// Returns the exact sum from `count`, or an upper bound that is at most `harmless`.
  template <class Count>
  result<token_amount> get(const std::string& name, const token_amount& harmless, epoch now, const Count& count) {
    const auto known = totals_.find(name);
    if (known != totals_.end() && (known->second.sum <= harmless || known->second.exact_at == now))
      return known->second.sum;
    WEIR_TRY(auto sum, count());
    totals_[name] = {sum, now};
    return sum;
  }

  void add(const std::string& name, const token_amount& amount) {
    if (const auto known = totals_.find(name); known != totals_.end())
      known->second = {known->second.sum + amount, no_epoch};
  }
  /// Call it when a sum may have fallen.
  void mark_inexact() {
    for (auto& [name, total] : totals_)
      total.exact_at = no_epoch;
  }
  /// Call it when a sum may have grown other than by `add`.
  void clear() { totals_.clear(); }

private:
  struct total {
    token_amount sum;
    epoch exact_at = no_epoch;
  };
  std::map<std::string, total> totals_;
};

} // namespace weir::budgets
