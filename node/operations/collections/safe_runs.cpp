#include "node/operations/collections/safe_runs.hpp"

#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/operations/core/evidence.hpp"

namespace weir::api {

void run_safety_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "Only this path and those below it.");
}

void moment_request::describe(schema::builder& f) {
  run_safety_request::describe(f);
  f("moment", moment, "From an earlier response. Without it, the response only names the present moment.");
}

void moment_safety::describe(schema::builder& f) {
  f.named("MomentSafety");
  f("moment", moment, "The given one, or the present one if files of that moment are no longer kept.");
  f("safe", is_safe, "Every file that the collection had at the given moment has the verdict `safe`.");
}

namespace {

/// A moment has what the end of a run records: its time and the collection's totals.
std::string moment_text(const collection& present, unix_ms now) {
  return std::to_string(now.value) + "-" + std::to_string(present.entries) + "-" + std::to_string(present.size);
}

result<sync_run> parse_moment(const collection_id& id, const std::string& text) {
  const auto parts = split_at(text, '-');
  if (parts.size() != 3 || !std::ranges::all_of(parts, [](const auto& part) { return bool{parse_number(part)}; }))
    return fail(errc::invalid_argument, "`moment` must come from an earlier response.");
  sync_run run{id};
  run.has_totals = true;
  run.ended = unix_ms{static_cast<std::int64_t>(*parse_number(parts[0]))};
  run.entries = *parse_number(parts[1]);
  run.size = *parse_number(parts[2]);
  return run;
}

result<moment_safety> judge_moment(const context& c, const moment_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  moment_safety present{moment_text(parent, c.node->world.wall())};
  if (q.moment.empty())
    return present;
  std::vector<sync_run> runs;
  WEIR_TRY(runs.emplace_back(), parse_moment(parent.id, q.moment));
  assessor assess{*state, evidence_for(c)};
  std::vector<records::collection_share> unsafe;
  const auto add = [&](const records::collection_share& share, const content& sample) -> status {
    WEIR_TRY(const auto safety, assess(sample));
    if (safety.verdict != data_verdict::safe || safety.is_provisional)
      unsafe.push_back(share);
    return {};
  };
  WEIR_CHECK(recovery::each_share_sample(*state, parent.id, add));
  WEIR_CHECK(recovery::drop_runs_that_need(*state, unsafe, q.path, runs));
  if (runs.empty())
    return moment_safety{q.moment};
  WEIR_CHECK(recovery::find_altered_runs(*state, parent.id, runs));
  return runs.front().is_altered ? present : moment_safety{q.moment, true};
}

} // namespace

recovery::run_judge make_run_judge(const context& c, const records::reader& state, assessor& assess) {
  return {*c.node->commits.records, state, *c.node->actors.archive, assess, evidence_for(c).read_due,
          *c.node->actors.stopping};
}

task<recovery::run_safety> get_run_safety(const context& c, const run_safety_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<recovery::run_safety> {
    const auto state = c.newest();
    WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
    assessor assess{*state, evidence_for(c)};
    return make_run_judge(c, *state, assess).judge(parent.id, q.path);
  });
}

task<moment_safety> get_moment_safety(const context& c, const moment_request& q) {
  return c.run_blocking(pool_lane::read, [c, q] { return judge_moment(c, q); });
}

} // namespace weir::api
