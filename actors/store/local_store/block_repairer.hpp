#pragma once
// Repairs the blocks that readers report. It reads every copy again first, and emits store.damaged if one is unusable.
// The verified block comes from another local copy, a member or a provider. It overwrites the damaged copies, and
// store.repaired follows. A piece file that stays damaged is restored as a whole.
//
// A repair that fails is repeated with back-off. The list does not survive a restart: the next read or scrub reports
// the block again, and an unpacked content keeps its problem.
#include "actors/store/local_store/block_copies.hpp"
#include "actors/store/local_store/incomplete_contents.hpp"
#include "actors/store/local_store/piece_restorer.hpp"
#include "messages/actors/content.hpp"

#include <deque>

namespace weir::local_store {

class block_repairer {
public:
  /// The service's items that `reconcile` takes.
  static constexpr const char *load_key = "incomplete contents", *changes_key = "changes to damaged blocks",
                              *retry_key = "damaged blocks", *members_key = "contents without a member";

  block_repairer(const store_parts& parts, piece_restorer& pieces) : parts_{parts}, pieces_{pieces} {}

  /// `intact` may be null.
  void report(const cid& block, chunk intact = {});
  /// Ends when every reported block has been tried.
  task<nothing> await_idle();
  /// Fetches the blocks that a content or a pin references and this node lacks. The error is that of the first block
  /// that no source has.
  task<nothing> complete(content_id holder);

  /// Blocks were stored or released, which may have ended a repair.
  void on_blocks_changed();
  static bool takes(const std::string& key);
  task<nothing> reconcile(const std::string& key);

private:
  /// More reports are dropped. The blocks are reported again when they are read.
  static constexpr std::size_t max_blocks = 65'536;
  /// The most blocks from readers that are kept in memory.
  static constexpr std::size_t max_supplied = 16;
  /// A failed repair is itself a change of the blocks, so only this many follow changes between two timed retries.
  static constexpr unsigned max_rechecks = 3;
  static constexpr std::chrono::minutes first_retry{1}, max_retry{6 * 60};

  struct damaged_block {
    cid name; ///< the CID that the reader used, for events
    bool is_queued = false, is_announced = false;
    bool awaits_piece = false; ///< the restore of its piece may still repair it, and reports its own failure
    block_copies copies{};     ///< of the last inspection, without the bytes
    unsigned rechecks = 0;
  };

  void start_queues();
  task<nothing> inspect_queued();
  task<nothing> fetch_queued();
  task<nothing> inspect(cid block);
  /// Resets `reader` when all providers of the block fail, and asks none without it.
  task<bytes> fetch(cid block, std::shared_ptr<piece_reader>& reader);
  task<nothing> rewrite(cid block, bytes intact);
  /// Returns whether it has begun a restore.
  bool restore_pieces(const std::vector<block_review::place>& damaged, bool is_rescued);
  void report_if_done();
  void finish(const cid& block, const status& outcome);
  task<nothing> record_as_missing(const cid& block);
  void schedule_retry();
  task<nothing> recheck_changed();
  void retry_all();
  task<nothing> complete_all(std::vector<content_id> ids);

  const store_parts& parts_;
  piece_restorer& pieces_;
  incomplete_contents incomplete_{parts_};
  std::map<cid, damaged_block> blocks_; ///< by raw CID; queued, or waiting for a retry
  std::map<cid, chunk> supplied_;
  std::deque<cid> to_inspect_, to_fetch_;
  bool is_inspecting_ = false, is_fetching_ = false, is_completing_ = false;
  std::size_t open_restores_ = 0; ///< of pieces, begun by `restore_pieces`
  std::vector<task_promise<nothing>> idle_waiters_;
  std::chrono::minutes retry_delay_ = first_retry;
};

} // namespace weir::local_store
