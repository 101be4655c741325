#pragma once
// Piece files as packs of the block store: the blocks of a piece that is here
// are served out of its file, and no loose copies of them are kept
// (docs/decisions/0015-pieces-are-packs.md). The service `local_store` brings
// the files and takes them away. Long, synchronous;
// thread-safe, one change at a time.
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/pieces/piece_keys.hpp"
#include "actors/support/release_permit.hpp"

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <shared_mutex>

namespace weir {

/// pieces/<cid>.piece
std::filesystem::path piece_path(const std::filesystem::path& folder, const cid& piece);
/// pieces/<cid>.plain: the plain CAR of an encrypted piece. It has another name than a piece file, so that code which
/// sends `piece_path` to a provider finds nothing.
std::filesystem::path plain_pack_path(const std::filesystem::path& folder, const cid& piece);
/// Whichever of the two exists, for reading blocks. Never send it to a provider.
std::filesystem::path local_piece_path(const std::filesystem::path& folder, const cid& piece);
std::filesystem::path local_piece_path(const std::filesystem::path& folder, const piece& p);
/// The piece whose file has this name; nothing for other files.
std::optional<cid> piece_named(const std::filesystem::path& file);

class piece_shelf : public std::enable_shared_from_this<piece_shelf> {
public:
  piece_shelf(std::shared_ptr<block_ledger> ledger, std::filesystem::path folder)
      : ledger_{std::move(ledger)}, folder_{std::move(folder)} {}

  block_ledger& ledger() { return *ledger_; }
  block_store& blocks() { return ledger_->blocks(); }
  /// The local file, which for an encrypted piece is plain and must not reach a provider. Use `path_for` to create one.
  std::filesystem::path path_of(const cid& piece) const;
  std::filesystem::path path_for(const piece& p) const;
  /// The digests of an encrypted piece's outer blocks, which can be computed again from its plain CAR.
  std::filesystem::path cid_list_path(const cid& piece) const;
  bool has_file(const cid& piece) const;
  /// The file is here and as long as it has to be.
  bool has_whole(const piece& p) const;
  /// Whether the file's bytes are the piece, as far as that was looked at (or
  /// it was written) since the node began. What is not known is for the
  /// `restore_piece` to find out before a provider is sent to the file.
  std::optional<bool> known_good(const cid& piece) const;
  /// Nothing: it has to be looked at again.
  void note_good(const cid& piece, std::optional<bool> good);
  /// When damage was last found in the file; no_epoch: not since the node began.
  epoch damaged_at(const cid& piece) const;
  void note_damage(const cid& piece, epoch now);
  /// Where a piece of the bucket is written before its CID is known.
  std::filesystem::path unfinished(const bucket_id& bucket) const;
  /// Pieces whose files are here.
  std::vector<cid> files() const;
  /// Files that nobody will finish: of buckets that are complete, and of
  /// downloads of pieces that are here or needed no longer.
  void remove_unfinished(const records::reader& state) const;

  /// As long as the answer lives the piece's file is not taken down, and one
  /// that comes stays. Waits for a change that is under way; letting it go
  /// waits for nothing.
  std::shared_ptr<const void> claim(const cid& piece);
  /// Called when the last claim of a piece is gone: a drop may have found it
  /// claimed. Set before anybody else uses the shelf; must be quick.
  void on_unclaimed(std::function<void(const cid&)> listener) { unclaimed_ = std::move(listener); }

  /// The file is here and durable: its blocks are served from it when this
  /// returns, and their loose copies are gone. Fine when it is a pack already,
  /// which is read anew if the file is `another` one than before.
  /// errc::malformed when it is no piece, errc::disk_full, errc::io.
  status put_up(const cid& piece, bool another = false);

  /// The file's blocks that somebody holds become loose; it is no pack any
  /// more and is deleted. Fine when it was no pack, or is not there. Nothing
  /// happens to a piece that is claimed, or for which `ask_gate` (called while
  /// nobody can claim it) has no permit. True when a file was deleted. `gone`,
  /// still while nobody can claim it, sees each piece that has no file afterwards.
  result<bool> take_down(const cid& piece, const std::function<std::optional<release_permit>()>& ask_gate,
                         const std::function<status()>& gone = {});

  /// Whether the file was claimed before it existed, and `note_recorded` has not been called since. A file that has
  /// neither this mark nor a record belongs to records that the node no longer has.
  bool is_own_build(const cid& piece) const;
  /// The piece has a record.
  void note_recorded(const cid& piece) const;

  /// All parts of a local content are in files that are packs: what it held
  /// one by one it holds no longer.
  status release_packed(const records::reader& state, const content_id& id);
  /// The same for contents that are all like the first. Returns false if one of them may still hold a block.
  /// `is_outdated` is asked before each block, which is kept if it returns true.
  result<bool> release_packed(const records::reader& state, std::span<const content_id> members,
                              const std::function<bool()>& is_outdated = {});

  /// Contents reference their blocks before they leave a piece, and until that is committed the references look like
  /// duplicates of its file. Keep the result for that time. It waits for the holders of `lock_moves`, and its end is
  /// reported like that of a claim.
  std::shared_ptr<const void> begin_move(const cid& piece);
  /// To release references, take this lock, read `moves`, and only then take the snapshot that decides.
  std::shared_lock<std::shared_mutex> lock_moves() { return std::shared_lock{moves_mutex_}; }
  /// The pieces that contents are leaving.
  std::multiset<cid> moves() const;

private:
  std::filesystem::path build_mark_of(const cid& piece) const;
  bool serves(const cid& piece) const;
  bool claimed(const cid& piece) const;
  void let_go(const cid& piece);

  std::shared_ptr<block_ledger> ledger_;
  std::filesystem::path folder_;
  std::mutex mutex_; ///< of the shelf; whoever claims holds it, too
  mutable std::mutex claims_mutex_;
  std::map<cid, int> claims_;
  std::multiset<cid> moves_; ///< guarded by `claims_mutex_`
  std::shared_mutex moves_mutex_;
  mutable std::mutex good_mutex_;
  std::map<cid, bool> good_;
  std::map<cid, epoch> damaged_;
  std::function<void(const cid&)> unclaimed_;
};

/// Whether the file is the piece's local file. errc::io, errc::not_found, and the error of `go_on`. For an encrypted
/// piece also errc::precondition without its key, and errc::disk_full.
result<bool> is_piece(const std::filesystem::path& file, const piece& p, const std::function<status()>& go_on,
                      const piece_keys& keys);
/// The same for a check that only reports. An unreadable file is damaged. Where an encrypted piece cannot be computed,
/// its blocks are verified.
result<bool> is_undamaged_piece(const std::filesystem::path& file, const piece& p, const std::function<status()>& go_on,
                                const piece_keys& keys);

} // namespace weir
