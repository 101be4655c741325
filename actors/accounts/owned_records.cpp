#include "actors/accounts/owned_records.hpp"

#include "actors/collections/entries.hpp"
#include "actors/content/content.hpp"
#include "actors/datasets/dataset_records.hpp"
#include "actors/ipfs/fetches.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/queue/job_records.hpp"
#include "actors/replication/replications.hpp"

namespace weir::accounts {

namespace {

result<transaction_builder> remove_replications_of(const records::reader& state, const owner_id& owner) {
  constexpr std::size_t replications_per_step = 100;
  transaction_builder t;
  WEIR_CHECK(state.each<replication>([&](const stored<replication>& r) {
    if (r.value.owner == owner && r.value.state != replication_state::removed) {
      auto removed = r.value;
      removed.state = replication_state::removed;
      datasets::update_replication(r, removed, event_kind::replication_removed, t);
    }
    return t.look().events.size() < replications_per_step;
  }));
  return t;
}

result<transaction_builder> remove_dataset_of(const records::reader& state, const owner_id& owner) {
  std::string id;
  WEIR_CHECK(state.each<dataset>([&](const stored<dataset>& set) {
    if (set.value.owner == owner && set.value.state != dataset_state::removed)
      id = set.value.id;
    return id.empty();
  }));
  dataset removed;
  return id.empty() ? transaction_builder{} : datasets::change_state(state, id, dataset_state::removed, false, removed);
}

} // namespace

result<transaction_builder> remove_some_owned(const records::reader& state, const owner_id& owner) {
  for (const auto remove_some : {queue::remove_jobs_of, remove_fetches_of, remove_service_pins_of,
                                 collections::remove_some_of, remove_replications_of, remove_dataset_of}) {
    WEIR_TRY(auto t, remove_some(state, owner));
    if (!t.empty())
      return t;
  }
  return transaction_builder{};
}

result<transaction_builder> remove_owned_content(const records::reader& state, const owner_id& owner,
                                                 const content_id& id, epoch now, unix_ms time) {
  WEIR_TRY(const auto managed, datasets::managed_content(state, id));
  if (content removed; !managed)
    return weir::remove(state, remove_content{owner, id, true}, now, time, removed);
  transaction_builder t;
  WEIR_CHECK(datasets::drop_content(state, id, now, time, t));
  return t;
}

} // namespace weir::accounts
