#include "actors/users/owned_records.hpp"

#include "actors/collections/entries.hpp"
#include "actors/content/pins.hpp"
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

result<transaction_builder> remove_some_owned(const records::reader& state, const owner_id& owner) {
  for (const auto remove_some : {queue::remove_jobs_of, remove_fetches_of, remove_service_pins_of,
                                 collections::remove_some_of, remove_replications_of, remove_dataset_of}) {
    WEIR_TRY(auto t, remove_some(state, owner));
    if (!t.empty())
      return t;
  }
  return transaction_builder{};
}

} // namespace

task<nothing> remove_owned_records(service& deleter, keeper_actor keeper, owner_id owner) {
  for (bool removed = true; removed;) {
    WEIR_CO_TRY(const auto pins, keeper ? pins_in(deleter.env().records(), {owner, {}, {}, 1}) : pin_list{});
    if (!pins.empty()) {
      WEIR_AWAIT_CHECK(deleter.ask(service_timeout, keeper, remove_pin{owner, pins.front().cid}));
      continue;
    }
    WEIR_AWAIT_CHECK(deleter.commit([&](const records::reader& newest) {
      auto t = remove_some_owned(newest, owner);
      removed = t && !t->empty();
      return t;
    }));
  }
  co_return nothing{};
}

} // namespace weir::accounts
