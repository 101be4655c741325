#include "actors/model/replicas/batches.hpp"

#include "actors/model/replicas/allocation.hpp"
#include "actors/support/subscription.hpp"
#include "messages/types/units.hpp"

#include <map>
#include <set>

namespace weir::cluster {

namespace batching {

constexpr const char* id_prefix = "content/batch/";
/// Names the count in the object's metadata, and the list of ids in its events.
constexpr const char* contents_name = "contents";

void set_count(replicated_object& object, std::uint64_t count) {
  object.pin.metadata = {{contents_name, std::to_string(count)}};
}

result<bool> is_in(const records::reader& state, const object_id& batch, const content_id& id) {
  WEIR_TRY(const auto row, state.find<batched_content>(id));
  return row && row->value.object == batch;
}

/// A batch is shown with the CID of its first content, which must not be one that was removed.
result<cid> first_root(const records::reader& state, const replica_batch& batch, const std::set<content_id>& leaving) {
  for (const auto& id : batch.contents) {
    WEIR_TRY(const bool stays, leaving.contains(id) ? false : is_in(state, batch.object, id));
    if (!stays)
      continue;
    WEIR_TRY(const auto c, state.find<content>(id));
    if (c)
      return c->value.cid;
  }
  return cid{};
}

} // namespace batching

bool is_batch(const object_id& id) {
  return id.value.starts_with(batching::id_prefix);
}

std::uint64_t count_of(const replicated_object& object) {
  return is_batch(object.id) ? parse_number(value_of(object.pin.metadata, batching::contents_name)).value_or(1) : 1;
}

result<std::vector<content_id>> contents_of(const records::reader& state, const object_id& id) {
  if (!is_batch(id))
    return std::vector{content_id{name_of(id)}};
  std::vector<content_id> found;
  WEIR_TRY(auto batch, state.find<replica_batch>(id));
  if (!batch)
    return found;
  WEIR_TRY(const auto object, state.get<replicated_object>(id));
  if (count_of(object.value) == batch->value.contents.size())
    return std::move(batch->value.contents);
  for (auto& candidate : batch->value.contents) {
    WEIR_TRY(const bool is_member, batching::is_in(state, id, candidate));
    if (is_member)
      found.push_back(std::move(candidate));
  }
  return found;
}

std::vector<std::vector<const content*>> plan_batches(std::span<const content* const> contents) {
  struct open_batch {
    std::vector<const content*> contents;
    std::uint64_t bytes = 0;
  };
  std::vector<std::vector<const content*>> planned;
  std::map<owner_id, open_batch> open;
  for (const auto* c : contents) {
    if (c->dag_size > max_batched_size) {
      planned.push_back({c});
      continue;
    }
    auto& batch = open[c->owner];
    if (batch.contents.size() == max_batch_contents || batch.bytes + c->dag_size > max_batch_bytes)
      planned.push_back(std::exchange(batch, {}).contents);
    batch.contents.push_back(c);
    batch.bytes += c->dag_size;
  }
  for (auto& [owner, batch] : open)
    planned.push_back(std::move(batch.contents));
  return planned;
}

status create_batch(const cluster_context& cluster, const records::reader& state, const std::string& name,
                    std::span<const content* const> contents, transaction_builder& t) {
  replica_batch batch{object_id{batching::id_prefix + name}, {}};
  replicated_object object{
      .id = batch.object, .owner = contents[0]->owner, .root = contents[0]->cid, .reason = "stored"};
  for (const auto* c : contents) {
    batch.contents.push_back(c->id);
    object.size += c->dag_size;
    t.create(batched_content{c->id, batch.object}).must_be_absent<replicated_object>(content_object(c->id));
  }
  std::ranges::sort(batch.contents);
  t.create(batch);
  batching::set_count(object, contents.size());
  return replicate(cluster, state, std::move(object), true, t);
}

status remove_from_batch(const records::reader& state, const object_id& id, const std::set<content_id>& leaving,
                         const std::string& reason, transaction_builder& t) {
  using records::fact;
  WEIR_TRY(const auto before, state.get<replicated_object>(id));
  WEIR_TRY(const auto batch, state.get<replica_batch>(id));
  std::string listed;
  for (const auto& name : leaving) {
    t.erase(batched_content{name, id});
    listed.append(listed.empty() ? "" : ",").append(name.value);
  }
  auto after = before.value;
  if (leaving.size() == count_of(after)) {
    t.remove(before).remove(batch);
    t.say(event_kind::allocation_removed, id.value, after.owner,
          {fact("cid", after.root), fact("reason", reason), fact(batching::contents_name, listed)});
    return {};
  }
  for (const auto& name : leaving) {
    WEIR_TRY(const auto c, state.find<content>(name));
    after.size -= c ? std::min(c->value.dag_size, after.size) : 0;
  }
  WEIR_TRY(after.root, batching::first_root(state, batch.value, leaving));
  batching::set_count(after, count_of(after) - leaving.size());
  after.reason = "contents left the batch: " + reason;
  auto changed = allocation_event(after);
  changed.fields.push_back(fact(batching::contents_name, listed));
  t.update(before, after).say(std::move(changed));
  return {};
}

std::vector<content_id> contents_that_left(const event& e) {
  std::vector<content_id> ids;
  for (std::string_view rest = fact_of(e, batching::contents_name); !rest.empty();) {
    const auto id = rest.substr(0, rest.find(','));
    ids.emplace_back(std::string{id});
    rest.remove_prefix(std::min(id.size() + 1, rest.size()));
  }
  return ids;
}

replicated_object as_own_object(replicated_object batch, const content& c) {
  batch.id = content_object(c.id);
  batch.root = c.cid;
  batch.size = c.dag_size;
  batch.pin = {};
  return batch;
}

status detach_from_batch(const cluster_context& cluster, const records::reader& state, const object_id& id,
                         std::span<const content_id> contents, const status& own_copy, transaction_builder& t) {
  constexpr const char* reason = "a member's copy differs from the rest of the batch";
  WEIR_TRY(const auto batch, state.find<replicated_object>(id));
  WEIR_TRY(const auto copies, replicas_of(state, id));
  std::set<content_id> leaving;
  for (const auto& name : contents) {
    WEIR_TRY(const bool is_member, batching::is_in(state, id, name));
    WEIR_TRY(const auto c, state.find<content>(name));
    if (!batch || !is_member || !c)
      continue;
    leaving.insert(name);
    t.must_be_unchanged(*c);
    auto object = as_own_object(batch->value, c->value);
    object.reason = reason;
    write_object(std::nullopt, object, t);
    for (const auto& copy : copies) {
      auto own = copy.value;
      own.object = object.id;
      if (!own_copy && own.member == cluster.self && own.state == replica_state::held)
        own = announce_loss(cluster, object, own_copy.error(), t);
      t.put(own);
    }
  }
  if (leaving.empty())
    return {};
  for (const auto& copy : copies)
    t.must_be_unchanged(copy);
  return remove_from_batch(state, id, leaving, reason, t);
}

} // namespace weir::cluster
