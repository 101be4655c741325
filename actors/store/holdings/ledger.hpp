#pragma once
// Which content holds which block: so that removing a content drops only
// blocks that no other content needs. Lives in two local tables. A block is
// held before it is written, thus a loose block without a holder is nobody's,
// unless a damaged piece needs it (damaged_pieces.hpp).
// A content holds its blocks until its pieces are packs of the block store:
// from then on they live as long as the piece files. Thread-safe.
//
// Survives a restart: all of it, and the list of unfinished uploads, whose
// blocks `drop_leftovers` takes back.
#include "actors/support/release_permit.hpp"
#include "messages/actors/store.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/records/store.hpp"

#include <functional>
#include <mutex>
#include <span>
#include <unordered_set>

namespace weir {

class disk_account;
/// See disk_account.hpp.
std::shared_ptr<disk_account> make_disk_account();

struct kept_blocks {
  std::uint64_t blocks = 0, bytes = 0;
};

struct block_holding {
  content_id holder;
  cid block;
};

class block_ledger {
public:
  block_ledger(std::shared_ptr<records::record_store> records, std::shared_ptr<block_store> blocks)
      : records_{std::move(records)}, blocks_{std::move(blocks)} {}

  /// An upload begins; its holdings are leftovers until `finish_upload`.
  status start_upload(const content_id& id);
  status finish_upload(const content_id& id);

  /// From now on the block stays as long as the content holds it.
  status hold(const content_id& holder, const cid& id);
  // The same three for a batch, each with one write.
  status start_uploads(std::span<const content_id> ids);
  status finish_uploads(std::span<const content_id> ids);
  status hold_all(std::span<const block_holding> holdings);
  /// What was held so far survives a power cut.
  status sync();

  /// Lets go of all that the content holds, `except` some (as raw CIDs), and drops what nobody else holds.
  /// Returns the count of dropped blocks. Can be called again after a crash.
  /// Without `except`, a DAG that is being read keeps its blocks until `release_after_reads`.
  result<std::uint64_t> release(const content_id& holder, const std::function<bool(const cid&)>& except = {});
  /// The same for many holders, with one call of the listener. More holders make each one cheaper.
  result<std::uint64_t> release_all(std::span<const content_id> holders,
                                    const std::function<bool(const cid&)>& except = {});
  /// `release_all` for stored contents, whose blocks are a copy of them.
  result<std::uint64_t> release_copies(const release_permit& /* permit */, std::span<const content_id> ids) {
    return release_all(ids);
  }
  /// Drops the blocks that were kept for reads which have ended. The listener of `on_release` is told when it is due.
  status release_after_reads();
  /// Lets go of what the holder has beside the DAG: a sender that broke off left it behind.
  /// Reads the DAG's inner blocks. Says what is left.
  result<kept_blocks> keep_only(const content_id& holder, const cid& root);
  /// Called after a release of anything: packs may be mostly dead now.
  /// Set before anybody else uses the ledger; must be quick.
  void on_release(std::function<void()> listener) { released_ = std::move(listener); }
  /// Lets go of what removed contents still hold, then removes loose blocks
  /// that nobody holds and the dead part of the block store's own packs.
  /// Beside everything else: who needs a block holds it first.
  result<garbage> collect(const records::reader& state, const std::function<status()>& go_on);
  /// Returns what `collect` would remove now, and changes nothing.
  result<garbage> count_garbage(const records::reader& state, const std::function<status()>& go_on);
  /// Only the packs.
  result<store_compaction> compact(const std::function<status()>& go_on);
  /// The next holder in the order of their names; empty after the last.
  result<content_id> next_holder(const content_id& after) const;
  bool holds_anything(const content_id& holder) const;
  /// Of what it holds, the blocks that are not here; as raw CIDs. A piece that was lost takes them along.
  result<std::vector<cid>> lacking(const content_id& holder) const;
  /// Whether anybody holds the block.
  result<bool> held(bytes_view multihash) const;
  /// Keeps the blocks that are held, or that a damaged piece other than `leaving` needs. For one operation.
  block_store::keep_rule needed_blocks(const cid& leaving = {}) const;
  /// Contents that hold it; at most `limit`.
  result<std::vector<content_id>> holders(const cid& block, std::size_t limit) const;

  /// Uploads that neither finished nor have a record: from a run that died.
  status drop_leftovers(const records::reader& state);

  /// At the start, before anybody lets go of anything: the local tables may be
  /// lost, or end too early. Contents that are in no piece yet hold their DAGs
  /// again. If that cannot be done garbage and packs stay as they are.
  void hold_again(const records::reader& state);

  block_store& blocks() { return *blocks_; }
  disk_account& disk() { return *disk_; }

private:
  result<std::vector<std::string>> some_held(const content_id& holder, std::size_t limit,
                                             const std::string& after = {}) const;
  result<std::uint64_t> release_removed(const records::reader& state, const std::function<status()>& go_on);
  /// The content's rows came never to their end, or there are none.
  bool lacks_rows(const content_id& id) const;
  /// Returns whether a reference was missing. With `note_missing`, records a block that is not on this node.
  result<bool> hold_dag(const content& c, bool note_missing);
  /// Moves the holder's references to the open reads of its DAG. The caller holds `mutex_`, because a half-moved
  /// DAG would look as if no read needed it.
  status hand_over_to_readers(const content_id& holder);
  result<std::vector<content_id>> unfinished_uploads(const std::string& prefix = {}) const;
  /// Locks `mutex_` after a thread that waits here already, so that a long release does not starve uploads.
  std::unique_lock<std::mutex> lock_in_turn();

  std::shared_ptr<records::record_store> records_;
  std::shared_ptr<block_store> blocks_;
  std::shared_ptr<disk_account> disk_ = make_disk_account();
  std::mutex mutex_, next_turn_;
  std::function<void()> released_;
  status complete_; ///< of `hold_again`: a missing row means that nobody needs the block
};

/// What holds a block and begins with this is a pin, not a content.
inline constexpr std::string_view pin_holder_prefix = "pin:";

/// The local table of the contents that `hold_again` found incomplete: content id → the CID of a missing block.
inline constexpr const char* incomplete_contents_table = "incomplete-contents";

/// Loose blocks of an upload, in bytes; what comes after that goes into packs.
inline constexpr std::uint64_t large_upload = 64 << 20;

/// Sink of one upload: every block is held, counted once, and written: loose
/// at first, into packs once the upload is large. For one thread at a time.
class held_sink : public block_sink {
public:
  held_sink(block_ledger& ledger, content_id holder, std::uint64_t pack_after = large_upload)
      : ledger_{ledger}, holder_{std::move(holder)}, pack_after_{pack_after}, writer_{ledger.blocks().writer()} {}

  /// Blocks and holdings are durable.
  status commit();

  /// The raw leaves that come until `end_reference` are held and not written:
  /// they lie in this file, one after the other from `offset` on.
  status refer_to(const std::filesystem::path& file, std::uint64_t offset);
  void end_reference() { referring_ = false; }

  /// Holds and counts a block that the store has already, without reading it. errc::not_found.
  status hold_stored(const cid& id, std::uint64_t size);

  std::uint64_t blocks() const { return blocks_; }
  std::uint64_t size() const { return size_ + stored_size_; }
  /// Whether `blocks` and `size` include the block.
  bool has_counted(const cid& id) const { return seen_.contains(fingerprint(id)); }

private:
  status write(const cid& id, bytes_view block) override;
  status refer(const cid& id, std::uint64_t size, bool fresh);
  static std::uint64_t fingerprint(const cid& id);

  block_ledger& ledger_;
  content_id holder_;
  std::uint64_t pack_after_;
  bool packs_ = false;
  std::unique_ptr<block_writer> writer_;
  std::unique_ptr<reference_writer> references_; ///< once there is a file to refer to
  bool referring_ = false;
  std::uint64_t referred_to_ = 0;          ///< where in the file the next leaf begins
  std::unordered_set<std::uint64_t> seen_; ///< first bytes of digests; a collision only miscounts
  std::uint64_t blocks_ = 0, size_ = 0;
  std::uint64_t stored_size_ = 0; ///< of `hold_stored`, which is no reason to begin a pack
};

} // namespace weir
