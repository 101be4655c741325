#pragma once
// The one account of the node's disk space. Work reserves its room here before it writes. Thread-safe.
// The rules are in docs/internals/disk-space.md.
//
// A refusal is the error of disk_wait.hpp if the node will free enough room by itself, and otherwise errc::disk_full.
// Survives a restart: nothing. The free space is measured, and the rest is read from the records.
#include "actors/model/contents/disk_wait.hpp"
#include "actors/model/deals/upkeep_forecast.hpp"
#include "messages/types/result.hpp"

#include <atomic>
#include <chrono>
#include <filesystem>
#include <functional>
#include <list>
#include <memory>
#include <mutex>

namespace weir {

/// What room is for, which decides what it must leave free.
enum class disk_use : std::uint8_t {
  repair,  ///< a piece for a repair or a renewal; leaves only the room of the records
  packing, ///< the same
  index,   ///< adds no data bytes; leaves room for one packing
  restore, ///< leaves room for one packing and one fetched piece
  copy,    ///< of bytes that are stored already; leaves room for one packing or one fetched piece
  import,  ///< new data that is not packed, such as a pin or a CAR; leaves the reserve for upkeep, and `min-free`
  upload,  ///< the same, and its own packing counts
  parts,   ///< the parts of a multipart upload. They are written already, and will be packed as one content.
  /// A file that is being deleted. It loses its name before the file system has freed its blocks.
  deletion,
};

/// The contents that are stored and not packed yet.
struct packing_backlog {
  std::uint64_t bytes = 0;
  std::uint64_t largest_bucket = 0; ///< of an open one, the size at which it closes
};

/// The bytes that the node will free without a command, and those that it will not.
struct disk_outlook {
  std::uint64_t fetched = 0;     ///< piece files that are here only until their new copies are checked
  std::uint64_t blocked = 0;     ///< the same, but a person must act before they get those copies
  std::uint64_t leaving = 0;     ///< files of offloaded pieces that are not deleted yet
  std::uint64_t offloadable = 0; ///< with `keep-free`, the files whose contents are safe or on their way there
  std::uint64_t unpackable = 0;  ///< the part of the backlog that is blocked, or too small for the providers
  std::uint64_t unplaced = 0;    ///< with `min-free`, the local pieces that still wait for a first sound copy
  bool offloads = false;         ///< `keep-free` is in force

  std::uint64_t returning() const { return fetched + leaving + offloadable; }
};

/// Any thread calls these.
struct disk_sources {
  std::function<std::uint64_t()> free_bytes; ///< without the room that is kept for the records
  std::function<packing_backlog()> backlog = [] { return packing_backlog{}; };
  std::function<disk_outlook()> outlook = [] { return disk_outlook{}; };
  std::function<void()> on_shortage = [] {}; ///< see `take_shortage`; it must not call the account
  /// Reports the first refusal, and then each end of work that held room. It must not call the account.
  std::function<void()> on_change = [] {};
  /// Gives the reserve for upkeep from the free bytes, if work arrives before `set_forecast`.
  std::function<upkeep_forecast(std::uint64_t)> first_forecast{};
  /// Without a clock, nothing that the functions above return is cached.
  std::function<std::chrono::steady_clock::time_point()> clock{};
  std::uint64_t bucket_size = 0; ///< 0 on a node that does not pack
  std::uint64_t min_free = 0;
};

/// The bytes that a file takes on the disk; 0 if it does not exist.
std::uint64_t allocated_bytes(const std::filesystem::path& file);

class disk_room;

class disk_account : public std::enable_shared_from_this<disk_account> {
public:
  /// What a small file adds to a piece, besides its bytes.
  static constexpr std::uint64_t frame_overhead = 512;
  /// What a file adds to the records. It counts again for the packing, because the records keep room for a rebuild.
  static constexpr std::uint64_t file_overhead = 2048;
  /// What a packing may write beyond its reservation, into the room of the records.
  static constexpr std::uint64_t packing_allowance = 1 << 20;

  /// Call it before any actor starts. An account without it refuses nothing.
  void connect(disk_sources sources) { sources_ = std::move(sources); }
  bool is_connected() const { return sources_.free_bytes != nullptr; }

  /// Reserves `size` bytes. What `files` take on the disk counts as written.
  result<std::shared_ptr<disk_room>> reserve(disk_use use, std::uint64_t size,
                                             std::vector<std::filesystem::path> files = {});
  /// Admits a block that is written at once.
  status admit(disk_use use, std::uint64_t size);
  /// Whether an upload of this size would be admitted now. It reserves nothing.
  status check_upload(std::uint64_t size);
  /// Whether another program can write this much within `spare_room`. If not, it waits, and that is a shortage.
  status check_download(std::uint64_t size);

  /// The free bytes that neither a packing nor a fetched piece needs.
  std::uint64_t spare_room();
  /// The free bytes that are not reserved, measured now.
  std::uint64_t available();
  /// What the packing of the backlog needs.
  std::uint64_t packing_room();
  /// The room of running fetches, packings and deletions that is returned when they end.
  std::uint64_t working_room();
  /// The same without deletions, whose bytes `available` may include already.
  std::uint64_t running_room();
  /// Whether a packing or a deletion is running.
  bool is_freeing_room();
  /// Reads the records and lists the piece files.
  disk_outlook read_outlook() const { return sources_.outlook(); }

  /// The most that the work which had to wait since the last call still lacks. `on_shortage` reports the first wait.
  std::uint64_t take_shortage();
  /// Why an upload had to wait within the last minute; empty if none had to.
  std::string recent_wait();

  /// Whether work was refused, and no room has returned since.
  bool is_short();
  /// Measures, and returns true once if there is more room than at a refusal.
  bool take_returned_room();
  /// Reports that blocks or files may have been deleted.
  void note_freed();

  void set_forecast(upkeep_forecast made);
  upkeep_forecast forecast();
  /// The forecast's lead. The functions of `disk_sources` may call it.
  epoch_delta renewal_lead() const { return lead_.load(); }

private:
  friend disk_room;
  using time_point = std::chrono::steady_clock::time_point;

  struct entry {
    disk_use use;
    std::uint64_t size = 0;
    std::uint64_t unwritten = 0; ///< the part of `size` that the free space does not show yet
    std::uint64_t finished = 0;  ///< written, and no longer in `files`
    std::vector<std::filesystem::path> files{};
    bool was_refused = false;
  };
  /// New data of several uploads.
  struct new_data {
    std::uint64_t bytes = 0, largest = 0;
  };
  /// The disk at the time when all other work that can end by itself has ended.
  struct later_state {
    std::uint64_t room = 0;
    std::uint64_t packing = 0; ///< the room for packing that is still needed then
    std::uint64_t packed = 0;  ///< the new data of other work that has been packed until then
  };
  /// A reading of the records is reused for a multiple of the time that it took.
  template <class T>
  struct reading {
    T value{};
    std::optional<time_point> expires{};
  };

  time_point now() const { return sources_.clock ? sources_.clock() : time_point{}; }
  // These need the mutex.
  template <class T>
  bool refresh(reading<T>& cached, const std::function<T()>& read);
  void measure();
  void refresh_backlog();
  std::uint64_t unreserved() const;
  std::uint64_t total_of(disk_use use) const;
  std::uint64_t room_to_pack(new_data data) const;
  std::uint64_t packing_reserve(std::uint64_t added, std::uint64_t item) const;
  std::uint64_t to_leave_free(disk_use use, std::uint64_t packing, std::uint64_t min_free) const;
  status check(const entry& own, std::uint64_t size, std::uint64_t written);
  bool admit_small_object(const entry& own, std::uint64_t size, std::uint64_t written);
  status check_near_limit(const entry& own, std::uint64_t size, std::uint64_t written, std::uint64_t packing);
  later_state look_ahead(const entry& own, std::uint64_t size);
  error refuse(const entry& own, std::uint64_t written, const later_state& later, std::uint64_t min_free);
  error make_wait(disk_use use, std::uint64_t needed);
  void note_refusal();
  void set_unwritten(entry& e, std::uint64_t size);
  void note_written(std::uint64_t size);

  disk_sources sources_;
  std::mutex mutex_;
  std::list<entry> entries_;
  std::uint64_t free_ = 0; ///< as measured, less what was written since
  std::optional<time_point> measured_at_;
  std::uint64_t reserved_ = 0; ///< the sum of `unwritten`
  std::uint64_t open_ = 0;     ///< the sum of the sizes of uploads and parts
  reading<packing_backlog> backlog_;
  new_data ended_; ///< uploads since `backlog_` was read
  reading<disk_outlook> outlook_;
  bool is_outlook_outdated_ = false; ///< work has ended since it was read
  /// The blocks of a packed bucket are deleted a moment after its packing has ended.
  std::uint64_t settling_ = 0;
  time_point settled_at_{};
  std::uint64_t wanted_ = 0;                  ///< the unreserved bytes with which all waiting work would go on
  std::optional<std::uint64_t> refused_with_; ///< the fewest unreserved bytes at a refusal since room last returned
  std::uint64_t small_bytes_ = 0;             ///< of the small objects since an upload last fitted
  std::string wait_reason_;
  time_point waited_at_{};
  upkeep_forecast forecast_;
  std::atomic<epoch_delta> lead_{0};
};

/// A reservation, which is returned when it is destroyed. For one thread at a time.
class disk_room {
public:
  disk_room(disk_account& account, disk_use use, std::vector<std::filesystem::path> files = {});
  disk_room(const disk_room&) = delete;
  disk_room& operator=(const disk_room&) = delete;
  ~disk_room();

  /// Raises the total.
  status grow_to(std::uint64_t size);
  /// The same for bytes that take no space until they are packed.
  status grow_by_reference_to(std::uint64_t size);
  /// Sets the total of bytes that are on the disk already, without a check.
  void restore(std::uint64_t size);
  /// Reports how many bytes are on the disk so far, not counting the watched files.
  void set_written(std::uint64_t size);

private:
  status grow(std::uint64_t size, bool writes);

  std::shared_ptr<disk_account> account_;
  std::list<disk_account::entry>::iterator entry_;
};

} // namespace weir
