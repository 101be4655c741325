#include "actors/collections/default_versions.hpp"

#include "actors/model/collections/tables.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/records/version_tables.hpp"

#include <set>

namespace weir::collections {

namespace {

constexpr std::size_t collections_per_step = 1000;

result<bool> may_be_s3_bucket(const records::reader& state, const collection& c, const std::set<owner_id>& s3_users) {
  if (!s3_users.contains(c.owner))
    return false;
  bool has_run = false;
  WEIR_CHECK(state.each<sync_run>(
      [&has_run](const stored<sync_run>& /* run */) {
        has_run = true;
        return false;
      },
      {records::encode_prefix(c.id), {}}));
  return !has_run;
}

} // namespace

result<transaction_builder> store_default_versions(const records::reader& state, const version_options& given) {
  transaction_builder t;
  WEIR_TRY(const auto of_node, state.find<collection_policy>(collection_policy::node_default));
  if (of_node || given.on || !given.keep.keeps_all())
    return t;
  std::set<owner_id> s3_users;
  WEIR_CHECK(state.each<s3_key>([&s3_users](const stored<s3_key>& key) { s3_users.insert(key.value.owner); }));
  WEIR_TRY(const auto all, state.list<collection>());
  t.say(event_kind::archive_changed, "versions");
  std::size_t changed = 0;
  for (const auto& record : all) {
    WEIR_TRY(auto policy, policy_of(state, record.value.id));
    WEIR_TRY(const bool is_bucket, may_be_s3_bucket(state, record.value, s3_users));
    if (policy.versioning != versioning_state::off || is_bucket)
      continue;
    policy.versioning = versioning_state::on;
    policy.keep = default_retention;
    t.put(policy).update(record, record.value); // so that concurrent changes of entries see the new policy
    if (++changed == collections_per_step)
      return t;
  }
  t.create(collection_policy{collection_policy::node_default, versioning_state::on, default_retention});
  return t;
}

} // namespace weir::collections
