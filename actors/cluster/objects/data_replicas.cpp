#include "actors/cluster/objects/data_replicas.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/cluster/objects/batches.hpp"
#include "actors/support/request.hpp"
#include "storage/records/content_groups.hpp"

#include <map>
#include <numeric>

namespace weir::cluster {

namespace {

constexpr std::chrono::minutes acknowledgement_timeout{14}; // less than an API request waits for the upload

/// --replication, or as many members as can take a copy.
result<std::size_t> reachable_copies(const cluster_context& cluster, const records::reader& state) {
  WEIR_TRY(const auto members, state.list<member>());
  std::size_t usable = 0;
  for (const auto& m : members) {
    WEIR_TRY(const auto health, state.find<member_health>(m.value.id));
    usable += m.value.draining || (health && health->value.failed) ? 0 : 1;
  }
  return std::clamp<std::size_t>(usable, 1, cluster.settings.replication);
}

/// Waits for the copies of some contents. Each pending request keeps it alive.
struct acknowledgement_wait : std::enable_shared_from_this<acknowledgement_wait> {
  /// Waits for the objects of the contents at these positions, except for `reached`. A content may get an object of its
  /// own while its batch is awaited, and the copies that the batch gains afterwards do not have it.
  void await(const std::vector<std::size_t>& positions, const object_id& reached) {
    const auto state = store->snapshot();
    std::map<object_id, std::vector<std::size_t>> objects;
    for (const auto i : positions) {
      const auto object = find_object_of_content(*state, ids[i]);
      if (!object)
        outcomes[i] = object.error();
      else if (*object != reached)
        objects[*object].push_back(i);
    }
    pending += objects.size();
    for (const auto& [object, members] : objects) {
      const auto answered = std::bind_front(&acknowledgement_wait::on_answer, shared_from_this(), object, members);
      request_by(
          self, waiter, acknowledgement_timeout + std::chrono::minutes{1}, [answered](nothing) { answered(status{}); },
          [answered](const caf::error& e) { answered(status{from_caf(e)}); },
          await_copies{object, copies, acknowledgement_timeout});
    }
    if (pending == 0)
      done(outcomes);
  }

  void on_answer(const object_id& object, const std::vector<std::size_t>& positions, const status& answer) {
    --pending;
    if (answer || answer.error().code == errc::not_found) // its pieces have taken over, or it was removed
      return await(positions, object);
    const auto& why = answer.error();
    const auto message =
        "The content is stored, but too few members have a copy yet. Copying goes on; see `weir cluster status`. "
        + why.message;
    for (const auto i : positions)
      outcomes[i] = fail(why.code == errc::disk_full ? why.code : errc::timeout, message, ids[i].value);
    await({}, object);
  }

  caf::scheduled_actor* self = nullptr;
  std::shared_ptr<records::record_store> store;
  copy_waiter_actor waiter;
  std::uint32_t copies = 0;
  std::vector<content_id> ids;
  std::vector<status> outcomes;
  std::function<void(const std::vector<status>&)> done;
  std::size_t pending = 0;
};

} // namespace

result<object_id> find_object_of_content(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto batched, state.find<batched_content>(id));
  return batched ? batched->value.object : content_object(id);
}

object_id object_of_content(const records::reader& state, const content_id& id) {
  return find_object_of_content(state, id).value_or({});
}

bool is_replicated(const records::reader& state, const object_id& id) {
  const auto found = state.find<replicated_object>(id);
  return !found || *found || id.value.empty();
}

result<bool> is_holder(const cluster_context& cluster, const records::reader& state, const object_id& id) {
  WEIR_TRY(const auto own, state.find<replica>({id, cluster.self}));
  return own && own->value.state == replica_state::held;
}

bool has_no_holder(const records::reader& state, const object_id& id) {
  const auto replicas = replicas_of(state, id);
  const auto is_copy = [&state](const auto& r) {
    return r.value.state == replica_state::held && state.get<member>(r.value.member);
  };
  return state.get<replicated_object>(id) && replicas && std::ranges::none_of(*replicas, is_copy);
}

void when_caught_up(caf::scheduled_actor* self, const domain& d, const std::function<void()>& then) {
  if (!d.cluster || d.cluster->caught_up)
    return then();
  auto retry = [self, d, then](const caf::error&) {
    run_after(self, d.commits.timer, std::chrono::seconds{1}, [self, d, then] { when_caught_up(self, d, then); });
  };
  request_by(
      self, d.cluster->consensus, std::chrono::minutes{60}, [then](nothing) { then(); }, retry, wait_until_ready{});
}

result<bool> has_enough_copies(const cluster_context& cluster, const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto wanted, reachable_copies(cluster, state));
  WEIR_TRY(const auto p, state.get<piece>(piece_id));
  WEIR_TRY(const auto holders, holders_of(cluster, state, piece_object(piece_id)));
  return p.value.local && holders.size() >= wanted;
}

result<std::vector<cid>> complete_pieces_of(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto places, places_of(state, id));
  std::vector<cid> pieces;
  if (!places.parts.empty() && places.parts.size() == places.parts[0].parts)
    std::ranges::transform(places.parts, std::back_inserter(pieces), &placement::piece);
  return pieces;
}

result<bool> block_needs::operator()(const content& c) {
  if (!c.local || c.state == content_state::removed)
    return false;
  WEIR_TRY(const auto pieces, complete_pieces_of(state_, c.id));
  WEIR_TRY(const auto lacking, first_without_copies(pieces));
  return lacking || pieces.empty();
}

result<std::optional<cid>> block_needs::first_without_copies(const std::vector<cid>& pieces) {
  for (const auto& id : pieces) {
    if (!pieces_.contains(id)) {
      WEIR_TRY(pieces_[id], has_enough_copies(cluster_, state_, id));
    }
    if (!pieces_[id])
      return std::optional{id};
  }
  return std::optional<cid>{};
}

status replicate_content(const domain& d, const records::reader& state, const content& c, transaction_builder& t) {
  return replicate_contents(d, state, {&c, 1}, t);
}

status replicate_contents(const domain& d, const records::reader& state, std::span<const content> contents,
                          transaction_builder& t) {
  if (!d.cluster)
    return {};
  WEIR_TRY(const bool has_batches, records::groups_available(state));
  const auto replicate_alone = [&](const content& c) {
    if (has_batches)
      t.must_be_absent<batched_content>(c.id);
    return replicate(
        *d.cluster, state,
        {.id = content_object(c.id), .owner = c.owner, .root = c.cid, .size = c.dag_size, .reason = "stored"}, true, t);
  };
  std::vector<const content*> batchable;
  for (const auto& c : contents) {
    WEIR_TRY(const auto object, find_object_of_content(state, c.id));
    if (is_replicated(state, object))
      continue;
    WEIR_TRY(const auto earlier_copy, state.find<replica>({object, d.cluster->self})); // it may be releasing
    if (has_batches && !earlier_copy)
      batchable.push_back(&c);
    else
      WEIR_CHECK(replicate_alone(c));
  }
  for (const auto& batch : plan_batches(batchable))
    WEIR_CHECK(batch.size() == 1 ? replicate_alone(*batch[0])
                                 : create_batch(*d.cluster, state, d.world.uuid(), batch, t));
  return {};
}

void await_acknowledgement(caf::scheduled_actor* self, const domain& d, const content_id& id, const commit_done& done) {
  await_acknowledgements(self, d, {id}, [done](const std::vector<status>& outcomes) { done(outcomes.front()); });
}

void await_acknowledgements(caf::scheduled_actor* self, const domain& d, std::vector<content_id> ids,
                            std::function<void(const std::vector<status>&)> done) {
  if (!d.cluster)
    return done(std::vector<status>(ids.size()));
  std::vector<std::size_t> all(ids.size());
  std::iota(all.begin(), all.end(), 0);
  const auto& settings = d.cluster->settings;
  const auto wait = std::make_shared<acknowledgement_wait>();
  wait->self = self;
  wait->store = d.commits.records;
  wait->waiter = d.cluster->replication->waiter;
  wait->copies = static_cast<std::uint32_t>(std::min(settings.ack_replicas, settings.replication));
  wait->outcomes.resize(ids.size());
  wait->ids = std::move(ids);
  wait->done = std::move(done);
  wait->await(all, {});
}

bool may_commit_later(const domain& d, const error& why) {
  return d.cluster && (why.code == errc::outcome_unknown || why.code == errc::shutting_down);
}

result<bool> is_spare_piece(const cluster_context& cluster, const records::reader& state, const cid& piece_id) {
  const auto id = piece_object(piece_id);
  WEIR_TRY(const auto object, state.find<replicated_object>(id));
  WEIR_TRY(const bool counts, is_holder(cluster, state, id));
  if (!object || counts || object->value.allocations.empty())
    return false;
  WEIR_TRY(const auto holders, holders_of(cluster, state, id));
  return std::ranges::all_of(object->value.allocations, [&](const member_id& allocated) {
    return std::ranges::find(holders, allocated, &member::id) != holders.end();
  });
}

} // namespace weir::cluster
