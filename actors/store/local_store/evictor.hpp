#pragma once
// Deletes the local bytes that the records no longer need. Each deletion of a copy takes a permit of the release gate.
//
// - It releases the blocks of contents that are packed, offloaded or removed (block_release.hpp), and compacts the
//   block store's own packs.
// - It makes piece files packs of the block store, and deletes those that nothing needs (piece_eviction.hpp).
// - It records missing piece files, and has the blocks that were lost with them restored.
// - It has the twin of a duplicate read back first (twin_reader.hpp).
// - It offloads borrowed contents again (actors/model/pieces/borrowed.hpp).
//
// A start examines every set and every piece. What the gate holds back is tried again after a retrieval check, and
// every hour. Its passes are those of the service, and run one at a time.
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/local_store/block_release.hpp"
#include "actors/store/local_store/piece_eviction.hpp"
#include "actors/store/local_store/store_parts.hpp"
#include "actors/store/local_store/twin_reader.hpp"
#include "actors/support/piece_throttle.hpp"

namespace weir::local_store {

/// Asks for a pass over the piece, or without one for a compaction.
struct release_request {
  static constexpr auto service = service_ids::local_store;
  using response = nothing;
  cid piece{};
};

class evictor {
public:
  evictor(const store_parts& parts, deal_policy policy) : parts_{parts}, policy_{policy} {}

  static std::vector<event_kind> watched_events();
  /// Call it when this member has caught up with its cluster. Nothing is deleted before.
  void start();
  void wake(const cid& piece_id);
  task<bool> release(release_downloaded_car request);
  /// Searches for missing piece files, and for referenced blocks that are missing.
  void find_missing_files();
  void on_event(const event& e);
  void on_check_passed(const cid& piece_id);
  void on_tick(epoch now);
  task<nothing> reconcile(const std::string& key);

private:
  using piece_pass = std::shared_ptr<piece_eviction>;

  const domain& env() const { return parts_.env(); }
  void mark(const std::string& key) { parts_.owner.mark(key); }
  void mark_everything();
  void mark_all_pieces(unsigned steps);
  void mark_piece(const cid& id, unsigned steps);
  void mark_set(const std::string& key);
  void retry_retired_pieces();
  void on_dropped(const std::string& key, bool is_forced);
  void on_requeued(const std::string& key);
  void on_job_ended(const cid& root);
  void on_twins_read(const cid& subject);
  void retry_held();
  task<nothing> run_pass(const std::string& key);
  task<nothing> release_sets(bool all);
  task<nothing> survey_pieces();
  task<nothing> pass_over_piece(cid id);
  task<nothing> run_steps(piece_pass pass, unsigned steps);
  bool has_no_file_anywhere(const cid& id) const;
  task<nothing> record_loss(piece_pass pass);
  task<nothing> delete_or_regain(piece_pass pass);
  task<nothing> return_borrowed();
  task<nothing> commit_all(build_step next);

  const store_parts& parts_;
  deal_policy policy_;
  twin_reader twins_{parts_, [this](const cid& subject) { on_twins_read(subject); }};
  piece_throttle throttle_;
  std::map<cid, unsigned> due_;
  unsigned due_for_all_ = 0;
  std::set<std::string> changed_;
  std::set<std::string> forced_sets_; ///< those of them that were offloaded with `--force`
  held_contents held_sets_;
  std::set<cid> held_pieces_;
  std::map<cid, std::set<std::string>> awaited_checks_; ///< the keys of the held sets that wait for each piece
  std::set<cid> downloads_;                             ///< of truncated files, requested since the last retry
  std::set<cid> forced_pieces_;                         ///< of forced offloads, until their pass
  std::set<cid> unregistered_; ///< deleted files whose remaining contents the cluster does not replicate yet
  /// A read that has succeeded serves one pass. One that has failed stays as the reason why its file is held.
  std::map<cid, status> source_reads_;
  /// Counts the events that retry only the pieces in `held_pieces_`.
  std::uint64_t evidence_events_ = 0;
  epoch next_retry_ = no_epoch;
  bool is_ready_ = false; ///< this member has caught up with its cluster
  bool is_search_due_ = false, has_returned_ = false;
};

} // namespace weir::local_store
