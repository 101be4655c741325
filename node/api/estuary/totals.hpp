#pragma once
// Totals that take a pass over whole tables. Routes without a token show them, so a long pass is reused.
#include "storage/records/reader.hpp"

#include <map>
#include <mutex>

namespace weir::api::estuary {

/// That includes a copy which is still on chain, and which the node has written off.
bool has_failed(const deal& d);
/// Estuary's clients take a deal to be on chain once it has an id. A warm copy has none, so it gets this number, plus a
/// million times its data set, plus its piece's id there. It is above every deal id, and exact in JavaScript.
inline constexpr std::uint64_t first_warm_deal_id = 1'000'000'000'000'000;
/// 0 until the deal is on chain.
std::uint64_t chain_id_of(const deal& d);
/// When the deal reached the state; 0 if it has not.
unix_ms reached_at(const deal& d, deal_state state);
/// 0 unless `has_failed`.
unix_ms failed_at(const deal& d);

struct party_totals {
  std::uint64_t users = 0, reachable_providers = 0, retrievals = 0, retrieval_failures = 0;
  std::uint64_t examined = 0;

  static result<party_totals> count(const records::reader& state);
};

struct deal_totals {
  struct of_provider {
    std::uint64_t all = 0, confirmed = 0, failed = 0, faults = 0; ///< a fault is a failure after publication
  };
  struct of_day {
    std::uint64_t attempted = 0, published = 0, published_bytes = 0, sealed = 0, sealed_bytes = 0, failed = 0;
  };
  std::map<address, of_provider> by_provider;
  std::map<unix_ms, of_day> by_day; ///< by the start of the day in UTC
  std::uint64_t examined = 0;

  static result<deal_totals> count(const records::reader& state);
};

/// Counts again for each request while there are few records, and otherwise once a minute. Thread-safe.
template <class Totals>
class cached_totals {
public:
  static constexpr std::uint64_t min_cached_records = 1000;
  static constexpr std::int64_t max_age_ms = 60'000;

  result<Totals> get(const records::reader& state, unix_ms now) {
    const std::lock_guard lock{mutex_};
    if (totals_.examined < min_cached_records || now < counted_ || now.value - counted_.value >= max_age_ms) {
      WEIR_TRY(totals_, Totals::count(state));
      counted_ = now;
    }
    return totals_;
  }

private:
  std::mutex mutex_;
  Totals totals_;
  unix_ms counted_;
};

struct public_totals {
  cached_totals<party_totals> parties;
  cached_totals<deal_totals> deals;
};

} // namespace weir::api::estuary
