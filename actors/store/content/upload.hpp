#pragma once
// The importer: turns the bytes of uploads, objects, multipart parts and batches into blocks in the store. It blocks,
// so its callers are actors with a thread of their own. Memory: one chunk and the open nodes for each open file, and
// what waits to be hashed (chunk_queue.hpp). A restart releases the blocks of the ledger's unfinished uploads.
#include "actors/store/content/chunk_queue.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/reserved_sink.hpp"
#include "messages/actors/content.hpp"
#include "storage/import/car_intake.hpp"
#include "storage/unixfs/directory_builder.hpp"

#include <map>

namespace weir {

class steady_file;

struct upload_limits {
  std::size_t open_files = 64;     ///< of one upload
  std::uint64_t size = 1ull << 50; ///< bytes of one content
  std::size_t name = 1024;         ///< bytes
  std::uint64_t pack_after = large_upload;
  std::uint64_t referred_at_once = 1 << 30; ///< bytes of a file that are read in one call; whole MiBs
};

/// What the DAG of an upload came to.
struct uploaded {
  weir::cid cid;
  std::uint64_t size = 0, dag_size = 0, blocks = 0, files = 0;
};

/// The record of a new content whose blocks are stored. The content of an FFS instance is staged, whatever `settings`
/// say, because a storage config decides about its deals.
content make_content(const content_id& id, const open_upload& settings, const uploaded& dag, epoch now, unix_ms time);

class upload_session {
public:
  upload_session(block_ledger& ledger, content_id id, accounts::reservation& room, upload_limits limits = {});

  /// Imports each of `files`, of at most `max_chunk` bytes, as the content with the same index in `ids`. The result is
  /// that of one session for each, but they share their ledger writes and syncs, and reserve no quota.
  static result<std::vector<uploaded>> import_small(block_ledger& ledger, std::span<const content_id> ids,
                                                    std::span<const bytes_view> files);

  /// Cuts the files that are opened from now on with this chunker (storage/unixfs/cid_hasher.hpp). Not for `append`.
  void use_chunker(std::string_view name);
  /// With `car` the bytes are a CAR, and its root, or `root`, is the content.
  result<file_ticket> open(const std::string& path, bool car = false, const cid& root = {});
  status write(std::uint32_t file, const chunk& data);
  /// Appends a stored part of `size` bytes. Its leaves are reused unread where they fall on the file's chunk
  /// boundaries. Parts have their own reservation, so the session stops reserving. Not for a CAR or after `write`.
  status append(std::uint32_t file, const cid& part, std::uint64_t size);
  result<imported_file> close(std::uint32_t file);
  /// A file that stays where it is: its first part, then the next ones. The
  /// last gives the file out as `close` does; after an error it is forgotten.
  result<referred_file> refer(const std::string& path, const std::string& file);
  result<referred_file> refer_more(std::uint32_t file);
  /// The sender broke off: as if the file had never been opened.
  status abandon(std::uint32_t file);
  status add(const add_batch& batch);
  status add_symlink(const std::string& path, const std::string& target);
  status add_folder(const std::string& path);

  /// All files are closed: makes the tree and makes the blocks durable.
  result<uploaded> finish();
  /// Takes back what was written.
  status drop();

  /// Reserves the disk for the next bytes, as `write` does. Unlike a write, it can be repeated after a refusal. Of the
  /// earlier bytes, equal blocks count once.
  status take_room(std::uint64_t added, bool is_referred = false);

  /// The error of the owner's quota or of a disk that stays full, once it has refused data. A file that has to wait for
  /// room (disk_wait.hpp) only fails, and can be sent again.
  const status& admitted() const { return fits_ ? reserved_.admitted() : fits_; }

private:
  struct open_file_entry {
    std::string path;
    std::unique_ptr<unixfs::file_importer> importer;
    std::unique_ptr<chunk_queue> chunks;     ///< on their way to `importer`, if they are its leaves
    std::unique_ptr<car_intake> car;         ///< instead of both
    std::uint64_t size = 0;                  ///< bytes that came
    std::shared_ptr<steady_file> referred{}; ///< where they stay
    std::string referred_name{};
    status has_room{}; ///< a file that has lost a chunk takes no more
  };
  status append_node(unixfs::file_importer& importer, const cid& id, std::uint64_t& left);
  result<imported_file> close_car(car_intake& car);
  result<referred_file> read_referred(std::uint32_t file, open_file_entry& entry);
  status read_part(open_file_entry& entry);
  result<open_file_entry*> find(std::uint32_t file);
  status place(const std::string& path, const unixfs::child& leaf);
  status claim(const std::string& path);
  void forget(std::uint32_t file);
  /// What files that broke off left behind is let go of.
  result<uploaded> without_leftovers(uploaded made);

  block_ledger& ledger_;
  content_id id_;
  upload_limits limits_;
  unixfs::profile profile_ = unixfs::unixfs_v1_2025();
  held_sink sink_;
  accounts::reserved_sink reserved_; ///< in front of `sink_`
  disk_room disk_;
  status fits_;
  unixfs::directory_builder tree_;
  std::map<std::uint32_t, open_file_entry> open_;
  std::optional<unixfs::imported> only_file_; ///< the content is one file
  std::optional<uploaded> whole_;             ///< the content came as a CAR
  bool is_file_ = false;
  std::uint64_t inside_ = 0; ///< files, links and folders of a folder
  bool left_over_ = false;   ///< blocks of a file that is no part of it
  std::uint32_t last_ = 0;
  std::uint64_t size_ = 0, files_ = 0;
};

/// UTF-8, without control characters, not empty, within the limit.
status check_name(const std::string& name, std::size_t limit);

} // namespace weir
