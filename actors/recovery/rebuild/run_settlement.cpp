// Finds the newest whole run of each collection, and records whether its present files are a mix of several.
#include "actors/recovery/rebuild/steps.hpp"
#include "actors/recovery/runs/whole_runs.hpp"

namespace weir::recovery {

status settle_runs(const step_context& c) {
  return c.writer.for_each<collection>([&c](const records::reader& state, const collection& record) -> status {
    WEIR_TRY(const auto runs, collections::runs_of(state, record.id));
    if (runs.empty())
      return {};
    WEIR_TRY(const auto whole, find_whole_run(state, record.id, {}, c.found.unreadable_pieces));
    WEIR_TRY(auto marks, collections::marks_of(state, record.id));
    // The catalog has all that followed the last run, so those are a person's changes and no part of a later run.
    const bool is_edited =
        whole.run && whole.run->number == runs.front().number && whole.last_change <= c.found.newest.time;
    const bool is_mixed = !whole.is_present && !is_edited && record.entries > 0;
    marks.mixed_after = is_mixed ? runs.front().number : 0;
    marks.recoverable_run = whole.run ? collections::first_equal_run(*whole.run) : 0;
    marks.recovered_end = whole.run ? whole.run->ended : unix_ms{};
    c.writer.batch().put(marks);
    WEIR_CHECK(c.writer.commit());
    c.found.runs.push_back({record.owner, record.name, marks.recovered_end, is_mixed});
    WEIR_TRY(auto text, mixed_files_warning(*c.writer.state(), record.id));
    if (!text.empty())
      c.found.warn("mixed-runs", std::move(text));
    return {};
  });
}

} // namespace weir::recovery
