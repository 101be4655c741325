// How a folder job stores the files that do not fit the disk.
#include "actors/backup/backup_chunking.hpp"
#include "actors/backup/local_sink.hpp"
#include "actors/backup/stretches/oversized_file.hpp"
#include "actors/collections/entries.hpp"
#include "actors/model/contents/entry_chunker.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::queue {

bool local_sink::can_use_stretches(const planned_file& f) const {
  return run_.services.stretches && f.kind == folder_sync::file_kind::file && f.size >= min_large_file
         && read_file_settings(run_.d, *run_.d.look(), into_, f.path).ok();
}

/// Such a file goes on in stretches even if it fits now, or its first part would be sent twice.
result<bool> local_sink::has_stretches(const planned_file& f) const {
  if (!can_use_stretches(f))
    return false;
  const auto label = stretches::file_label(into_.name, f.path);
  WEIR_TRY(const auto all, stretches::list(*run_.d.look()));
  return std::ranges::any_of(
      all, [&](const stretches::stretch& each) { return each.record.owner == into_.owner && each.name.file == label; });
}

/// The first file may take all the time until the next run, and each later one then adds only a stretch. So changed
/// files come before new ones, and small ones before large ones.
task<nothing> local_sink::store_deferred(upload_listener& listener) {
  auto files = std::exchange(oversized_, {});
  const auto rank_of = [this](const planned_file& f) {
    return std::pair{!collections::get_entry(*run_.d.look(), into_.id, f.path).ok(), f.size};
  };
  std::ranges::stable_sort(files, {}, rank_of);
  for (auto& f : files)
    WEIR_AWAIT_CHECK(store_in_stretches(f, listener));
  entries_.clear();
  co_return nothing{};
}

/// A failure concerns only this file, because the others are stored already or may still fit.
task<nothing> local_sink::store_in_stretches(planned_file& f, upload_listener& listener) {
  WEIR_AWAIT_CHECK(begin_run());
  WEIR_CO_TRY(auto settings, read_file_settings(run_.d, *run_.d.look(), into_, f.path));
  WEIR_CO_TRY(auto chunker, chunker_for(*run_.d.look(), run_.d.archive.get(), into_, f.path, f.size));
  spdlog::info("Job {} stores {} in stretches, because it does not fit the disk.", run_.job.name, settings.label);
  stretch_job job{
      run_, run_.self, run_.d, *run_.services.stretches, listener, [this, &f] { return object_of(f).entry; }};
  oversized_file file{std::move(job), std::move(settings), f, std::move(chunker)};
  WEIR_AWAIT_RESULT(const auto stored, file.store());
  if (run_.is_stopping())
    co_return fail(errc::cancelled);
  finish(f, to_status(stored), listener);
  co_return nothing{};
}

} // namespace weir::queue
