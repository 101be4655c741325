#pragma once
// The settings of FFS that warm copies cannot meet. New ones are refused, so these were stored for market deals.
#include "actors/health/conditions/condition.hpp"
#include "actors/model/ffs/options.hpp"
#include "actors/support/domain.hpp"

#include <map>
#include <mutex>

namespace weir::health {

/// Any thread may use it.
class refused_configs {
public:
  explicit refused_configs(const std::vector<ffs::scheduler_options>& schedulers);

  /// One condition for each instance whose default, scheduler or CIDs have such a setting. It blocks.
  result<std::vector<condition>> find(const domain& env, const records::reader& state);

private:
  status scan_if_due(const domain& env, const records::reader& state);
  result<problem> find_problem(const domain& env, const records::reader& state, const ffs::instance& tenant) const;

  std::map<std::string, token_amount> max_prices_; ///< by scheduler
  std::mutex mutex_;
  std::map<instance_id, std::vector<cid>> suspects_; ///< of the last scan. Only these are read in between.
  std::optional<bool> scanned_as_warm_;
  unix_ms scanned_;
};

} // namespace weir::health
