#pragma once
// Unfinished multipart uploads and their parts, in two local tables. Each part holds its blocks in the ledger.
// Each upload has a reservation for its parts in the quota of its collection's owner.
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/reservation.hpp"
#include "messages/actors/collections.hpp"

#include <chrono>
#include <map>
#include <mutex>
#include <set>
#include <unordered_set>

namespace weir {
class disk_room;
}

namespace weir::collections {

inline constexpr std::uint32_t max_parts = 10'000;
/// An upload that gets no part for this long is discarded.
inline constexpr std::chrono::hours max_upload_idle{7 * 24};

/// errc::not_found.
result<multipart_upload> get_upload(const records::record_store& local, const collection_id& collection,
                                    const std::string& path, const std::string& id);
/// Visits the uploads whose path has the prefix, in the order of paths and ids, until `visit` returns false. It starts
/// after the upload `after_id` of `after_path`, or without an id after all uploads of that path.
status each_upload(const records::record_store& local, const collection_id& collection, const std::string& prefix,
                   const std::string& after_path, const std::string& after_id,
                   const std::function<bool(multipart_upload)>& visit);
/// In the order of their numbers.
result<std::vector<multipart_part>> parts_of(const records::record_store& local, const std::string& upload,
                                             std::uint32_t after = 0, std::size_t limit = max_parts);

/// When the upload has been idle for too long, or a lifecycle rule of its collection aborts it.
unix_ms expiry_of_upload(const records::reader& state, const multipart_upload& upload);

/// Changes the tables. Thread-safe; every function blocks on the disk.
class multipart_store {
public:
  multipart_store(std::shared_ptr<records::record_store> records, std::shared_ptr<block_ledger> ledger)
      : records_{std::move(records)}, ledger_{std::move(ledger)} {}

  /// Returns a store that has restored the reservations of the uploads on the disk.
  static std::shared_ptr<multipart_store> open(const std::shared_ptr<records::record_store>& records,
                                               const std::shared_ptr<block_ledger>& ledger);

  /// errc::not_found without the collection; errc::too_large beyond `accounts::max_multipart_uploads`.
  status begin(const multipart_upload& upload);
  /// Takes over the part's blocks, which are durable, and releases those of a part with the same number.
  /// The upload also takes over `room`, the reservation of the part. errc::disk_full beyond the quota, and the
  /// errors of the disk account if the parts together could not be packed.
  status add_part(const multipart_upload& upload, const multipart_part& part, accounts::reservation& room);

  /// Reserves the upload for the caller: its parts stay as they are until `unlock` or `discard`. errc::conflict when
  /// it is reserved already. `becomes` is the content that the parts are joined into.
  status lock(const multipart_upload& upload, const content_id& becomes = {});
  void unlock(const multipart_upload& upload);
  /// Removes a locked upload and releases its parts.
  status discard(const multipart_upload& upload);

  /// Whether the upload's collection was removed.
  bool is_orphaned(const multipart_upload& upload) const;
  /// Discards the orphaned uploads of a collection, or of all if the id is empty. Skips locked ones.
  status discard_orphans(const collection_id& collection);

  /// Discards the uploads that have been idle for too long. Returns when the next one expires; nothing without any.
  result<std::optional<unix_ms>> expire(unix_ms now);

private:
  /// The disk that the parts of one upload need. A leaf that several parts have counts once.
  struct parts_room {
    std::shared_ptr<disk_room> room;
    std::unordered_set<std::size_t> leaves; ///< hashes of their CIDs; a collision only miscounts
    std::uint64_t distinct = 0;             ///< the bytes of those leaves
  };
  using leaf_sizes = std::map<std::size_t, std::uint64_t>;

  result<multipart_upload> get_unlocked(const multipart_upload& upload) const;
  leaf_sizes leaves_of(const multipart_part& part) const;
  status grow_room(const multipart_upload& upload, const leaf_sizes& added);
  status release(const content_id& holder);
  parts_room& disk_room_of(const std::string& upload);
  void reserve(const multipart_upload& upload, const owner_id& owner);

  std::shared_ptr<records::record_store> records_;
  std::shared_ptr<block_ledger> ledger_;
  std::mutex begin_mutex_; ///< makes counting and adding an upload one step
  std::mutex mutex_;
  std::set<std::string> locked_;
  std::map<std::string, accounts::reservation> reservations_; ///< by the id of the upload
  std::map<std::string, parts_room> disk_rooms_;              ///< the same
};

} // namespace weir::collections
