// The kinds gc, check, backup and offload.
#include "actors/disk/store_report.hpp"
#include "actors/jobs/job_run.hpp"
#include "actors/jobs/node_backups.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/gate/offload_policy.hpp"
#include "actors/model/gate/sparse_pieces.hpp"
#include "actors/store/content/local_copy_service.hpp"
#include "actors/support/or_if_absent.hpp"

#include <algorithm>

namespace weir::queue {

namespace {

/// Each set as its key and one member, which finds the set again if it is merged into another.
using listed_sets = std::vector<std::pair<std::string, content_id>>;

result<listed_sets> list_offloadable_sets(const records::reader& state, const offload_policy& policy) {
  listed_sets found;
  const auto take = [&](const content_set& set) {
    if (set.is_group() ? policy.admits_set_of(set.sample) && set.size >= policy.min_size : policy.admits(set.sample))
      found.emplace_back(set.key(), set.sample.id);
    return true;
  };
  WEIR_CHECK(policy.owners.size() == 1 ? records::each_set_of_owner(state, *policy.owners.begin(), take)
                                       : records::each_set(state, take));
  return found;
}

/// Takes sets off the list until their admitted members fill a request.
result<std::vector<content_id>> take_offloadable(const records::reader& state, const offload_policy& policy,
                                                 listed_sets& sets) {
  std::vector<content_id> ids;
  std::set<std::string> taken;
  for (; !sets.empty() && ids.size() < change_local_copies::max_ids / 2; sets.pop_back()) {
    WEIR_TRY(auto set, records::find_set(state, sets.back().first));
    if (!set) {
      WEIR_TRY(set, records::find_set(state, sets.back().second.value));
    }
    if (!set || !policy.admits_set_of(set->sample) || !taken.insert(set->key()).second)
      continue;
    WEIR_TRY(const auto members, records::members_of(state, *set));
    for (const auto& member : members)
      if (policy.admits(member.value))
        ids.push_back(member.value.id);
  }
  return ids;
}

result<std::string> offload_summary(const records::reader& state, const local_copy_outcome& done) {
  std::uint64_t kept = 0;
  for (const auto& [id, size] : done.pieces) {
    WEIR_TRY(const bool stays, or_if_absent(is_needed_locally(state, id), false));
    kept += stays ? size : 0;
  }
  auto text = "Offloaded " + std::to_string(done.changed) + " contents of " + std::to_string(done.bytes) + " bytes.";
  if (kept > 0)
    text += " " + std::to_string(kept) + " bytes stay on disk, in pieces that local contents still need.";
  return text;
}

/// One piece that cannot be offloaded does not keep the others here.
task<std::string> offload_by_policy(job_run& run, offload_policy policy) {
  WEIR_CO_TRY(auto sets, list_offloadable_sets(*run.d.look(), policy));
  local_copy_outcome done;
  change_local_copies request;
  while (!sets.empty() || !done.next.empty()) {
    request.after = done.next;
    if (request.after.empty()) {
      WEIR_CO_TRY(request.ids, take_offloadable(*run.d.look(), policy, sets));
    }
    WEIR_AWAIT(const auto step, run.d.directory->ask(run.self, change_local_copies::service, {}, request));
    done.add(step);
  }
  WEIR_CO_TRY(auto summary, offload_summary(*run.d.look(), done));
  if (done.failed > 0)
    co_return fail(errc::precondition,
                   summary + " " + std::to_string(done.failed) + " failed. " + done.errors.back().message);
  co_return summary;
}

} // namespace

status run_gc(job_run& run) {
  auto report = [&run](const result<garbage>& collected) -> status {
    if (!collected)
      return collected.error();
    run.finish("Deleted " + std::to_string(collected->blocks) + " blocks and freed "
               + std::to_string(collected->bytes + collected->pack_bytes) + " bytes.");
    return {};
  };
  return run.ask<garbage>(run.services.keeper, report, collect_garbage{});
}

status run_check(job_run& run) {
  auto report = [&run](const result<store_report_ptr>& checked) -> status {
    if (!checked)
      return checked.error();
    if (!(*checked)->whole())
      return fail(errc::corrupt, "The store is damaged. Run `weir store check` for the details.");
    run.finish("Verified " + std::to_string((*checked)->blocks.blocks) + " blocks and all records.");
    return {};
  };
  return run.ask<store_report_ptr>(run.services.keeper, report, check_store{run.job.settings.repair});
}

status run_backup(job_run& run) {
  WEIR_TRY(const auto written, write_node_backup(run.d.commits.records, run.services.data, run.job, run.d.world.wall(),
                                                 [&run] { return run.is_stopping(); }));
  run.finish("Copied the records at revision " + std::to_string(written.at.value) + " to " + written.folder.string());
  return {};
}

status run_offload(job_run& run) {
  const auto& settings = run.job.settings;
  offload_policy policy;
  if (!run.job.by_operator)
    policy.owners = {run.job.owner};
  policy.created_before.value = run.d.world.wall().value - static_cast<std::int64_t>(settings.older_than) * 1000;
  policy.min_size = settings.min_size;
  offload_by_policy(run, std::move(policy)).then([&run](const result<std::string>& outcome) { run.finish(outcome); });
  return {};
}

} // namespace weir::queue
