#include "actors/accounts/users/owners.hpp"

#include "actors/ipfs/service_pins.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/replicas/tables.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir::accounts {

namespace {

/// Sets `owned` if a record whose key has the prefix belongs to the name.
template <class Record>
status find_owned_record(const records::reader& state, const owner_id& name, const std::string& prefix, bool& owned) {
  if (owned)
    return {};
  auto visit = [&](const stored<Record>& record) {
    owned = record.value.owner == name;
    return !owned;
  };
  return state.each<Record>(visit, {prefix, {}});
}

template <class... Records>
status find_owned(const records::reader& state, const owner_id& name, const std::string& prefix, bool& owned) {
  for (const auto find : {find_owned_record<Records>...})
    WEIR_CHECK(find(state, name, prefix, owned));
  return {};
}

} // namespace

result<bool> owns_anything(const records::record_store& store, const owner_id& name) {
  WEIR_TRY(const auto pins, pins_in(store, {name, {}, {}, 1}));
  bool owned = !pins.empty();
  for (const bool is_public : {false, true}) {
    WEIR_TRY(const bool has_blocks, holds_blocks(store, unpinned_holder(name, is_public)));
    owned = owned || has_blocks;
  }
  const auto state = store.snapshot();
  WEIR_CHECK((find_owned<collection_name, share_link, dag_fetch, service_pin, queue::queue_job>(
      *state, name, records::encode_prefix(name), owned)));
  WEIR_CHECK(
      (find_owned<access_token, s3_key, bucket, dataset, replication, provider_profile, cluster::replicated_object>(
          *state, name, {}, owned)));
  WEIR_CHECK(records::each_set_of_owner(*state, name, [&owned](const records::content_set&) -> result<bool> {
    owned = true;
    return false;
  }));
  return owned;
}

} // namespace weir::accounts
