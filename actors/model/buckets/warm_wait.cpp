#include "actors/model/buckets/warm_wait.hpp"

#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir {

result<epoch_delta> warm_wait_for(const records::reader& state, const archive_context* archive, std::uint64_t size) {
  WEIR_TRY(const auto settings, effective_archive_settings(state, archive));
  if (settings.warm_wait <= warm::bucket_delay)
    return warm::bucket_delay;
  WEIR_TRY(const auto prices, warm::recorded_prices(state));
  const bool is_small = prices && warm::exceeds_year_of_rent(*prices, warm::addition_fees(*prices, 1), size);
  return is_small ? settings.warm_wait : warm::bucket_delay;
}

result<std::vector<bucket>> waiting_warm_buckets(const records::reader& state, const owner_id& owner) {
  WEIR_TRY(const bool is_free, needs_vault(state)); // then any piece may be small
  std::vector<bucket> open, found;
  WEIR_CHECK(state.each<bucket>([&](const records::stored<bucket>& b) {
    if (b.value.ready == bucket_ready::open && b.value.every == 0
        && (owner.value.empty() || b.value.global() || b.value.owner == owner))
      open.push_back(b.value);
  }));
  for (auto& b : open) {
    bool waits = false;
    WEIR_CHECK(records::each_set_of_bucket(state, b.id, [&](const records::content_set& set) -> result<bool> {
      const auto& c = set.sample;
      waits = c.state == content_state::in_bucket && (is_free || c.providers.is_warm())
              && (owner.value.empty() || c.owner == owner);
      return !waits;
    }));
    if (waits)
      found.push_back(std::move(b));
  }
  return found;
}

} // namespace weir
