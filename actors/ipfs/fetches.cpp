#include "actors/ipfs/fetches.hpp"

#include "actors/ipfs/swarm/swarm_host.hpp"
#include "actors/model/ffs/instances.hpp"
#include "storage/records/groups/usage.hpp"

namespace weir {

namespace {

status check_fetch_bucket(const records::reader& state, const dag_fetch& fetch) {
  bool found = fetch.bucket_name.empty();
  if (!found)
    WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& b) {
      found = b.value.name == fetch.bucket_name && b.value.owner == fetch.owner && b.value.ready == bucket_ready::open;
      return !found;
    }));
  if (!found)
    return fail(errc::not_found, "There is no open bucket with this name. Create one with `weir bucket create`.",
                fetch.bucket_name);
  return {};
}

} // namespace

result<dag_fetch> new_fetch(const caller& who, const outside_world& world, const ipfs::swarm_host& swarm,
                            const cid& root, const std::vector<std::string>& origins, bool skip_unusable) {
  dag_fetch fetch;
  fetch.id = world.uuid();
  fetch.owner = who.owner;
  fetch.cid = root;
  fetch.by_operator = who.admin;
  fetch.created = world.wall();
  for (const auto& text : origins) {
    const auto usable = fetch.origins.size() < max_origins
                            ? swarm.check_origin(text, who.admin)
                            : fail(errc::too_large, "A fetch has too many origins.", {}, std::to_string(max_origins));
    if (usable)
      fetch.origins.push_back(text);
    else if (!skip_unusable)
      return usable.error();
  }
  return fetch;
}

status add_fetch(const records::reader& state, const dag_fetch& fetch, transaction_builder& t) {
  WEIR_TRY(const auto existing, state.find<dag_fetch>({fetch.owner, fetch.id}));
  if (existing)
    return {};
  // A pin lets its owner read below its root, and a single fetched block may link to another owner's data.
  if (!fetch.recursive && (!fetch.by_operator || fetch.as_content))
    return fail(errc::forbidden, "Only the operator can fetch a direct pin, and a content is always a whole DAG.");
  WEIR_TRY(const auto used, records::read_usage(state, fetch.owner));
  if (used.fetches >= max_fetches_per_owner)
    return fail(errc::overloaded, "You have too many fetches in the pin queue. Wait until some have finished.", {},
                std::to_string(max_fetches_per_owner));
  WEIR_CHECK(check_fetch_bucket(state, fetch));
  if (const auto instance = ffs::instance_of(fetch.owner); !instance.value.empty())
    WEIR_CHECK(ffs::must_live(state, instance, t));
  t.create(fetch);
  t.say(event_kind::fetch_queued, fetch.id, fetch.owner, {records::fact("cid", fetch.cid)});
  return {};
}

void remove_fetch(const stored<dag_fetch>& fetch, transaction_builder& t) {
  t.remove(fetch);
  t.say(event_kind::fetch_removed, fetch.value.id, fetch.value.owner, {records::fact("cid", fetch.value.cid)});
}

result<transaction_builder> remove_fetches_of(const records::reader& state, const owner_id& owner) {
  transaction_builder t;
  WEIR_CHECK(state.each<dag_fetch>([&](const stored<dag_fetch>& fetch) { remove_fetch(fetch, t); },
                                   {records::encode_prefix(owner), {}}));
  return t;
}

} // namespace weir
