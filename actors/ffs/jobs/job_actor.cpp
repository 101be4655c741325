#include "actors/ffs/jobs/job_actor.hpp"

#include "actors/ffs/jobs/job_state.hpp"
#include "actors/ffs/jobs/leftovers.hpp"
#include "actors/ffs/patience.hpp"
#include "actors/model/checks/requests.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "actors/model/gate/unshown_words.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/directory.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::ffs {

namespace {

constexpr std::chrono::seconds content_time{120};

/// What was staged since nobody wants the CID is for another push.
bool is_over_with(const content& c, const cid_entry& e) {
  if (c.use != content_use::stage)
    return is_disowned(e);
  return !is_disowned(e) || c.created <= e.info_time;
}

} // namespace

/// Once the node is stopping, every request fails, and that says nothing about the job. So the job records nothing more
/// and takes no further step. The next start resumes it, as after a crash.
void job_state_of::commit(build_transaction build, commit_done done) {
  if (*d.stopping)
    return;
  d.commits.commit(self, std::move(build), [this, done = std::move(done)](const status& s) {
    if (!*d.stopping)
      done(s);
  });
}

/// A line of the log; goes on whether or not it could be written.
void job_state_of::note(job_note words, next then) {
  auto build = [this, words](const records::reader& newest) {
    return note_job(newest, what.instance, what.id, words, at());
  };
  commit(build, [this, then](const status& s) {
    d.commits.report("cannot write a job's log", s);
    then();
  });
}

void job_state_of::start() {
  auto e = d.look()->find<cid_entry>({what.instance, what.cid});
  if (e && *e)
    elsewhere = parts.layers.elsewhere((*e)->value.hot);
  if (what.config.hot.enabled)
    enter_hot();
  else
    cold();
}

bool job_state_of::is_over() const {
  auto j = d.look()->find<job>({what.instance, what.id});
  return j && *j && is_final((*j)->value.state);
}

void job_state_of::enter_hot() {
  auto build = [this](const records::reader& newest) {
    return begin_hot(newest, what.instance, what.id, parts.layers, at());
  };
  commit(build, [this](const status& s) {
    if (is_over())
      return; // cancelled at this moment: an exit is under way
    if (s)
      hot();
    else if (s.error().code != errc::shutting_down)
      fail(s.error()); // a pin that no record tells of could never be let go of
  });
}

/// What is only in a layer outside is read out of it first.
void job_state_of::cold() {
  if (!what.config.cold.enabled)
    return hot_problem.any() ? end(job_state::failed, hot_problem) : release();
  auto known = cold_content(*d.look(), what.instance, what.cid);
  auto source = elsewhere.empty() ? parts.layers.mine : elsewhere;
  if (!known || *known || source == own_layer)
    return store_cold();
  bring_home(
      source, [this] { store_cold(); }, [this](const error& e) { fail(e); });
}

cold_store job_state_of::cold_wish() const {
  return {what.instance, what.cid, what.id, lasting(what.config), what.started_at};
}

void job_state_of::store_cold() {
  note({"Adding the CID to cold storage.", job_step::cold}, [this] {
    self->request(parts.cold, deals_time, cold_wish())
        .then([this](const cold_answer& answer) { cold_done(answer); },
              [this](const caf::error& e) { cold_refused(from_caf(e)); });
  });
}

/// A layer that died is being started anew, and finds what it did in the records.
bool job_state_of::is_restarting(const error& e) const {
  return e.code == errc::overloaded || (e.code == errc::shutting_down && !d.stopping->load());
}

void job_state_of::cold_refused(const error& e) {
  if (is_restarting(e))
    return run_after(self, d.commits.timer, retries.delay_after(++failures), [this] { store_cold(); });
  if (e.code != errc::shutting_down && e.code != errc::cancelled)
    fail(e);
}

void job_state_of::cold_done(const cold_answer& answer) {
  crash_point("ffs.cold_done");
  how.deal_errors = answer.errors;
  how.cold = answer.info;
  if (answer.err.any() || hot_problem.any())
    return end(job_state::failed, answer.err.any() ? answer.err : hot_problem);
  if (auto seen = look_at_cold(*d.look(), answer.info.content, cold_wish(), d.clock->now()))
    how.err = what_lacks(*seen, cold_wish(), answer.errors);
  note({how.err.any() ? "The CID is in cold storage, but only " + how.err.message : "The CID is in cold storage."},
       [this] { check_before_release(); });
}

/// With hot storage off the deals become the only copies, so providers must first show that they return the data.
void job_state_of::check_before_release() {
  if (what.config.hot.enabled)
    return release();
  auto state = d.look();
  auto c = state->get<content>(how.cold->content);
  auto e = state->find<cid_entry>({what.instance, what.cid});
  if (!c || !e)
    return fail(c ? e.error() : c.error());
  const bool local = c->value.local;
  if (!local && !(*e && (*e)->value.hot.enabled))
    return release();
  if (const auto allowed = check_words_for_offload(*state, c->value.id); !allowed)
    return release_refused(allowed.error(), local);
  d.directory->ask(self, check_content_copies::service, {}, check_content_copies{c->value.id})
      .then([this, local](const result<nothing>& confirmed) {
        confirmed ? release() : release_refused(confirmed.error(), local);
      });
}

/// The job is done, keeps the content's blocks and says why. If the hot copy is the only local one, the job fails
/// instead, which leaves that copy in place.
void job_state_of::release_refused(const error& why, bool local) {
  // The checker starts after the jobs, and stops before them.
  if (is_restarting(why) || why.code == errc::not_leader || why.code == errc::outcome_unknown)
    return run_after(self, d.commits.timer, retries.delay_after(++failures), [this] { check_before_release(); });
  if (why.code == errc::shutting_down)
    return;
  how.retry_release = what.config.cold.fast_retrieval; // sealed-only deals would be refused again
  if (!local)
    return fail({why.code, why.message + " To use that override, first run `weir restore` and push the config again.",
                 why.value, why.limit});
  keeps_local = true;
  if (!how.err.any())
    how.err = cause_of(why);
  note({why.message}, [this] { release(); });
}

/// First the books, then the layers: whatever happens in between, no record tells of a copy that is gone.
void job_state_of::release() {
  auto build = [this](const records::reader& newest) {
    return settle_job(newest, what.instance, what.id, how, parts.layers.mine, at());
  };
  commit(build, [this](const status& s) {
    crash_point("ffs.let_go");
    auto j = d.look()->find<job>({what.instance, what.id});
    bool settled = j && *j && (*j)->value.step == job_step::finish;
    if (is_over())
      return; // cancelled at this moment: an exit is under way
    if (s)
      settled ? drop_pins() : end(job_state::done, how.err);
    else if (s.error().code != errc::shutting_down)
      fail(s.error());
  });
}

/// In every layer where it is not wanted, whichever job left it there. One that does not do so is asked again by
/// another job. What a newer job waits for is not touched: its blocks may be what that one was pushed for.
void job_state_of::drop_pins() {
  auto e = d.look()->find<cid_entry>({what.instance, what.cid});
  if (!e || !*e || !(*e)->value.queued.value.empty())
    return end(job_state::done, how.err);
  bool stays = what.config.hot.enabled;
  auto from = leftovers((*e)->value, parts.layers, {stays ? parts.layers.mine : std::string{}});
  remove_pins(self, parts.layers, {what.instance, what.cid}, from, sweep_time, [this, stays](const removed_pins& pins) {
    how.left = pins.kept.code != errc::none;
    how.swept = pins.gone;
    auto then = [this, stays] { stays ? drop_staged() : drop_local(); };
    how.left ? note({pins.kept.message + " Unpinning will be retried."}, then) : then();
  });
}

/// The cold copy's blocks, where providers have them.
void job_state_of::drop_local() {
  auto found = cold_content(*d.look(), what.instance, what.cid);
  if (keeps_local || !found || !*found || (*found)->state < content_state::packed)
    return drop_staged();
  auto build = [this, id = (*found)->id](const records::reader& newest) {
    return let_go(newest, id, cold_wish(), d.clock->now());
  };
  commit(build, [this](const status& s) { s ? drop_staged() : fail(s.error()); });
}

/// What was staged is held by the layers now, or by nobody; of a CID that nobody wants everything goes.
void job_state_of::drop_staged() {
  auto contents = contents_of(*d.look(), what.instance, what.cid);
  auto e = d.look()->find<cid_entry>({what.instance, what.cid});
  if (!contents || !e)
    return fail(contents ? e.error() : contents.error());
  bool waits = *e && !(*e)->value.queued.value.empty(); // it may have been staged for that job
  for (auto& c : *contents)
    if (!waits && *e && is_over_with(c.value, (*e)->value))
      return self->request(parts.contents, content_time, remove_content{owner_of(what.instance), c.value.id, true})
          .then([this](const content&) { drop_staged(); }, [this](const caf::error& why) { fail(from_caf(why)); });
  end(job_state::done, how.err);
}

void job_state_of::end(job_state state, err_cause why) {
  how.how = state;
  how.err = std::move(why);
  auto build = [this](const records::reader& newest) { return end_job(newest, what.instance, what.id, how, at()); };
  commit(build, [this](const status& s) {
    crash_point("ffs.ended");
    d.commits.report("job " + what.id.value + ": cannot record its result", s);
    if (s && how.how == job_state::failed)
      d.health().log_error("job " + what.id.value + " failed",
                           error{how.err.code, std::string{info(how.err.code).title}});
    self->send(parts.scheduler, job_ended{what.instance, what.id});
    if (what.why == job_cause::replace) // the CID that it replaced is due
      self->send(parts.scheduler, tick{d.clock->now(), d.clock->finalized()});
    self->quit();
  });
}

namespace {

job_actor::behavior_type run_job(self_of<job_actor, job_state_of> self, domain d, job_parts parts, job what) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.parts = std::move(parts);
  state.what = std::move(what);
  self->send(job_actor{self}, atom::start_v);
  return {[self](atom::start) { self->state.start(); }};
}

} // namespace

caf::actor spawn_job(caf::actor_system& system, domain d, job_parts parts, job what) {
  return caf::actor_cast<caf::actor>(system.spawn(run_job, std::move(d), std::move(parts), std::move(what)));
}

} // namespace weir::ffs
