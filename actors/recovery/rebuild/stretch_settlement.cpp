// Decides what becomes of the stretches of files that the lost node had not finished, or whose records are missing.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/recovery/rebuild/counted_warning.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "actors/store/content/stretches.hpp"

#include <set>

namespace weir::recovery {

status settle_stretches(const step_context& c) {
  WEIR_CHECK(c.writer.commit());
  const auto state = c.writer.state();
  WEIR_TRY(const auto all, stretches::list(*state));
  std::vector<stretches::stretch> stored_ones;
  std::set<owner_id> have_whole_files; // a renamed file can have blocks in any stretch of its owner
  for (const auto& each : all) {
    WEIR_TRY(const auto places, places_of(*state, each.record.id));
    if (places.old || c.is_stored(places.parts)) {
      stored_ones.push_back(each);
      if (!each.name.root.empty())
        have_whole_files.insert(each.record.owner);
      continue;
    }
    auto after = each.record; // it is no file, so it is not reported as lost
    after.local = false;
    reach(after, content_state::removed, c.chain.head, c.chain.time);
    c.writer.batch().put(after, &each.record);
    WEIR_CHECK(c.writer.commit_if_full());
  }
  counted_warning kept, unfinished;
  std::set<std::string> files;
  for (auto& [before, name] : stored_ones) {
    name.is_kept = name.is_kept || have_whole_files.contains(before.owner);
    if (files.insert(name.file).second)
      (name.is_kept ? kept : unfinished).add(name.file);
    auto after = before;
    after.name = name.text();
    after.created_at = c.chain.head; // their time to expire starts again
    c.writer.batch().put(after, &before);
    WEIR_CHECK(c.writer.commit_if_full());
  }
  unfinished.report_to(c.found, "unfinished-files", "These files were larger than the disk, and only partly stored",
                       "Their next backup continues. Without one, their stretches expire in 30 days.");
  kept.report_to(c.found, "kept-stretches", "No part of the catalog has the newest version of these large files",
                 "Their stretches are kept, and may have all their bytes. Back them up again, or get them with "
                 "rescue.py. Then remove the stretches that `weir ls` still shows.");
  return c.writer.commit();
}

} // namespace weir::recovery
