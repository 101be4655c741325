#pragma once
// Decides when a file in stretches waits, and when its run leaves it: because of its path, its excludes or its job, or
// to let the next run pass. It looks after each sample of the free space, because no event tells of a deleted file.
//
// Each method ends with an error if the run must leave the file, and has then requested the next run. It is
// errc::not_found if the file is no longer one of the source, and otherwise has `continued_file_message`.
#include "actors/backup/stretches/stretch_records.hpp"
#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/jobs/job_run.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "actors/support/service/task.hpp"

namespace weir::queue {

/// What this run has done for the file.
struct stretch_progress {
  std::uint64_t read = 0;  ///< the bytes of the present read
  std::uint64_t added = 0; ///< those of its new stretches
  bool is_read = false;    ///< the read has reached the end, so the file is nearly stored
};

class stretch_pacer {
public:
  /// The next run reads the file from its start. It may do so once this run has added a 64th of what it has read.
  static constexpr std::uint64_t max_read_per_added = 64;
  /// A requested run also passes a file that only waits for room, but no more often than this between two stretches.
  static constexpr std::ptrdiff_t max_idle_passes = 3;

  /// The arguments outlive it.
  stretch_pacer(const job_run& run, const file_settings& settings, const folder_sync::planned_file& file,
                const stretch_progress& progress);

  task<nothing> check(bool is_waiting = false);
  /// Before a stretch: waits for the uploads that have waited for room so far.
  task<nothing> await_turn(std::uint64_t stretch_size);
  /// After the refusal `why`. The caller then tries the block again.
  task<nothing> await_block_room(error why, std::uint64_t size);
  task<nothing> await_packing_room(error why, std::uint64_t size);

  task<nothing> commit(build_transaction build) const;

private:
  enum class path_state : std::uint8_t { same, replaced, moved, deleted };

  path_state read_path_state() const;
  bool is_excluded(const job_settings& settings) const;
  result<std::string> find_passing_run(const records::reader& state, const queue_job& job, bool is_waiting) const;
  task<nothing> leave(std::string trigger, bool is_unwanted, error outcome);
  task<bool> await_sample(await_stretch_room request);
  void log_wait(const error& why);

  const job_run& run_;
  const file_settings& settings_;
  const folder_sync::planned_file& file_;
  const stretch_progress& progress_;
  file_descriptor inode_; ///< that the path had at first
  std::string logged_wait_;
};

} // namespace weir::queue
