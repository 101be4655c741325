#include "actors/cluster/replication/pins.hpp"
#include "actors/cluster/replication/release_check.hpp"
#include "actors/cluster/replication/tracker_state.hpp"
#include "actors/support/quota.hpp"
#include "actors/support/request.hpp"
#include "messages/support/log.hpp"

namespace weir::cluster::tracking {

using records::fact;

constexpr auto holder_timeout = caf::infinite; // infinite: the time grows with the object, and holders have timeouts
constexpr std::int64_t release_retry_ms = 5000;

/// A copy from a member is retried after a second, and a search of the network after ten.
std::int64_t backoff_ms(bool searching, std::uint32_t attempts) {
  constexpr std::int64_t hour = 3'600'000;
  const auto doubled = std::int64_t{searching ? 5000 : 500} << std::min(attempts, 20U);
  return std::min(doubled, searching ? 6 * hour : hour / 6);
}

replica_holder_actor tracker_state::holder_of(const object_id& id) const {
  const auto& replication = *d.cluster->replication;
  if (kind_of(id) == object_kind::pin)
    return replication.parts->connector;
  return kind_of(id) == object_kind::piece ? replication.pieces : replication.contents;
}

void tracker_state::mark_fetching(const object_id& id, bool fetching) const {
  const records::local_mutation row{fetching_table, id.value, fetching ? std::optional{std::string{}} : std::nullopt};
  if (const auto written = d.records().local_write({&row, 1}, records::durability::lazy); !written)
    spdlog::warn("{}: cannot note its fetch: {}", id.value, to_string(written.error()));
}

void tracker_state::fetch(const object_id& id, const own_records& r) {
  auto& j = jobs.at(id);
  j.attempts = r.copy ? r.copy->value.attempts : 0;
  const auto& object = r.object->value;
  const auto reports = components_of(*d.cluster).reports();
  if (const auto own = reports->find(d.cluster->self);
      own != reports->end() && own->second.number(metrics::free_space, UINT64_MAX) <= object.size)
    return record_failure(id, fail(errc::disk_full, "The member has no room for it."));
  auto sources = holders_of(*d.cluster, *d.look(), id).value_or({});
  std::erase_if(sources, [this](const member& m) { return m.id == d.cluster->self; });
  mark_fetching(id, true);
  request_by(
      self, holder_of(id), holder_timeout, [this, object](const replica_size& size) { record_copy(object, size); },
      [this, id](const caf::error& e) { record_failure(id, from_caf(e)); },
      fetch_replica{object, std::move(sources), j.stop.get_token(), j.progress});
}

/// The copy is recorded even if it is no longer wanted, because the record is what leads to its release.
void tracker_state::record_copy(const replicated_object& fetched, const replica_size& size) {
  auto build = [this, fetched, size](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto r, read(newest, fetched.id));
    if (r.copy && is_copy_of(r.copy->value, fetched))
      return t;
    if (r.object && kind_of(fetched.id) == object_kind::pin && r.object->value.pin.blocks == 0
        && r.object->value.pin.recursive == fetched.pin.recursive) {
      auto measured = r.object->value;
      measured.size = size.bytes;
      measured.pin.blocks = std::max<std::uint64_t>(size.blocks, 1);
      WEIR_CHECK(quotas::take_bytes(newest, d.records(), measured.owner, measured.root, size.bytes, t));
      WEIR_CHECK(publish_if_verified(newest, measured, d.world.wall(), t));
      t.update(*r.object, measured);
    }
    replica held{.object = fetched.id, .member = d.cluster->self, .recursive = fetched.pin.recursive};
    held.changed = d.world.wall();
    write_replica(r.copy, held, t);
    t.say(event_kind::replica_stored, fetched.id.value, fetched.owner,
          {fact("cid", fetched.root), fact("member", held.member), fact("reason", "it was fetched and verified")});
    return t;
  };
  d.commits.commit(self, build, [this, id = fetched.id](const status& s) {
    if (s) {
      mark_fetching(id, false);
      return finish(id);
    }
    // Only the owner's quota or account refuses a copy. The bytes must not stay, and another member would not help.
    const auto why = fail(errc::forbidden, s.error().message);
    if (kind_of(id) != object_kind::pin || (s.error().code != errc::disk_full && s.error().code != errc::forbidden))
      return record_failure(id, s.error());
    request_by(
        self, holder_of(id), holder_timeout, [this, id, why](nothing) { record_failure(id, why); },
        [this, id, why](const caf::error&) { record_failure(id, why); }, release_replica{id});
  });
}

void tracker_state::record_failure(const object_id& id, const error& why) {
  if (d.stopping->load())
    return;
  auto build = [this, id, why](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto r, read(newest, id));
    const auto& j = jobs.at(id);
    if (r.copy && r.copy->value.state != replica_state::failed
        && (!r.object || r.copy->value.recursive || !r.object->value.pin.recursive))
      return t; // the copy arrived in another way
    if (j.changed && r.allocated && why.code == errc::cancelled)
      return t; // it starts again at once, with the new records
    replica failed{.object = id, .member = d.cluster->self, .state = replica_state::failed};
    failed.problem = {why.code, why.message + (why.value.empty() ? "" : " (" + why.value + ")")};
    if (why.code == errc::cancelled)
      failed.problem = {errc::timeout, "No source delivered a block, so the fetch gave way to others."};
    failed.attempts = j.attempts + 1;
    failed.changed = after_recovery();
    if (j.lane != check_lane)
      failed.retry_at = unix_ms{d.world.wall().value + backoff_ms(j.lane == search_lane, failed.attempts)};
    write_replica(r.copy, failed, t);
    if (r.allocated && j.lane != check_lane)
      t.say(event_kind::replica_failed, id.value, r.object->value.owner,
            {fact("cid", r.object->value.root), fact("member", failed.member),
             fact("code", std::string{to_string(failed.problem.code)}), fact("reason", failed.problem.message)});
    return t;
  };
  d.commits.commit(self, build, [this, id](const status& s) {
    if (!s)
      return postpone(id, s.error());
    mark_fetching(id, false);
    finish(id);
  });
}

/// Ends the job after a delay, for errors that cannot be recorded.
void tracker_state::postpone(const object_id& id, const error& why) {
  spdlog::warn("{}: will try again: {}", id.value, to_string(why));
  run_after(self, d.commits.timer, std::chrono::milliseconds{release_retry_ms}, [this, id] {
    jobs.at(id).changed = true;
    finish(id);
  });
}

// A release has three steps: the members whose copies replace this one verify them, a transaction that requires
// their records to be unchanged marks this copy as releasing, and only then the bytes are deleted.

void tracker_state::release(const object_id& id, const own_records& r) {
  if (r.copy->value.state == replica_state::releasing)
    return delete_bytes(id);
  if (!r.object)
    return commit_release(id, {});
  const auto state = d.look();
  std::vector<member_id> others;
  for (const auto& copy :
       copies_that_replace(d.cluster->self, r.object->value, read_roster(*d.cluster, *state).value_or({}),
                           replicas_of(*state, id).value_or({})))
    others.push_back(copy.value.member);
  if (others.empty())
    return finish(id); // the next copy or change of members resumes it
  verify_copies(self, *d.cluster, r.object->value, others, [this, id, others](const status& verified) {
    if (verified)
      return commit_release(id, others);
    retry_at(id, unix_ms{d.world.wall().value + release_retry_ms});
    finish(id);
  });
}

void tracker_state::commit_release(const object_id& id, const std::vector<member_id>& confirmed) {
  auto build = [this, id, confirmed](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto r, read(newest, id));
    if (!r.copy || r.copy->value.state == replica_state::releasing)
      return t;
    if (r.object) {
      WEIR_TRY(const auto members, read_roster(*d.cluster, newest));
      WEIR_TRY(const auto replicas, replicas_of(newest, id));
      const auto copies = copies_that_replace(d.cluster->self, r.object->value, members, replicas);
      auto is_confirmed = [&](const auto& copy) { return std::ranges::count(confirmed, copy.value.member) > 0; };
      if (copies.empty() || !std::ranges::all_of(copies, is_confirmed))
        return t;
      t.must_be_unchanged(*r.object);
      for (const auto& copy : copies)
        t.must_be_unchanged(copy).must_be_present<member>(copy.value.member);
    } else {
      t.must_be_absent<replicated_object>(id);
    }
    auto releasing = r.copy->value;
    releasing.state = replica_state::releasing;
    releasing.changed = d.world.wall();
    t.update(*r.copy, releasing);
    t.say(event_kind::replica_released, id.value, r.object ? r.object->value.owner : owner_id{},
          {fact("member", releasing.member),
           fact("reason", r.object ? "enough other members have a copy" : "it is no longer wanted")});
    return t;
  };
  d.commits.commit(self, build, [this, id](const status& s) {
    const auto r = s ? read(*d.look(), id) : s.error();
    if (!r)
      return postpone(id, r.error());
    r->copy && r->copy->value.state == replica_state::releasing ? delete_bytes(id) : finish(id);
  });
}

void tracker_state::delete_bytes(const object_id& id) {
  auto record = [this, id](bool in_use) {
    auto build = [this, id, in_use](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto r, read(newest, id));
      if (!r.copy)
        return t;
      auto kept = r.copy->value;
      kept.state = kept.problem.any() ? replica_state::failed : replica_state::held;
      in_use ? t.update(*r.copy, kept) : t.remove(*r.copy);
      return t;
    };
    d.commits.commit(self, build, [this, id, in_use](const status& s) {
      if (!s)
        return postpone(id, s.error());
      if (in_use)
        retry_at(id, unix_ms{d.world.wall().value + 12 * release_retry_ms});
      jobs.at(id).changed = !in_use; // it may have been allocated here again
      finish(id);
    });
  };
  auto failed = [this, id, record](const caf::error& e) {
    const auto why = from_caf(e);
    why.code == errc::precondition ? record(true) : postpone(id, why);
  };
  request_by(
      self, holder_of(id), holder_timeout, [record](nothing) { record(false); }, failed, release_replica{id});
}

void tracker_state::check(const object_id& id, const own_records& r, const commit_done& done) {
  if (!r.object || !r.copy || !is_copy_of(r.copy->value, r.object->value) || !holder_of(id))
    return done(fail(errc::not_found, "The member has no copy.", id.value));
  auto failed = [this, id, done](const caf::error& e) {
    const auto why = from_caf(e);
    if (why.code != errc::not_found && why.code != errc::corrupt)
      return done(why);
    spdlog::warn("{}: this member's copy is lost: {}", id.value, to_string(why));
    auto build = [this, id, why](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_CHECK(report_lost(*d.cluster, newest, id, why, t));
      return t;
    };
    d.commits.commit(self, build, [done, why](const status&) { done(why); });
  };
  check_replica request{r.object->value};
  if (const auto& j = jobs.at(id); j.depth != check_depth::presence)
    request.on_read =
        paced_reads(j.stop.get_token(), j.depth == check_depth::hash ? 0 : d.cluster->settings.scrub_rate);
  request_by(
      self, holder_of(id), holder_timeout, [done](nothing) { done({}); }, failed, std::move(request));
}

/// Checks one copy outside the queues. A member that is still fetching or releasing it has none to check.
void tracker_state::sync(const object_id& id, check_depth depth, const commit_done& done) {
  const auto r = ready ? read(*d.look(), id) : fail(errc::out_of_sync, "The member has not caught up yet.");
  if (!r)
    return done(r.error());
  if (const auto running = jobs.find(id); running != jobs.end()) {
    if (!r->copy || r->copy->value.state != replica_state::held || running->second.lane == release_lane)
      return done(fail(errc::not_found, "The member has no copy.", id.value));
    auto& j = running->second;
    if (j.depth == check_depth::hash)
      return j.listeners.push_back(done);
    if (j.depth == check_depth::paced_hash)
      j.stop.request_stop();
    j.afterwards.emplace_back([this, id, depth, done] { sync(id, depth, done); });
    return;
  }
  ++lanes[check_lane].running;
  jobs[id] = {.lane = check_lane, .depth = depth, .listeners = {done}};
  check(id, *r, [this, id](const status& s) {
    const auto listeners = std::move(jobs.at(id).listeners);
    finish(id);
    for (const auto& listener : listeners)
      listener(s);
  });
}

result<pin_info> tracker_state::status_of(const records::reader& state, const object_id& id) const {
  WEIR_TRY(const auto r, read(state, id));
  auto info =
      describe_copy(id, d.cluster->self, r.object ? &r.object->value : nullptr, r.copy ? &r.copy->value : nullptr);
  if (const auto running = jobs.find(id); running != jobs.end() && running->second.lane < release_lane)
    info.state = "fetching";
  return info;
}

} // namespace weir::cluster::tracking
