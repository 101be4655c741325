// Renewals and repairs: due epochs in the records of CIDs, looked at when the clock ticks.
#include "actors/ffs/jobs/job_due.hpp"
#include "actors/ffs/jobs/leftovers.hpp"
#include "actors/ffs/scheduler/scheduler_state.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "messages/support/log.hpp"

namespace weir::ffs {

namespace {

constexpr std::size_t due_at_once = 1'000; ///< that one tick makes jobs of

} // namespace

void scheduler_state::hear(const tick& t) {
  pump();
  std::vector<cid_entry> due;
  auto state = d.look();
  auto scanned = state->scan_raw(
      table_id::ffs_due, {records::encode_prefix(options.name), {}},
      [&](std::string_view key, std::string_view, revision) {
        auto parsed = records::decode_key<records::ffs_due::key_type>(key);
        if (!parsed || std::get<1>(*parsed) > static_cast<std::uint64_t>(std::max<std::int64_t>(t.now.value, 0)))
          return false;
        auto e = state->find<cid_entry>({std::get<2>(*parsed), std::get<3>(*parsed)});
        if (e && *e)
          due.push_back((*e)->value);
        return due.size() < due_at_once;
      });
  d.health().report("cannot read the due renewals and repairs", scanned);
  for (auto& e : due)
    make_due(e, t.now);
}

/// A renewal where one is due, a move where the hot copy, or what was left of one, is in another layer, else a repair;
/// each brings the CID to what is wanted.
void scheduler_state::make_due(const cid_entry& e, epoch now) {
  if (!made_due.insert({e.instance, e.cid}).second)
    return;
  bool renewal = e.renew_at != no_epoch && e.renew_at <= now;
  bool strays = e.config.hot.enabled && !e.config.repairable && !leftovers(e, parts.layers, {options.hot}).empty();
  bool moves = strays || !parts.layers.elsewhere(e.hot).empty();
  auto why = renewal ? job_cause::renew : moves ? job_cause::move : job_cause::repair;
  enqueue wish{e.instance, e.cid, e.config, why, {}, true, false};
  auto id = next_job_id(last_id, d.world.wall(), d.world.uuid());
  auto out = std::make_shared<enqueued>();
  auto build = [this, wish, id, out](const records::reader& newest) {
    return enqueue_job(newest, d.records(), wish, {id, options.name}, at(), *out);
  };
  d.commits.commit(self, build, [this, wish, out](const status& s) {
    made_due.erase({wish.instance, wish.cid});
    if (s)
      committed(wish, *out);
    d.commits.report("cannot queue a " + std::string{to_string(wish.why)} + " job for " + wish.cid.text(), s);
  });
}

void scheduler_state::hear(const event& e) {
  if (e.kind == event_kind::deal_slashed || e.kind == event_kind::deal_expired || e.kind == event_kind::deal_unhealthy)
    deal_over(e);
  else if (e.kind == event_kind::instance_changed)
    moved(instance_id{e.subject});
  else if (!held.empty())
    other_ended(e);
}

/// A slashed deal makes the repair due at once, and so does the end of the last one; the entry says what is left.
void scheduler_state::deal_over(const event& e) {
  auto state = d.look();
  auto x = state->find<deal>(deal_uuid{e.subject});
  auto c = x && *x ? state->find<content>((*x)->value.content) : result<std::optional<stored<content>>>{std::nullopt};
  if (!c || !*c)
    return;
  auto of = instance_of((*c)->value.owner);
  bool slashed = e.kind == event_kind::deal_slashed
                 || (e.kind == event_kind::deal_unhealthy && grade((*x)->value).has(doubt::written_off));
  auto build = [this, of, id = (*c)->value.cid, slashed](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto found, newest.find<cid_entry>({of, id}));
    if (!found || found->value.scheduler != options.name || !found->value.queued.value.empty()
        || !found->value.running.value.empty())
      return t;
    auto after = found->value;
    note_lost_deals(newest, after, d.clock->now());
    if (after.config.repairable && (slashed || after.cold.enabled != found->value.cold.enabled))
      after.repair_at = d.clock->now();
    if (after.cold.enabled != found->value.cold.enabled || after.repair_at != found->value.repair_at)
      t.update(*found, after);
    return t;
  };
  d.commits.commit_or_report(self, "cannot record a lost deal", build, [this] {
    hear(tick{d.clock->now(), d.clock->finalized()});
  });
}

} // namespace weir::ffs
