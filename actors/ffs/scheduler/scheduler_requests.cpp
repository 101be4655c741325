// What ends jobs and lets go of CIDs on request.
#include "actors/ffs/jobs/leftovers.hpp"
#include "actors/ffs/patience.hpp"
#include "actors/ffs/scheduler/scheduler_state.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

#include <caf/send.hpp>

namespace weir::ffs {

namespace {

constexpr std::chrono::seconds forget_time{30}; ///< that who removes a CID waits for its layers at most

} // namespace

scheduler_state::job_promise scheduler_state::cancel(const cancel_job& which) {
  auto answer = self->make_response_promise<job>();
  auto out = std::make_shared<job>();
  auto mine = std::make_shared<bool>(false);
  auto build = [this, which, out, mine](const records::reader& newest) -> result<transaction_builder> {
    auto made = cancel_job_now(newest, which, at(), *out);
    // Tried again because the outcome was not known: it was this one that ended it.
    auto j = newest.find<job>({which.instance, which.job});
    if (!made && *mine && j && *j && (*j)->value.state == job_state::cancelled)
      return transaction_builder{};
    *mine = made.ok();
    return made;
  };
  d.commits.commit(self, build, [this, out, answer](const status& s) mutable {
    if (!s) {
      answer.deliver(to_caf(s.error()));
      return;
    }
    crash_point("ffs.cancelled");
    cancelled(*out);
    answer.deliver(std::move(*out));
  });
  return answer;
}

/// Its actor is told to go; whatever it still commits finds a final job.
void scheduler_state::cancelled(const job& ended) {
  waiting.remove(ended.instance, ended.id);
  report_queue();
  auto r = running.find(ended.id);
  if (r == running.end())
    return; // it waited: what the cold layer does of this CID is for the job that runs
  r->second.over = true;
  self->request(parts.cold, sweep_time, cold_stop{ended.instance, ended.cid})
      .then([](nothing) {}, [](const caf::error&) {});
  if (r->second.actor)
    caf::anon_send_exit(r->second.actor, caf::exit_reason::user_shutdown);
}

/// The CID is not the instance's any more; a job lets go of it, again and again where a layer does not answer.
scheduler_state::done_promise scheduler_state::forget(const remove_cid& which) {
  auto answer = self->make_response_promise<nothing>();
  auto mine = std::make_shared<bool>(false);
  auto build = [this, which, mine](const records::reader& newest) -> result<transaction_builder> {
    auto made = forget_cid(newest, which, at());
    if (!made && *mine && made.error().code == errc::not_found)
      return transaction_builder{};
    *mine = made.ok();
    return made;
  };
  d.commits.commit(self, build, [this, which, answer](const status& s) mutable {
    if (!s) {
      answer.deliver(to_caf(s.error()));
      return;
    }
    forgetting[{which.instance, which.cid}].push_back(answer);
    run_after(self, d.commits.timer, forget_time, [this, which] { answer_forgotten(which); });
    hear(tick{d.clock->now(), d.clock->finalized()});
  });
  return answer;
}

/// Who removed it hears when a job has let go of it, or tried to.
void scheduler_state::tried_to_forget(const remove_cid& which) {
  if (!forgetting.contains({which.instance, which.cid}))
    return;
  auto e = d.look()->find<cid_entry>({which.instance, which.cid});
  bool to_come = e && *e && is_disowned((*e)->value) && (*e)->value.repair_at <= d.clock->now();
  if (!to_come)
    answer_forgotten(which);
}

void scheduler_state::answer_forgotten(const remove_cid& which) {
  if (auto asked = forgetting.extract({which.instance, which.cid}))
    for (auto& who : asked.mapped())
      who.deliver(nothing{});
}

/// Errors: of a layer that does not let go.
void scheduler_state::forget_hot(const remove_cid& which, const cid_entry& kept,
                                 std::function<void(const status&)> then) {
  auto left = leftovers(kept, parts.layers, {});
  auto last = [this, which, kept, then](const removed_pins& pins) {
    if (pins.kept.code != errc::none)
      return then(pins.kept);
    self->request(parts.layers.holding(kept.hot), sweep_time, hot_remove{which.instance, which.cid})
        .then([then](nothing) { then({}); }, [then](const caf::error& e) { then(from_caf(e)); });
  };
  remove_pins(self, parts.layers, {which.instance, which.cid}, left, sweep_time, last);
}

/// Its jobs first, one after the other; then its pins.
scheduler_state::done_promise scheduler_state::drop(const instance_id& of) {
  auto answer = self->make_response_promise<nothing>();
  dropped.insert(of);
  waiting.remove(of); // none of them begins any more
  report_queue();
  drop_jobs(of, std::make_shared<std::vector<job_id>>(), answer);
  return answer;
}

std::vector<job_id> scheduler_state::open_jobs(const instance_id& of) const {
  std::vector<job_id> found;
  auto keys = d.look()->keys<records::ffs_open_jobs>(options.name);
  for (std::size_t i = 0; keys && i < keys->size(); ++i)
    if (std::get<2>((*keys)[i]) == of)
      found.push_back(std::get<1>((*keys)[i]));
  return found;
}

/// When those that were found have ended it looks again: one may have been on its way to the records.
void scheduler_state::drop_jobs(const instance_id& of, std::shared_ptr<std::vector<job_id>> left, done_promise answer) {
  if (left->empty())
    *left = open_jobs(of);
  if (left->empty())
    return drop_pins_when_idle(of, answer);
  auto out = std::make_shared<job>();
  auto build = [this, which = cancel_job{of, left->back()}, out](const records::reader& newest) {
    auto made = cancel_job_now(newest, which, at(), *out);
    return made ? std::move(made) : result<transaction_builder>{transaction_builder{}};
  };
  left->pop_back();
  d.commits.commit(self, build, [this, of, left, out, answer](const status& s) mutable {
    if (!s) {
      answer.deliver(to_caf(s.error()));
      return;
    }
    cancelled(*out);
    drop_jobs(of, left, answer);
  });
}

/// One whose job was cancelled may just be asking a layer to keep something.
void scheduler_state::drop_pins_when_idle(const instance_id& of, done_promise answer) {
  bool idle = std::none_of(running.begin(), running.end(), [&](auto& r) { return r.second.what.instance == of; });
  if (idle)
    drop_pins(of, {}, answer);
  else
    going.insert_or_assign(of, answer);
}

namespace {

/// The first CID behind `after` of which a layer may have a pin.
result<std::optional<cid_entry>> next_pinned(const records::reader& state, const instance_id& of, const cid& after) {
  std::optional<cid_entry> kept;
  auto from = after.empty() ? std::string{} : records::encode_key(records::table_of<cid_entry>::key_type{of, after});
  auto look = [&](const stored<cid_entry>& e) {
    if (e.value.hot.enabled || e.value.config.hot.enabled || !e.value.hot_left.empty())
      kept = e.value;
    return !kept;
  };
  WEIR_CHECK(state.each<cid_entry>(look, {records::encode_prefix(of), std::move(from)}));
  return kept;
}

result<transaction_builder> erase_entry(const records::reader& state, const instance_id& of, const cid& key) {
  transaction_builder t;
  WEIR_TRY(auto e, state.find<cid_entry>({of, key}));
  if (e)
    t.remove(*e);
  return t;
}

} // namespace

void scheduler_state::drop_pins(const instance_id& of, const cid& after, done_promise answer) {
  auto kept = next_pinned(*d.look(), of, after);
  if (!kept || !*kept) {
    kept ? answer.deliver(nothing{}) : answer.deliver(to_caf(kept.error()));
    return;
  }
  auto key = (*kept)->cid;
  auto next = [this, of, key, answer](const status& s) mutable {
    if (s)
      drop_pins(of, key, answer);
    else
      answer.deliver(to_caf(s.error()));
  };
  forget_hot({of, key}, **kept, [this, of, key, next](const status& s) mutable {
    if (!s)
      return next(s);
    d.commits.commit(
        self, [of, key](const records::reader& newest) { return erase_entry(newest, of, key); }, next);
  });
}

} // namespace weir::ffs
