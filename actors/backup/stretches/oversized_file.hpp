#pragma once
// Stores a file that does not fit the disk. It reads the file from its start, and writes the blocks that no usable
// piece has into stretches. It waits for room between them, which `keep-free` makes. The file is recorded once a read
// has reached its end, and found it unchanged. It runs on the actor of a job, whose thread may block.
//
// Survives a restart: the stretches. The next read finds their blocks, and so continues where this one has stopped.
// docs/internals/stretches.md has the rules.
#include "actors/backup/stretches/piece_usage.hpp"
#include "actors/backup/stretches/stretch_pacer.hpp"
#include "actors/backup/stretches/stretch_parts.hpp"
#include "actors/backup/stretches/stretch_records.hpp"
#include "actors/backup/stretches/stretch_writer.hpp"
#include "actors/collections/folder_sync/sync_sink.hpp"

#include <unordered_set>

namespace weir::queue {

/// The job that stores the file. All references outlive the file's task.
struct stretch_job {
  const job_run& run;
  caf::scheduled_actor* self;
  const domain& d;
  const stretch_parts& parts;
  folder_sync::upload_listener& listener;
  /// The entry of the file, as it was when it was read.
  std::function<collection_entry()> entry;
};

class oversized_file {
public:
  static constexpr std::size_t max_pieces = draining::max_pieces;
  static constexpr int max_reads = 5; ///< in one run
  /// The stretches of a file that no run finishes have at most so many times its size.
  static constexpr std::uint64_t max_stretch_excess = 2;

  /// `file` outlives it.
  oversized_file(stretch_job job, file_settings settings, folder_sync::planned_file& file, std::string chunker)
      : job_{std::move(job)}, settings_{std::move(settings)}, file_{file}, chunker_{std::move(chunker)} {}

  /// Call it once. errc::changed if no read was consistent, and errc::disk_full if not even a stretch fits.
  /// For the errors of a file that the run leaves, see stretch_pacer.hpp.
  task<nothing> store();

private:
  /// The state of one read.
  struct reading {
    piece_usage usage;
    std::unordered_set<std::size_t> seen{}; ///< hashes of the CIDs; a collision only miscounts
    uploaded dag{};
    std::string etag{};
  };

  result<std::uint64_t> choose_stretch_size() const;
  task<nothing> read_and_record();
  task<nothing> begin_reading();
  status check_size() const;
  task<nothing> load_offsets(std::vector<placement> parts);
  task<nothing> read_blocks();
  task<nothing> place(std::vector<file_block> blocks);
  task<nothing> drain_pieces();
  task<nothing> append(const file_block& block);
  task<nothing> seal_stretch(cid root);
  task<std::vector<placement>> await_pieces(content_id id);
  task<bool> remove_unused_stretches(std::uint64_t max_kept_bytes);
  task<nothing> record();
  content new_content(const content_id& id, std::string name, const uploaded& dag) const;
  task<nothing> commit(build_transaction build) const { return pacer_.commit(std::move(build)); }

  stretch_job job_;
  file_settings settings_;
  folder_sync::planned_file& file_;
  std::string chunker_;
  stretch_progress progress_;
  stretch_pacer pacer_{job_.run, settings_, file_, progress_};
  std::optional<reading> reading_;
  std::optional<stretch_writer> writer_;
  std::uint64_t stretch_size_ = 0;
  bool may_repeat_ = false; ///< this read has waited for room, or has lost a piece
};

} // namespace weir::queue
