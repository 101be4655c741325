// The kinds gc, check, backup and offload.
#include "actors/content/store_report.hpp"
#include "actors/queue/job_run.hpp"
#include "actors/queue/offload_policy.hpp"
#include "storage/records/backup.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::queue {

namespace {

struct offload_progress {
  offload_policy policy;
  std::vector<content> page;
  content_id after; ///< the highest id that was read
  std::uint64_t done = 0, bytes = 0, failed = 0;
  std::string problem; ///< the last one
};

/// One content that cannot be offloaded does not keep the others here.
status offload_next(job_run& run, const std::shared_ptr<offload_progress>& p) {
  if (p->page.empty()) {
    WEIR_TRY(p->page, offload_candidates(*run.d.look(), p->policy, 1000, p->after));
  }
  if (p->page.empty()) {
    const auto summary =
        "Offloaded " + std::to_string(p->done) + " contents of " + std::to_string(p->bytes) + " bytes.";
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
    p->bytes += offloaded ? offloaded->size : 0;
    p->problem = offloaded ? p->problem : offloaded.error().message;
    return offload_next(run, p);
  };
  return run.ask<content>(run.services.content, count, offload_content{next.owner, next.id});
}

/// Deletes the unfinished backups of a job, and all but the newest `keep`.
void prune_backups(const std::filesystem::path& folder, const std::string& prefix, std::size_t keep) {
  std::vector<std::filesystem::path> finished;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator{folder, ignored}) {
    const auto name = entry.path().filename().string();
    const auto rest = name.starts_with(prefix) ? name.substr(prefix.size()) : std::string{"other"};
    if (rest == "partial")
      std::filesystem::remove_all(entry.path(), ignored);
    else if (rest.size() == std::string_view{"20260101T000000.000Z"}.size() && rest.ends_with('Z'))
      finished.push_back(entry.path());
  }
  std::ranges::sort(finished, std::greater{});
  for (std::size_t i = keep; i < finished.size(); ++i)
    std::filesystem::remove_all(finished[i], ignored);
}

std::string backup_time(unix_ms now) {
  const std::time_t seconds = now.value / 1000;
  std::tm parts{};
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%S.", ::gmtime_r(&seconds, &parts));
  return text.data() + std::to_string(1000 + now.value % 1000).substr(1) + "Z";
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
  constexpr std::size_t default_keep = 7;
  const auto& settings = run.job.settings;
  const auto folder = settings.target.empty() ? run.services.data / "backups" : std::filesystem::path{settings.target};
  const auto prefix = run.job.name + ".";
  const auto partial = folder / (prefix + "partial"), whole = folder / (prefix + backup_time(run.d.world.wall()));
  WEIR_CHECK(make_folder(folder, 0700));
  prune_backups(folder, prefix, SIZE_MAX);
  WEIR_CHECK(make_folder(partial, 0700));
  const auto copied = records::write_backup(run.d.records(), partial, [&run] { return run.is_stopping(); });
  const auto renamed = copied ? rename_file(partial, whole) : copied.error();
  const auto synced = renamed ? sync_folder(folder) : renamed;
  prune_backups(folder, prefix, !synced ? SIZE_MAX : settings.keep == 0 ? default_keep : settings.keep);
  if (!synced)
    return synced.error();
  run.finish("Copied the records at revision " + std::to_string(copied->value) + " to " + whole.string());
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
