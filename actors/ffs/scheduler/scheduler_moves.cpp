// Instances that are moved from one scheduler to another: what waits goes over,
// what runs ends where it began, what is hot follows by jobs of its own.
#include "actors/ffs/jobs/leftovers.hpp"
#include "actors/ffs/patience.hpp"
#include "actors/ffs/scheduler/scheduler_state.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::ffs {

/// A crash in the middle of a move: the instance still says where it came from.
void scheduler_state::resume_moves() {
  std::vector<instance_id> moving;
  auto seen = d.look()->each<instance>([&](const stored<instance>& i) {
    if (i.value.scheduler == options.name && !i.value.moved_from.empty())
      moving.push_back(i.value.id);
  });
  d.health().report("cannot read the instance records", seen);
  for (auto& of : moving)
    take_over(of);
}

void scheduler_state::moved(const instance_id& of) {
  auto i = d.look()->find<instance>(of);
  if (!i || !*i)
    return;
  if ((*i)->value.scheduler != options.name)
    waiting.remove(of);
  else if (!(*i)->value.moved_from.empty())
    take_over(of);
  report_queue();
}

void scheduler_state::take_over(const instance_id& of) {
  auto out = std::make_shared<taken_over>();
  auto build = [this, of, out](const records::reader& newest) {
    return take_over_some(newest, of, {options.name, options.hot, parts.known}, at(), *out);
  };
  d.commits.commit(self, build, [this, of, out](const status& s) {
    crash_point("ffs.taken_over");
    d.commits.report("cannot take over instance " + of.value, s);
    if (!s)
      return;
    taken(*out);
    if (out->more)
      take_over(of);
    else
      hear(tick{d.clock->now(), d.clock->finalized()});
  });
}

void scheduler_state::taken(const taken_over& what) {
  for (auto& j : what.running) {
    job_queue::entry e{j.instance, j.id, j.cid};
    running[j.id] = {e, {}, 0, false};
    busy.insert({e.instance, e.what});
    launch(e);
  }
  for (auto& j : what.waiting)
    waiting.add({j.instance, j.id, j.cid});
  for (auto& e : what.left)
    sweep(e);
}

/// What a cancelled job pinned before the instance came here.
void scheduler_state::sweep(const cid_entry& e) {
  auto from = leftovers(e, parts.layers, {parts.layers.mine, e.hot.enabled ? e.hot.layer : std::string{}});
  remove_pins(self, parts.layers, {e.instance, e.cid}, std::move(from), sweep_time,
              [this, of = e.instance, id = e.cid](const removed_pins& pins) {
                auto build = [of, id, gone = pins.gone](const records::reader& newest) {
                  return swept(newest, of, id, gone);
                };
                if (!pins.gone.empty())
                  d.commits.commit_or_report(self, "cannot record the removal of orphaned pins", build);
              });
}

/// Its turn came while the scheduler before still runs a job of the CID: it
/// waits for the end of that one, which everybody hears.
void scheduler_state::wait_for_other(const job_queue::entry& what) {
  running.erase(what.job);
  waiting.add(what);
  report_queue();
  auto e = d.look()->find<cid_entry>({what.instance, what.what});
  if (e && *e && !(*e)->value.running.value.empty()) {
    held.insert({what.instance, what.what});
    return;
  }
  busy.erase({what.instance, what.what});
  pump();
}

void scheduler_state::other_ended(const event& e) {
  auto id = cid::parse(fact_of(e, "cid"));
  if (!id || held.erase({instance_of(e.owner), *id}) == 0)
    return;
  busy.erase({instance_of(e.owner), *id});
  pump();
}

} // namespace weir::ffs
