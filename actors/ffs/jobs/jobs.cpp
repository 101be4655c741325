#include "actors/ffs/jobs/jobs.hpp"

#include "actors/ffs/jobs/enqueue.hpp"
#include "actors/ffs/jobs/job_marks.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "actors/store/holdings/quota.hpp"

#include <algorithm>

namespace weir::ffs {

using records::fact;

namespace {

/// That waits for the same CID.
result<std::optional<stored<job>>> older_job(const records::reader& state, const cid_entry& e) {
  if (e.queued.value.empty())
    return std::optional<stored<job>>{};
  WEIR_TRY(auto found, state.get<job>({e.instance, e.queued}));
  return is_final(found.value.state) ? std::nullopt : std::optional{std::move(found)};
}

/// The older job gives way.
void supersede(const stored<job>& before, const job_id& by, job_moment at, transaction_builder& t) {
  auto after = before.value;
  marks::end(after, job_state::cancelled,
             {errc::cancelled, "The job was superseded by a newer job for the same CID.", by.value, {}}, at.time);
  t.update(before, after);
  marks::say(t, event_kind::job_cancelled, after);
  marks::log(t, after, at.time, "Job " + after.id.value + " was cancelled: a newer job superseded it.");
}

job new_job(const enqueue& wish, const job_id& id, const std::string& scheduler, job_moment at) {
  job j;
  j.instance = wish.instance;
  j.id = id;
  j.cid = wish.cid;
  j.scheduler = scheduler;
  j.why = wish.why;
  j.replaces = wish.replaces;
  j.created = at.time;
  j.created_at = at.now;
  return j;
}

/// Of what is not here yet, so that nothing begins over a quota that is used up.
constexpr std::uint64_t least_size = 1;

bool by_itself(job_cause why) {
  return why == job_cause::renew || why == job_cause::repair || why == job_cause::move;
}

} // namespace

result<std::vector<stored<content>>> contents_of(const records::reader& state, const instance_id& of, const cid& id) {
  std::vector<stored<content>> found;
  WEIR_TRY(auto keys, state.keys<records::cid_contents>(id));
  for (auto& key : keys) {
    WEIR_TRY(auto c, state.find<content>(std::get<1>(key)));
    if (c && c->value.owner == owner_of(of) && c->value.state != content_state::removed)
      found.push_back(*std::move(c));
  }
  return found;
}

result<transaction_builder> enqueue_job(const records::reader& state, const records::record_store& local,
                                        const enqueue& wish, const job_place& to, job_moment at, enqueued& out) {
  transaction_builder t;
  WEIR_CHECK(add_enqueued(state, local, wish, to, at, t, out));
  return t;
}

status add_enqueued(const records::reader& state, const records::record_store& local, const enqueue& wish,
                    const job_place& to, job_moment at, transaction_builder& t, enqueued& out) {
  out = {};
  const auto& id = to.id;
  std::optional<stored<instance>> read;
  if (to.of == nullptr) {
    WEIR_TRY(read, state.find<instance>(wish.instance));
  }
  const auto* of = to.of != nullptr ? to.of : read ? &read->value : nullptr;
  if (of == nullptr || of->deleting)
    return fail(errc::not_found, "There is no such instance.", wish.instance.value);
  if (of->scheduler != to.scheduler)
    return fail(errc::precondition, "The instance has just been moved to another scheduler. Retry the request.",
                of->scheduler);
  out.made = wish.no_exec ? job_id{} : id;
  if (!to.is_new) {
    WEIR_TRY(auto known, state.find<job>({wish.instance, id}));
    if (known)
      return {};
  }
  if (auto most = of->limits.jobs; most != 0 && !wish.no_exec && !by_itself(wish.why) && to.waiting >= most)
    return fail(errc::overloaded, "The instance has reached its job quota. Wait for a job to finish.",
                std::to_string(to.waiting), std::to_string(most));
  WEIR_TRY(auto before, state.find<cid_entry>({wish.instance, wish.cid}));
  auto e = before ? before->value : cid_entry{};
  if (by_itself(wish.why) && (!before || !e.queued.value.empty() || !e.running.value.empty())) {
    out.made = {};
    return {};
  }
  if (!by_itself(wish.why))
    WEIR_CHECK(check_override(before && !is_disowned(e) ? std::optional{e.config} : std::nullopt, wish.config,
                              wish.override_config));
  WEIR_TRY(auto older, older_job(state, e));
  bool keeps = wish.config.hot.enabled || wish.config.cold.enabled;
  if (of->limits.bytes != 0 && keeps && !by_itself(wish.why))
    WEIR_CHECK(quotas::take_bytes(state, local, wish.instance, wish.cid, least_size, t));
  e.instance = wish.instance;
  e.cid = wish.cid;
  e.scheduler = of->scheduler;
  if (!by_itself(wish.why)) // else it is the newest, whatever the scheduler read
    e.config = wish.config;
  if (t.empty()) // else the one before has said so
    t.must_be_present<instance>(wish.instance);
  if (!by_itself(wish.why)) {
    e.pushed = at.time;
    auto name = wish.cid.text();
    t.say(event_kind::config_pushed, name, owner_of(wish.instance), {fact("cid", name)});
  }
  if (!wish.no_exec) {
    if (older)
      supersede(*older, id, at, t);
    auto j = new_job(wish, id, e.scheduler, at);
    j.config = e.config;
    out.older = std::exchange(e.queued, id);
    e.latest = id;
    e.renew_at = e.repair_at = no_epoch; // the end of the job says when
    to.is_new ? t.add(j) : t.create(j);
    marks::say(t, event_kind::job_queued, j);
    marks::log(t, j, at.time, "Job " + id.value + " was queued (" + std::string{to_string(wish.why)} + ").");
  }
  before ? t.update(*before, e) : t.create(e);
  return {};
}

result<transaction_builder> begin_job(const records::reader& state, const instance_id& of, const job_id& id,
                                      const std::string& by, job_moment at) {
  transaction_builder t;
  WEIR_TRY(auto before, state.find<job>({of, id}));
  if (!before || before->value.state != job_state::queued || before->value.scheduler != by)
    return t;
  WEIR_TRY(auto e, state.get<cid_entry>({of, before->value.cid}));
  if (!e.value.running.value.empty())
    return t;
  auto after = before->value;
  after.state = job_state::in_progress;
  after.started = at.time;
  after.started_at = at.now;
  t.update(*before, after);
  auto entry = e.value;
  marks::unlink(entry, id);
  entry.running = id;
  t.update(e, entry);
  marks::say(t, event_kind::job_started, after);
  marks::log(t, after, at.time, "Job " + id.value + " started.");
  return t;
}

namespace {

constexpr std::size_t taken_over_at_once = 200;

/// Its job that waits goes over; one that runs only if nobody else is there to end it.
status take_over_jobs(const records::reader& state, const cid_entry& e, const new_home& home, transaction_builder& t,
                      taken_over& out) {
  for (auto& id : {e.queued, e.running}) {
    if (id.value.empty())
      continue;
    WEIR_TRY(auto before, state.get<job>({e.instance, id}));
    bool runs = before.value.state == job_state::in_progress;
    bool has_home = std::find(home.known.begin(), home.known.end(), before.value.scheduler) != home.known.end();
    if (runs && has_home)
      continue;
    auto after = before.value;
    after.scheduler = home.scheduler;
    t.update(before, after);
    (runs ? out.running : out.waiting).push_back(after);
  }
  return {};
}

} // namespace

result<transaction_builder> take_over_some(const records::reader& state, const instance_id& of, const new_home& home,
                                           job_moment at, taken_over& out) {
  transaction_builder t;
  out = {};
  WEIR_TRY(auto before, state.find<instance>(of));
  if (!before || before->value.deleting || before->value.scheduler != home.scheduler
      || before->value.moved_from.empty())
    return t;
  std::vector<stored<cid_entry>> found;
  WEIR_CHECK(state.each<cid_entry>(
      [&](const stored<cid_entry>& e) {
        if (e.value.scheduler != home.scheduler)
          found.push_back(e);
        return found.size() <= taken_over_at_once;
      },
      {records::encode_prefix(of), {}}));
  out.more = found.size() > taken_over_at_once;
  for (auto& e : found) {
    auto after = e.value;
    after.scheduler = home.scheduler;
    bool idle = after.queued.value.empty() && after.running.value.empty();
    if (after.hot.enabled && after.hot.layer != home.hot && idle)
      after.repair_at = std::max(at.now, epoch{0}); // also before the clock said what time it is
    t.update(e, after);
    bool forgotten = std::any_of(after.hot_left.begin(), after.hot_left.end(), [&](auto& l) { return l != home.hot; });
    if (idle && forgotten)
      out.left.push_back(after);
    WEIR_CHECK(take_over_jobs(state, after, home, t, out));
  }
  auto moved = before->value;
  if (!out.more) {
    moved.moved_from.clear();
    // Watches tell of transactions with events alone: whoever shows the instance hears that nothing is left behind.
    t.say(event_kind::instance_changed, of.value, owner_of(of), {fact("scheduler", home.scheduler)});
  }
  t.update(*before, moved);
  return t;
}

result<transaction_builder> note_job(const records::reader& state, const instance_id& of, const job_id& id,
                                     const job_note& note, job_moment at) {
  transaction_builder t;
  WEIR_TRY(auto before, state.find<job>({of, id}));
  if (!before || before->value.state != job_state::in_progress)
    return t;
  auto after = before->value;
  after.step = note.step.value_or(after.step);
  after.unfroze = after.unfroze || note.unfroze;
  after.err = note.waits_for.value_or(after.err);
  const bool has_other_wait = after.err.message != before->value.err.message;
  if (note.words.empty() && !has_other_wait)
    return t;
  if (after.step != before->value.step || after.unfroze != before->value.unfroze || has_other_wait)
    t.update(*before, after);
  else
    t.must_be_unchanged(*before);
  marks::say(t, event_kind::job_progress, after);
  if (!note.words.empty())
    marks::log(t, after, at.time, note.words);
  return t;
}

result<transaction_builder> forget_cid(const records::reader& state, const remove_cid& which, job_moment at) {
  transaction_builder t;
  WEIR_TRY(auto e, state.find<cid_entry>({which.instance, which.cid}));
  if (!e || is_disowned(e->value))
    return fail(errc::not_found, "The instance has no storage config for this CID.", which.cid.text());
  if (e->value.config.hot.enabled || e->value.config.cold.enabled)
    return fail(errc::precondition,
                "Hot or cold storage is still enabled for the CID. Push a config that disables both first.",
                which.cid.text());
  if (!e->value.queued.value.empty() || !e->value.running.value.empty())
    return fail(errc::precondition, "The CID has a queued or running job. Wait for it or cancel it.",
                e->value.running.value.empty() ? e->value.queued.value : e->value.running.value);
  auto gone = e->value;
  disown(gone, at.now, at.time);
  t.update(*e, gone);
  t.say(event_kind::config_removed, which.cid.text(), owner_of(which.instance), {fact("cid", which.cid)});
  t.add(log_line{which.instance, which.cid, at.time, {}, marks::next_line(), "The CID was removed."});
  return t;
}

} // namespace weir::ffs
