// How jobs end, and what their end means for the entry of the CID.
#include "actors/ffs/jobs/job_due.hpp"
#include "actors/ffs/jobs/job_marks.hpp"
#include "actors/model/ffs/disowned.hpp"

#include <algorithm>

namespace weir::ffs {

namespace {

/// True when something was promised.
bool end_promise(content& c, transaction_builder& t) {
  if (c.use != content_use::promise || c.copies == 0)
    return false;
  c.copies = 0;
  t.say(event_kind::content_changed, c.id.value, c.owner,
        {records::fact("name", c.name), records::fact("copies", c.copies)});
  return true;
}

/// No new deals from now on, if it was this job that asked for them. Where it switched cold storage off, nothing is
/// promised any more: the deals that there are run out, and nobody is told of a loss.
status close_terms(const records::reader& state, const job& j, transaction_builder& t) {
  WEIR_TRY(auto contents, contents_of(state, j.instance, j.cid));
  bool let_go = j.state == job_state::done && !j.config.cold.enabled;
  for (auto& c : contents) {
    auto after = c.value;
    after.terms.open = after.terms.open && after.terms.round != j.id.value;
    bool over = let_go && end_promise(after, t);
    if (over || after.terms.open != c.value.terms.open)
      t.update(c, after);
  }
  return {};
}

/// The layer may have a pin that nobody wants there.
void leave(cid_entry& e, const std::string& layer) {
  if (!layer.empty() && std::find(e.hot_left.begin(), e.hot_left.end(), layer) == e.hot_left.end())
    e.hot_left.push_back(layer);
}

/// A copy in another layer than before, or none, leaves one to let go of.
void note_reached(cid_entry& e, const job& j, const job_end& how, unix_ms time) {
  if (how.hot) {
    if (e.hot.enabled && e.hot.layer != how.hot->layer)
      leave(e, e.hot.layer);
    e.hot = *how.hot;
    if (e.hot.enabled)
      std::erase(e.hot_left, e.hot.layer);
  }
  if (how.cold)
    e.cold = *how.cold;
  if (how.hot || how.cold) {
    e.info_job = j.id;
    e.info_time = time;
  }
}

/// Its instance goes, and with it everything that a job could spoil.
result<bool> is_going(const records::reader& state, const instance_id& id) {
  WEIR_TRY(auto of, state.find<instance>(id));
  return !of || of->value.deleting;
}

/// Somebody pushed it after that job was to replace it, or a job of it has not ended: it stays.
bool wanted_again(const cid_entry& replaced, const job& by) {
  return !replaced.queued.value.empty() || !replaced.running.value.empty() || replaced.pushed > by.created;
}

status disown_replaced(const records::reader& state, const job& by, job_moment at, transaction_builder& t) {
  WEIR_TRY(auto replaced, state.find<cid_entry>({by.instance, by.replaces}));
  if (!replaced || wanted_again(replaced->value, by))
    return {};
  auto gone = replaced->value;
  disown(gone, at.now, at.time);
  t.update(*replaced, gone);
  t.say(event_kind::config_removed, by.replaces.text(), owner_of(by.instance), {records::fact("cid", by.replaces)});
  return {};
}

} // namespace

status end_promises(const records::reader& state, const instance_id& of, const cid& id, transaction_builder& t) {
  WEIR_TRY(auto contents, contents_of(state, of, id));
  for (auto& c : contents)
    if (auto after = c.value; end_promise(after, t))
      t.update(c, after);
  return {};
}

result<transaction_builder> reach_hot(const records::reader& state, const instance_id& of, const job_id& id,
                                      const job_end& reached, const std::string& words, job_moment at) {
  WEIR_TRY(auto t, note_job(state, of, id, {words}, at));
  WEIR_TRY(auto j, state.find<job>({of, id}));
  if (!j || j->value.state != job_state::in_progress)
    return t;
  WEIR_TRY(auto e, state.find<cid_entry>({of, j->value.cid}));
  if (!e)
    return t;
  auto entry = e->value;
  note_reached(entry, j->value, reached, at.time);
  t.update(*e, entry);
  return t;
}

result<transaction_builder> cancel_job_now(const records::reader& state, const cancel_job& which, job_moment at,
                                           job& out) {
  transaction_builder t;
  WEIR_TRY(auto before, state.find<job>({which.instance, which.job}));
  if (!before)
    return fail(errc::not_found, "There is no such job.", which.job.value);
  if (is_final(before->value.state))
    return fail(errc::precondition, "The job has already ended.", std::string{to_string(before->value.state)});
  if (before->value.step == job_step::finish) {
    WEIR_TRY(auto going, is_going(state, which.instance));
    if (!going)
      return fail(errc::precondition,
                  "The job cannot be cancelled: it is in its last step, which releases data that is no longer needed.");
  }
  out = before->value;
  marks::end(out, job_state::cancelled, {errc::cancelled, "The job was cancelled on request.", {}, {}}, at.time);
  t.update(*before, out);
  WEIR_TRY(auto e, state.find<cid_entry>({which.instance, out.cid}));
  if (e) {
    auto entry = e->value;
    marks::unlink(entry, out.id);
    set_due(state, entry, out, {job_state::cancelled}, at);
    t.update(*e, entry);
  }
  WEIR_CHECK(close_terms(state, out, t));
  marks::say(t, event_kind::job_cancelled, out);
  marks::log(t, out, at.time, "Job " + out.id.value + " was cancelled.");
  return t;
}

result<transaction_builder> settle_job(const records::reader& state, const instance_id& of, const job_id& id,
                                       const job_end& reached, const std::string& layer, job_moment at) {
  transaction_builder t;
  WEIR_TRY(auto before, state.find<job>({of, id}));
  if (!before || before->value.state != job_state::in_progress)
    return t;
  WEIR_TRY(auto e, state.find<cid_entry>({of, before->value.cid}));
  if (!e || !e->value.queued.value.empty())
    return t;
  auto after = before->value;
  after.step = job_step::finish;
  t.update(*before, after);
  auto entry = e->value;
  note_reached(entry, after, reached, at.time);
  if (!after.config.hot.enabled) {
    leave(entry, entry.hot.layer);
    leave(entry, layer);
    entry.hot = {};
  }
  entry.cold.enabled = entry.cold.enabled && after.config.cold.enabled;
  entry.info_job = id;
  if (!is_disowned(entry))
    entry.info_time = at.time;
  t.update(*e, entry);
  marks::say(t, event_kind::job_progress, after);
  return t;
}

result<transaction_builder> end_job(const records::reader& state, const instance_id& of, const job_id& id,
                                    const job_end& how, job_moment at) {
  transaction_builder t;
  WEIR_TRY(auto before, state.find<job>({of, id}));
  if (!before || is_final(before->value.state))
    return t;
  auto after = before->value;
  const bool done = how.how == job_state::done;
  if (done) // else it says where it failed
    after.step = job_step::finish;
  after.deal_errors = how.deal_errors;
  marks::end(after, how.how, how.err, at.time);
  t.update(*before, after);
  WEIR_TRY(auto e, state.find<cid_entry>({of, after.cid}));
  if (e) {
    auto entry = e->value;
    marks::unlink(entry, id);
    note_reached(entry, after, how, at.time);
    std::erase_if(entry.hot_left,
                  [&](auto& name) { return std::find(how.swept.begin(), how.swept.end(), name) != how.swept.end(); });
    if (done)
      entry.stored = !how.err.any();
    set_due(state, entry, after, how, at);
    done && !how.left && is_disowned(entry) ? t.remove(*e) : t.update(*e, entry);
  }
  WEIR_CHECK(close_terms(state, after, t));
  if (done && after.why == job_cause::replace)
    WEIR_CHECK(disown_replaced(state, after, at, t));
  marks::say(t, done ? event_kind::job_done : event_kind::job_failed, after);
  marks::log(t, after, at.time,
             "Job " + id.value
                 + (done ? " is done." : " failed: " + (after.err.message.empty() ? "?" : after.err.message)));
  return t;
}

} // namespace weir::ffs
