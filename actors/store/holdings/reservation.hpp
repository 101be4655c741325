#pragma once
// Takes room in an owner's quota before bytes are written, until they are in a record or are deleted again.
//
// Whether new bytes duplicate or replace stored ones is known only when they are committed. A reservation may therefore
// exceed the free quota by the size of something that the owner stores, and the commit decides. Only the part that fits
// keeps others out. Reservations are in memory and count on this member of a cluster.
#include "storage/records/groups/usage.hpp"
#include "storage/records/store.hpp"

namespace weir::accounts {

/// An upload up to this size is checked only when it is committed.
inline constexpr std::uint64_t unreserved_upload_bytes = 128 << 10;

/// For one thread at a time.
class reservation {
public:
  /// `becomes` is the content whose record takes the bytes over. `cancel` is called, from any thread, when the owner is
  /// deleted, and must not block.
  reservation(std::shared_ptr<records::record_store> store, owner_id owner, content_id becomes,
              std::function<void()> cancel = {});
  reservation(const reservation&) = delete;
  reservation& operator=(const reservation&) = delete;
  ~reservation();

  /// Changes the total. errc::disk_full beyond the quota, and errc::forbidden for a deleted user.
  status resize(std::uint64_t bytes);
  /// The same for the parts of a multipart upload, which may exceed the free quota only by the size of the object that
  /// they replace. Empties `part`, the reservation of the part that has arrived.
  status resize_parts(std::uint64_t bytes, std::uint64_t replaced, reservation& part);
  /// Sets the total of parts that are already on the disk.
  void restore_parts(std::uint64_t bytes);
  void release();

  void set_content(const content_id& becomes);
  /// Declares that `root` consists of the owner's contents and `bytes` of folders, so that its pin needs only those.
  void set_tree(const cid& root, std::uint64_t bytes);
  /// Declares that `credit` bytes are removed as soon as `root` is pinned.
  void set_successor(const cid& root, std::uint64_t credit);

  const owner_id& owner() const { return owner_; }
  std::uint64_t bytes() const { return entry_->bytes; }

private:
  status take(std::uint64_t bytes, std::uint64_t replaced, reservation* part);

  std::shared_ptr<records::record_store> store_;
  owner_id owner_;
  std::list<records::usage_reservations::entry>::iterator entry_;
};

/// The owner's bytes that fit in the quota and are not yet a content of `state` or of `committing`.
std::uint64_t reserved_bytes(const records::reader& state, const records::record_store& local, const owner_id& owner,
                             std::span<const mutation> committing = {});
/// The bytes of the folders that `set_tree` has declared for this root.
std::optional<std::uint64_t> tree_bytes(const records::record_store& local, const owner_id& owner, const cid& root);
/// The credit that `set_successor` has declared for this root, or 0.
std::uint64_t successor_credit(const records::record_store& local, const owner_id& owner, const cid& root);
std::size_t count_multipart_uploads(const records::record_store& local, const owner_id& owner);
/// Aborts the owner's open uploads.
void cancel_reservations(const records::record_store& local, const owner_id& owner);

} // namespace weir::accounts
