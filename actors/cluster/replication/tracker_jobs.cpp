#include "actors/cluster/replication/tracker_state.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/quota.hpp"
#include "actors/store/member_copies/release_check.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::cluster::tracking {

using records::fact;

constexpr auto holder_timeout = own_timeout; // the time grows with the object, and holders have timeouts
constexpr std::chrono::seconds unverified_release_retry{5}, in_use_release_retry{60};
constexpr retry_policy copy_retries{std::chrono::seconds{1}, std::chrono::minutes{10}};
constexpr retry_policy search_retries{std::chrono::seconds{10}, std::chrono::hours{6}};

task<nothing> tracker_state::commit(build_transaction build, commit_options options) const {
  const task_promise<nothing> done;
  d.commits.commit(
      self, std::move(build), [done](const status& s) { done(to_result(s)); }, std::move(options));
  return done.get_task();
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

/// The copy is recorded even if it is no longer wanted, because the record is what leads to its release.
result<transaction_builder> record_copy(const tracker_state& tracker, const records::reader& newest,
                                        const replicated_object& fetched, const replica_size& size) {
  const auto& d = tracker.d;
  transaction_builder t;
  WEIR_TRY(const auto r, tracker.read(newest, fetched.id));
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
}

task<nothing> tracker_state::fetch(replicated_object object, std::uint32_t attempts) {
  auto& j = jobs.at(object.id);
  j.attempts = attempts;
  if (j.lane <= pin_lane)
    watch_progress(object.id, j);
  WEIR_AWAIT_RESULT(const auto fetched, fetch_and_record(object));
  if (fetched)
    mark_fetching(object.id, false);
  else
    WEIR_AWAIT_CHECK(record_failure(object.id, fetched.error()));
  co_return nothing{};
}

task<nothing> tracker_state::fetch_and_record(const replicated_object& object) {
  const auto& id = object.id;
  const auto reports = components_of(*d.cluster).reports();
  if (const auto own = reports->find(d.cluster->self);
      own != reports->end() && own->second.number(metrics::free_space, UINT64_MAX) <= object.size)
    co_return fail(errc::disk_full, "The member has no room for it.");
  const auto& j = jobs.at(id);
  WEIR_CO_TRY(auto holders, holders_of(*d.cluster, *d.look(), id));
  fetch_replica request{object, std::move(holders), j.stop.get_token(), j.progress};
  std::erase_if(request.sources, [this](const member& m) { return m.id == d.cluster->self; });
  mark_fetching(id, true);
  const auto undelivered = request.failed;
  WEIR_AWAIT_RESULT(const auto size, ask_actor(self, holder_timeout, holder_of(id), std::move(request)));
  if (!undelivered->empty()) {
    WEIR_AWAIT_CHECK(detach(id, *undelivered, status{}));
    jobs.at(id).changed = true; // the rest of the batch starts again at once
    co_return fail(errc::cancelled);
  }
  if (!size)
    co_return size.error();
  crash_point("cluster.replica_fetched");
  auto build = [&](const records::reader& newest) { return record_copy(*this, newest, object, *size); };
  WEIR_AWAIT_RESULT(auto recorded, commit(build));
  if (recorded || kind_of(id) != object_kind::pin
      || (recorded.error().code != errc::disk_full && recorded.error().code != errc::forbidden))
    co_return recorded;
  // Only the owner's quota or account refuses a copy. The bytes must not stay, and another member would not help.
  WEIR_AWAIT_RESULT(std::ignore, ask_actor(self, holder_timeout, holder_of(id), release_replica{id}));
  co_return fail(errc::forbidden, recorded.error().message);
}

task<nothing> tracker_state::detach(const object_id& batch, const std::vector<content_id>& contents,
                                    const status& own_copy) const {
  return commit([this, batch, contents, own_copy](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(detach_from_batch(*d.cluster, newest, batch, contents, own_copy, t));
    return t;
  });
}

task<nothing> tracker_state::record_failure(object_id id, error why) {
  if (d.stopping->load())
    co_return fail(errc::shutting_down);
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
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
    const auto& policy = j.lane == search_lane ? search_retries : copy_retries;
    if (j.lane != check_lane)
      failed.retry_at = unix_ms{d.world.wall().value + policy.delay_after(failed.attempts).count()};
    write_replica(r.copy, failed, t);
    if (r.allocated && j.lane != check_lane)
      t.say(event_kind::replica_failed, id.value, r.object->value.owner,
            {fact("cid", r.object->value.root), fact("member", failed.member),
             fact("code", std::string{to_string(failed.problem.code)}), fact("reason", failed.problem.message)});
    return t;
  };
  WEIR_AWAIT_CHECK(commit(build));
  mark_fetching(id, false);
  co_return nothing{};
}

// A release has three steps: the members whose copies replace this one verify them, a transaction that requires
// their records to be unchanged marks this copy as releasing, and only then the bytes are deleted.

result<transaction_builder> mark_releasing(const tracker_state& tracker, const records::reader& newest,
                                           const object_id& id, const std::vector<member_id>& confirmed) {
  const auto& d = tracker.d;
  transaction_builder t;
  WEIR_TRY(const auto r, tracker.read(newest, id));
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
}

result<std::vector<member_id>> replacing_members(const domain& d, const replicated_object& object) {
  const auto state = d.look();
  std::vector<member_id> others;
  WEIR_TRY(const auto members, read_roster(*d.cluster, *state));
  WEIR_TRY(const auto replicas, replicas_of(*state, object.id));
  for (const auto& copy : copies_that_replace(d.cluster->self, object, members, replicas))
    others.push_back(copy.value.member);
  return others;
}

task<nothing> tracker_state::release(object_id id, own_records r) {
  std::vector<member_id> others;
  if (r.object && r.copy->value.state != replica_state::releasing) {
    WEIR_CO_TRY(others, replacing_members(d, r.object->value));
    if (others.empty())
      co_return nothing{}; // the next copy or change of members resumes it
    WEIR_AWAIT_RESULT(const auto verified, verify_copies(self, *d.cluster, r.object->value, others));
    if (!verified) {
      retry_after(id, unverified_release_retry);
      co_return nothing{};
    }
  }
  WEIR_AWAIT_CHECK(commit([&](const records::reader& newest) { return mark_releasing(*this, newest, id, others); }));
  WEIR_CO_TRY(r, read(*d.look(), id));
  WEIR_CO_TRY(const auto decision, release_gate(d, *d.look()).member_replica(id.value));
  if (r.copy && r.copy->value.state == replica_state::releasing && decision.permit)
    WEIR_AWAIT_CHECK(delete_bytes(*decision.permit, id));
  co_return nothing{};
}

task<nothing> tracker_state::delete_bytes(release_permit /* permit */, const object_id& id) {
  crash_point("cluster.replica_releasing");
  WEIR_AWAIT_RESULT(const auto deleted, ask_actor(self, holder_timeout, holder_of(id), release_replica{id}));
  const bool in_use = !deleted;
  if (in_use && deleted.error().code != errc::precondition)
    co_return deleted.error();
  crash_point("cluster.replica_deleted");
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto r, read(newest, id));
    if (!r.copy)
      return t;
    auto kept = r.copy->value;
    kept.state = kept.problem.any() ? replica_state::failed : replica_state::held;
    in_use ? t.update(*r.copy, kept) : t.remove(*r.copy);
    return t;
  };
  WEIR_AWAIT_CHECK(commit(build));
  if (in_use)
    retry_after(id, in_use_release_retry);
  jobs.at(id).changed = !in_use; // it may have been allocated here again
  co_return nothing{};
}

task<nothing> tracker_state::check(object_id id, own_records r) {
  if (!r.object || !r.copy || !is_copy_of(r.copy->value, r.object->value) || !holder_of(id))
    co_return fail(errc::not_found, "The member has no copy.", id.value);
  check_replica request{r.object->value};
  if (const auto& j = jobs.at(id); j.depth != check_depth::presence)
    request.on_read =
        paced_reads(j.stop.get_token(), j.depth == check_depth::hash ? 0 : d.cluster->settings.scrub_rate);
  const auto lost = request.failed;
  WEIR_AWAIT_RESULT(auto checked, ask_actor(self, holder_timeout, holder_of(id), std::move(request)));
  if (checked || (checked.error().code != errc::not_found && checked.error().code != errc::corrupt))
    co_return checked;
  if (!lost->empty()) {
    spdlog::warn("{}: this member has lost {} of its contents: {}", id.value, lost->size(), to_string(checked.error()));
    WEIR_AWAIT_RESULT(const auto recorded, detach(id, *lost, to_status(checked)));
    d.commits.report("cannot record a lost copy", to_status(recorded)); // the next check finds the loss again
    co_return fail(errc::corrupt, checked.error().message, checked.error().value);
  }
  spdlog::warn("{}: this member's copy is lost: {}", id.value, to_string(checked.error()));
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(report_lost(*d.cluster, newest, id, checked.error(), t));
    return t;
  };
  WEIR_AWAIT_RESULT(const auto recorded, commit(build));
  d.commits.report("cannot record a lost copy", to_status(recorded)); // the next check finds the loss again
  co_return checked;
}

/// Checks one copy outside the queues. A member that is still fetching or releasing it has none to check.
task<nothing> tracker_state::sync(object_id id, check_depth depth) {
  if (!ready)
    co_return fail(errc::out_of_sync, "The member has not caught up yet.");
  for (;;) {
    WEIR_CO_TRY(auto r, read(*d.look(), id));
    const bool starts = !jobs.contains(id);
    auto& j = starts ? add_job(check_lane, id) : jobs.at(id);
    if (!starts && (!r.copy || r.copy->value.state != replica_state::held || j.lane == release_lane))
      co_return fail(errc::not_found, "The member has no copy.", id.value);
    const bool is_enough = starts || j.depth == check_depth::hash;
    auto ended = j.listeners.emplace_back().get_task();
    if (starts) {
      j.depth = depth;
      finish_after(id, check(id, std::move(r)));
    } else if (j.depth == check_depth::paced_hash) {
      j.stop.request_stop();
    }
    WEIR_AWAIT_RESULT(auto outcome, std::move(ended));
    if (is_enough)
      co_return outcome;
  }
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
