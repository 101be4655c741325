#pragma once
// The sink of a folder job: it reads this node's records, and writes through its services, on the actor of the run.
#include "actors/collections/entry_cache.hpp"
#include "actors/collections/folder_sync/sync_sink.hpp"
#include "actors/jobs/job_run.hpp"

#include <deque>

namespace weir::queue {

class local_sink final : public folder_sync::sync_sink {
public:
  using planned_file = folder_sync::planned_file;
  using upload_listener = folder_sync::upload_listener;

  /// `run` outlives it.
  local_sink(job_run& run, collection into);

  result<std::optional<folder_sync::stored_file>> find(const std::string& path) const override;
  result<std::string> next_path(const std::string& prefix, const std::string& after) const override;
  status each_file(const std::function<void(const folder_sync::listed_file&)>& visit) const override;

  task<nothing> open(folder_sync::plan_options& options) override;
  task<std::vector<status>> copy(std::span<const planned_file> files) override;
  task<nothing> store(std::span<planned_file> files, upload_listener& listener) override;
  task<nothing> store_deferred(upload_listener& listener) override;
  status check_deletion(const folder_sync::sync_plan& plan) override;
  task<std::vector<status>> remove(std::span<const std::string> paths) override;
  task<nothing> close(const folder_sync::run_report& report, const status& done) override;
  std::uint64_t sent_bytes() const override { return sent_; }

private:
  /// The error of one file, as opposed to the error of a task, which is the node's.
  struct file_outcome {
    status stored;
  };

  /// Files that have been read and not sent.
  struct file_batch {
    put_small_objects request;
    std::vector<planned_file*> files;
    std::size_t size = 0;
  };

  /// The node stores it while the next files are read.
  struct sent_batch {
    file_batch batch;
    task<object_outcomes> outcomes;
  };

  template <class Request>
  task<typename Request::response> ask(Request request) const;
  result<bool> needs_source(const content_id& id) const;
  task<nothing> begin_run();
  bool must_wait(const planned_file& f) const;
  new_object object_of(const planned_file& f) const;
  task<nothing> store_file(planned_file& f, upload_listener& listener);
  task<nothing> store_each(std::span<planned_file> files, upload_listener& listener);
  task<nothing> send_batch(file_batch& open, upload_listener& listener);
  task<nothing> flush_batches(upload_listener& listener);
  task<nothing> finish_oldest_batch(upload_listener& listener);
  task<object_outcomes> put_when_room(put_small_objects batch);
  task<nothing> send_alone(planned_file& f, upload_listener& listener);
  task<file_outcome> stream(planned_file& f, upload_listener& listener);
  // These three and `store_deferred` are in local_sink_stretches.cpp.
  bool can_use_stretches(const planned_file& f) const;
  result<bool> has_stretches(const planned_file& f) const;
  task<nothing> store_in_stretches(planned_file& f, upload_listener& listener);
  task<nothing> wait_for_room(error why, std::uint64_t size);
  void finish(const planned_file& f, const status& stored, upload_listener& listener);

  job_run& run_;
  const collection into_; ///< as it was before the run
  const sync_origin origin_;
  mutable collections::entry_cache entries_; ///< cleared by each write
  bool may_need_sources_ = true;             ///< else no content was lost when the run began
  folder_sync::plan_options options_;
  std::string trigger_;
  std::uint64_t number_ = 0; ///< of the collection's run, once that is recorded
  std::uint64_t sent_ = 0;
  std::string logged_wait_;
  std::vector<planned_file> oversized_; ///< for `store_deferred`

  file_batch small_;
  file_batch leaves_; ///< the larger files that are one block
  std::deque<sent_batch> sent_batches_;
};

} // namespace weir::queue
