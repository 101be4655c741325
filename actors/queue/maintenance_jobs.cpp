// The kinds gc, check, backup and offload.
#include "actors/catalog/old_place.hpp"
#include "actors/content/sparse_pieces.hpp"
#include "actors/maintenance/store_report.hpp"
#include "actors/queue/backups.hpp"
#include "actors/queue/job_run.hpp"
#include "actors/queue/offload_policy.hpp"

#include <algorithm>

namespace weir::queue {

namespace {

struct offload_progress {
  offload_policy policy;
  std::vector<content> page;
  content_id after; ///< the highest id that was read
  std::uint64_t done = 0, bytes = 0, failed = 0;
  std::string problem;                 ///< the last one
  std::map<cid, std::uint64_t> pieces; ///< the offloaded bytes in each piece

  void add(const records::reader& state, const content& c) {
    bytes += c.size;
    const auto parts = places_of(state, c.id).value_or({}).parts;
    for (const auto& at : parts)
      pieces[at.piece] += c.size / parts.size();
  }

  std::string summary(const records::reader& state) const {
    std::uint64_t kept = 0;
    for (const auto& [id, size] : pieces)
      kept += is_needed_locally(state, id).value_or(false) ? size : 0;
    auto text = "Offloaded " + std::to_string(done) + " contents of " + std::to_string(bytes) + " bytes.";
    if (kept > 0)
      text += " " + std::to_string(kept) + " bytes stay on disk, in pieces that local contents still need.";
    return text;
  }
};

/// One content that cannot be offloaded does not keep the others here.
status offload_next(job_run& run, const std::shared_ptr<offload_progress>& p) {
  if (p->page.empty()) {
    WEIR_TRY(p->page, offload_candidates(*run.d.look(), p->policy, 1000, p->after));
  }
  if (p->page.empty()) {
    const auto summary = p->summary(*run.d.look());
    if (p->failed > 0)
      return fail(errc::precondition, summary + " " + std::to_string(p->failed) + " failed. " + p->problem);
    run.finish(summary);
    return {};
  }
  const auto next = std::move(p->page.back());
  p->page.pop_back();
  p->after = std::max(p->after, next.id);
  auto count = [&run, p](const result<content>& offloaded) {
    ++(offloaded ? p->done : p->failed);
    if (offloaded)
      p->add(*run.d.look(), *offloaded);
    p->problem = offloaded ? p->problem : offloaded.error().message;
    return offload_next(run, p);
  };
  return run.ask<content>(run.services.content, count, offload_content{next.owner, next.id});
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
  const auto progress = std::make_shared<offload_progress>();
  if (!run.job.by_operator)
    progress->policy.owners = {run.job.owner};
  progress->policy.created_before.value =
      run.d.world.wall().value - static_cast<std::int64_t>(settings.older_than) * 1000;
  progress->policy.min_size = settings.min_size;
  return offload_next(run, progress);
}

} // namespace weir::queue
