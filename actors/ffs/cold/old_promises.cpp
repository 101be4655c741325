#include "actors/ffs/cold/old_promises.hpp"

#include "actors/ffs/jobs/job_marks.hpp"
#include "messages/support/log.hpp"

namespace weir::ffs {

namespace {

constexpr const char* steps_table = "ffs-steps"; // what was done to records of an older Weir → nothing
constexpr const char* ended = "promises-ended";
constexpr std::size_t some = 500;

using entry_key = std::optional<records::ffs_cid_key>;

/// A job that has not ended decides itself.
bool is_off(const cid_entry& e) {
  return !e.config.cold.enabled && !e.cold.enabled && e.queued.value.empty() && e.running.value.empty();
}

/// The next ones of which something was promised; `last` is empty when there are no more.
result<transaction_builder> end_next(const records::reader& state, entry_key& last) {
  transaction_builder t;
  do {
    WEIR_TRY(auto entries, state.list<cid_entry>(some, last));
    last = entries.empty() ? entry_key{} : records::table_of<cid_entry>::key(entries.back().value);
    for (auto& e : entries)
      if (is_off(e.value))
        WEIR_CHECK(end_promises(state, e.value.instance, e.value.cid, t));
  } while (last && t.empty());
  return t;
}

void end_from(caf::scheduled_actor* self, const domain& d, const entry_key& after) {
  auto last = std::make_shared<entry_key>();
  auto build = [after, last](const records::reader& newest) { return end_next(newest, *last = after); };
  d.commits.commit(self, build, [self, d, last](const status& s) {
    if (!s)
      return spdlog::warn("cannot clear the replication target of contents whose cold storage is disabled: {}",
                          to_string(s.error()));
    if (*last)
      return end_from(self, d, *last);
    records::local_mutation done{steps_table, ended, std::string{}};
    (void)d.commits.records->local_write({&done, 1}, records::durability::lazy);
  });
}

} // namespace

void end_old_promises(caf::scheduled_actor* self, const domain& d) {
  if (auto done = d.records().local_find(steps_table, ended); done && !*done)
    end_from(self, d, {});
}

} // namespace weir::ffs
