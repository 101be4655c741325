#include "actors/cluster/objects/data_replicas.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/support/request.hpp"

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

} // namespace

bool is_replicated(const records::reader& state, const object_id& id) {
  const auto found = state.find<replicated_object>(id);
  return !found || *found;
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

result<bool> needs_block_replicas(const cluster_context& cluster, const records::reader& state, const content& c) {
  if (!c.local || c.state == content_state::removed)
    return false;
  WEIR_TRY(const auto places, places_of(state, c.id));
  if (places.parts.empty() || places.parts.size() != places.parts[0].parts)
    return true;
  WEIR_TRY(const auto wanted, reachable_copies(cluster, state));
  for (const auto& part : places.parts) {
    WEIR_TRY(const auto p, state.get<piece>(part.piece));
    WEIR_TRY(const auto holders, holders_of(cluster, state, piece_object(part.piece)));
    if (!p.value.local || holders.size() < wanted)
      return true;
  }
  return false;
}

status replicate_content(const domain& d, const records::reader& state, const content& c, transaction_builder& t) {
  if (!d.cluster || is_replicated(state, content_object(c.id)))
    return {};
  return replicate(
      *d.cluster, state,
      {.id = content_object(c.id), .owner = c.owner, .root = c.cid, .size = c.dag_size, .reason = "stored"}, true, t);
}

void await_acknowledgement(caf::scheduled_actor* self, const domain& d, const content_id& id, const commit_done& done) {
  if (!d.cluster)
    return done({});
  const auto& settings = d.cluster->settings;
  const auto copies = static_cast<std::uint32_t>(std::min(settings.ack_replicas, settings.replication));
  auto failed = [id, done](const caf::error& e) {
    const auto why = from_caf(e);
    if (why.code == errc::not_found) // its pieces have taken over, or it was removed
      return done({});
    done(fail(why.code == errc::disk_full ? why.code : errc::timeout,
              "The content is stored, but too few members have a copy yet. Copying goes on; see `weir cluster status`. "
                  + why.message,
              id.value));
  };
  request_by(
      self, d.cluster->replication->waiter, acknowledgement_timeout + std::chrono::minutes{1},
      [done](nothing) { done({}); }, failed, await_copies{content_object(id), copies, acknowledgement_timeout});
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
