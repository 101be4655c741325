// The hot side of a job: its layer keeps the DAG, checked against reality where
// that is what the job is for; what it lost comes from where it still is.
#include "actors/ffs/hot/homecoming.hpp"
#include "actors/ffs/jobs/job_marks.hpp"
#include "actors/ffs/jobs/job_state.hpp"
#include "actors/model/ffs/lost_hot_copy.hpp"
#include "actors/store/holdings/quota.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::ffs {

namespace {

/// A layer that does not answer is asked again for at least so long.
constexpr std::chrono::seconds least_patience{60};

/// With a quota of bytes, what the hot layer holds counts from now on: the staged
/// copy goes before the end of the job is written. errc::disk_full: over the quota.
result<transaction_builder> count_hot(const records::reader& state, const records::record_store& local, const job& j,
                                      std::uint64_t size) {
  transaction_builder t;
  WEIR_TRY(auto of, state.find<instance>(j.instance));
  WEIR_TRY(auto before, state.find<cid_entry>({j.instance, j.cid}));
  if (!of || of->value.limits.bytes == 0 || !before || before->value.hot.size >= size)
    return t;
  WEIR_CHECK(quotas::take_bytes(state, local, j.instance, j.cid, size, t));
  auto after = before->value;
  after.hot.size = size;
  t.update(*before, after);
  return t;
}

bool restores_lost_copy(const records::reader& state, const job& j) {
  const auto entry = state.get<cid_entry>({j.instance, j.cid});
  return entry && has_lost_hot_copy(entry->value);
}

} // namespace

/// A repair looks at the blocks, not at the books; after a move the new layer gets them first.
void job_state_of::hot() {
  bool repair = what.why == job_cause::repair && elsewhere.empty();
  repair ? check_hot() : keep_hot();
}

void job_state_of::check_hot() {
  ask_hot(
      hot_check{what.instance, what.cid},
      [this](const hot_info& info) {
        if (info.enabled)
          return hot_done(info);
        if (!restores_lost_copy(*d.look(), what))
          how.hot = hot_info{}; // what the entry says, unless it comes back
        parts.layers.outside() ? mend_hot()
                               : hot_refused(weir::fail(errc::not_found, "The hot copy is missing blocks."));
      },
      [this](const caf::error& e) { hot_refused(from_caf(e)); });
}

/// Whether the node has its blocks for this instance.
bool job_state_of::here() const {
  auto contents = contents_of(*d.look(), what.instance, what.cid);
  return contents && std::any_of(contents->begin(), contents->end(), [](auto& c) { return c.value.local; });
}

void job_state_of::keep_hot() {
  auto done = [this](const hot_info& info) { hot_done(info); };
  auto time = what.config.hot.add_timeout;
  auto refused = [this, done, time](const caf::error& e) {
    auto why = from_caf(e);
    // A move that a crash interrupted: the layer before has let go of it, this one has it.
    if (why.code != errc::not_found || elsewhere.empty() || std::exchange(mending, true))
      return hot_refused(why);
    ask_hot(hot_pin{what.instance, what.cid, time}, done,
            [this](const caf::error& again) { hot_refused(from_caf(again)); });
  };
  if (here() || elsewhere == own_layer)
    ask_hot(hot_add{what.instance, what.cid, time}, done, refused);
  else if (elsewhere.empty())
    ask_hot(hot_pin{what.instance, what.cid, time}, done, refused);
  else
    bring_home(
        elsewhere, [this] { keep_hot(); }, [this](const error& e) { hot_refused(e); });
}

/// A layer outside may have it again by itself: from this node, or from where it finds blocks.
void job_state_of::mend_hot() {
  if (std::exchange(mending, true))
    return hot_refused(weir::fail(errc::not_found, "The hot copy is missing blocks."));
  note({"The hot copy is missing blocks. Restoring them to the hot layer."}, [this] {
    auto done = [this](const hot_info&) { check_hot(); };
    auto refused = [this](const caf::error& e) { hot_refused(from_caf(e)); };
    if (here())
      ask_hot(hot_add{what.instance, what.cid, what.config.hot.add_timeout}, done, refused);
    else
      ask_hot(hot_pin{what.instance, what.cid, what.config.hot.add_timeout}, done, refused);
  });
}

void job_state_of::bring_home(const std::string& from, next then, std::function<void(const error&)> otherwise) {
  note({"Importing the CID from hot layer " + from + "."}, [this, from, then, otherwise] {
    hot_get wish{what.cid, what.config.hot.add_timeout};
    auto helper = spawn_homecoming(self->system(), parts.layers.all.at(from), parts.contents, what.instance, wish);
    self->request(helper, walk_time, atom::start_v)
        .then(
            [then](const content&) {
              crash_point("ffs.brought");
              then();
            },
            [otherwise](const caf::error& e) { otherwise(from_caf(e)); });
  });
}

/// What comes by itself sees to the deals all the same: they may be the last copies.
void job_state_of::hot_failed(const error& e) {
  if (what.why != job_cause::renew && what.why != job_cause::repair)
    return fail(e);
  hot_problem = cause_of(e);
  note({"The CID could not be added to hot storage: " + hot_problem.message}, [this] { cold(); });
}

void job_state_of::hot_refused(const error& e) {
  if (e.code == errc::shutting_down && d.stopping->load())
    return;
  if (e.code == errc::unreachable || is_restarting(e)) {
    auto now = self->clock().now();
    auto most = std::max(least_patience, std::chrono::seconds{what.config.hot.add_timeout});
    auto name = "Hot layer '" + parts.layers.mine + "' ", time = std::to_string(most.count()) + " s: " + e.message;
    auto again = [this] { run_after(self, d.commits.timer, retries.delay_after(++failures), [this] { hot(); }); };
    mending = false; // what it was asked for has not been tried
    if (!silent_since) {
      silent_since = now;
      return note({name + "is not responding. Retrying for up to " + time}, again);
    }
    if (now - *silent_since < most)
      return again();
    return hot_failed({e.code, name + "did not respond for " + time, e.value, e.limit});
  }
  bool lost = e.code == errc::not_found || e.code == errc::corrupt || e.code == errc::timeout;
  if (!lost)
    return hot_failed(e);
  auto entry = d.look()->find<cid_entry>({what.instance, what.cid});
  bool believed = entry && *entry && (*entry)->value.hot.enabled && (*entry)->value.hot.layer == parts.layers.mine;
  if (believed && !how.hot && !std::exchange(doubted, true))
    return ask_hot(
        hot_check{what.instance, what.cid},
        [this, e](const hot_info& info) {
          if (!info.enabled)
            how.hot = hot_info{}; // what the entry says, unless it comes back
          hot_refused(e);
        },
        [this, e](const caf::error&) { hot_refused(e); });
  if (!what.config.hot.allow_unfreeze && !restores_lost_copy(*d.look(), what))
    return hot_failed({e.code,
                       "The hot layer cannot find the CID's blocks, and hot.allowUnfreeze is off. Stage the data again "
                       "or enable hot.allowUnfreeze. "
                           + e.message,
                       e.value, e.limit});
  note({"The hot layer does not have the CID. Retrieving it from a provider.", job_step::unfreeze},
       [this] { unfreeze(); });
}

/// The record says that it is under way, then what came of it.
void job_state_of::unfreeze() {
  put_retrieval(true, {}, {}, [this] {
    cold_fetch wish{what.instance, what.cid, what.id, what.config.hot.unfreeze_max_price};
    self->request(parts.cold, deals_time, wish)
        .then([this](const token_amount& paid) { pin_again(paid); },
              [this](const caf::error& e) {
                auto why = from_caf(e);
                if (is_restarting(why))
                  run_after(self, d.commits.timer, retries.delay_after(++failures), [this] { unfreeze(); });
                else if (why.code != errc::shutting_down)
                  put_retrieval(false, cause_of(why), {}, [this, why] { hot_failed(why); });
              });
  });
}

void job_state_of::pin_again(const token_amount& paid) {
  put_retrieval(false, {}, paid, [this] {
    note({"The CID was retrieved from a provider and verified.", job_step::hot, true}, [this] {
      auto refused = [this](const caf::error& e) { fail(from_caf(e)); };
      auto add = [this, refused](nothing) {
        hot_add wish{what.instance, what.cid, what.config.hot.add_timeout};
        ask_hot(
            wish, [this](const hot_info& info) { hot_done(info); }, refused);
      };
      // A layer outside mends what it has, and keeps it until then.
      if (parts.layers.outside())
        return add(nothing{});
      // What is left of a damaged pin goes first: the whole DAG is held anew.
      self->request(parts.layers.own(), walk_time, hot_remove{what.instance, what.cid}).then(add, refused);
    });
  });
}

void job_state_of::put_retrieval(bool pending, const err_cause& why, const token_amount& paid, next then) {
  auto build = [this, pending, why, paid](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto before, newest.find<retrieval>({what.instance, what.id}));
    auto r = before ? before->value : retrieval{what.instance, what.id, what.cid};
    if (before && !r.pending)
      return t;
    r.pending = pending;
    r.paid = paid;
    r.err = why;
    r.updated = d.world.wall();
    if (r.started.value == 0)
      r.started = r.updated;
    if (!pending) {
      r.ended = r.updated;
      WEIR_TRY(auto c, cold_content(newest, what.instance, what.cid));
      r.bytes_received = c && !why.any() ? c->dag_size : 0;
    }
    t.put(r);
    t.say(event_kind::retrieval_changed, what.id.value, owner_of(what.instance),
          {records::fact("cid", what.cid), records::fact("pending", pending)});
    return t;
  };
  commit(build, [this, then](const status& s) {
    d.commits.report("cannot record a retrieval", s);
    then();
  });
}

/// Only now the size of what a layer outside found is known.
void job_state_of::hot_done(const hot_info& info) {
  auto build = [this, size = info.size](const records::reader& newest) {
    return count_hot(newest, d.records(), what, size);
  };
  commit(build, [this, info](const status& s) { s ? keep_it(info) : too_much(s.error()); });
}

void job_state_of::too_much(const error& e) {
  self->request(parts.layers.own(), walk_time, hot_remove{what.instance, what.cid})
      .then([this, e](nothing) { fail(e); }, [this, e](const caf::error&) { fail(e); });
}

void job_state_of::keep_it(const hot_info& info) {
  crash_point("ffs.hot_done");
  how.hot = info;
  how.hot->layer = parts.layers.mine;
  auto words = "The CID is in hot storage (" + parts.layers.mine + ", " + std::to_string(info.size) + " bytes).";
  auto build = [this, words](const records::reader& newest) {
    return reach_hot(newest, what.instance, what.id, how, words, at());
  };
  commit(build, [this](const status& s) {
    d.commits.report("cannot record the hot step of a job", s);
    cold();
  });
}

} // namespace weir::ffs
