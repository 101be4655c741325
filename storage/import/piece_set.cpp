#include "storage/import/piece_set.hpp"

#include "storage/car/car_file.hpp"
#include "storage/car/car_header.hpp"
#include "storage/hash/digest.hpp"
#include "storage/import/import_log.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"

#include <sys/stat.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

digest_table::key key_of(const cid& id) {
  const bool usual = id.hash_code() == hash_code::sha2_256 && id.digest().size() == sizeof(sha256_digest);
  return usual ? digest_table::key_of(id.digest()) : digest_table::key_of(sha2_256(id.multihash()));
}

result<std::pair<dev_t, ino_t>> inode_of(const fs::path& folder) {
  struct stat info;
  if (::stat(folder.c_str(), &info) < 0)
    return os_error(errno, "The folder could not be read", folder);
  return std::pair{info.st_dev, info.st_ino};
}

/// The same however the path is written.
std::string name_of(const fs::path& source) {
  std::error_code none;
  auto real = fs::canonical(source, none);
  return (none ? fs::absolute(source) : real).string();
}

class set_writer : public block_sink, public leaf_places {
public:
  set_writer(const fs::path& folder, const piece_set_options& o, import_log& log)
      : folder_{folder}, options_{o}, log_{log}, room_{unpadded_size_of(o.piece_size)}, seen_{folder
                                                                                              / "unfinished.blocks"} {}

  /// The blocks of the pieces that are there; a piece whose file is not what
  /// it was is made again, and all after it.
  status take_over() {
    for (std::size_t i = 0; i < log_.pieces().size(); ++i) {
      const auto& p = log_.pieces()[i];
      auto path = path_of(p.id);
      WEIR_TRY(bool whole, is_whole(path, p.car));
      if (!whole)
        return log_.forget_from(i);
      auto seen = [&](const car_entry& e) -> status {
        WEIR_CHECK(seen_.insert(key_of(e.id)));
        return {};
      };
      WEIR_CHECK(scan_car(path, {0, p.car.size, std::nullopt}, seen));
    }
    return {};
  }

  /// As far as the piece that is open has room for them.
  std::size_t places(std::size_t size, std::span<std::uint8_t*> out) override {
    if (!open_)
      return 0;
    const auto taken = open_->size() + max_digest_size, left = taken < room_ ? room_ - taken : 0;
    const auto frame = size + max_digest_size; // and its head, which is shorter than that
    return open_->places(size, out.first(std::min<std::uint64_t>(out.size(), left / frame)));
  }

  result<bool> holds(const cid& id) {
    if (id.hash_code() == hash_code::identity)
      return true;
    WEIR_TRY(auto found, seen_.find(key_of(id)));
    return found.has_value();
  }

  /// The last piece, which has the root. When every block was there already
  /// there is none to write, unless nothing was written at all.
  status finish(const cid& root) {
    if (!open_ && (!log_.pieces().empty()))
      return {};
    if (!open_)
      WEIR_CHECK(begin(root));
    return close(root.hash_code() == hash_code::identity || root_here(root) ? root : first_);
  }

private:
  fs::path path_of(const cid& piece) const { return folder_ / (piece.text() + ".car"); }
  bool root_here(const cid& root) const { return last_ == root; }

  /// The commitment is over all of its bytes.
  result<bool> is_whole(const fs::path& path, const built_car& car) const {
    std::error_code wrong;
    if (fs::file_size(path, wrong) != car.size || wrong)
      return false;
    status told;
    auto found =
        commp_of_file(path, [&] { return told = options_.import.go_on ? options_.import.go_on({}) : status{}; });
    WEIR_CHECK(told);
    return found && *found == car.commp;
  }

  status begin(const cid& first) {
    first_ = first;
    WEIR_TRY(open_, car_builder::create(folder_ / "unfinished.car", first, options_.workers));
    return {};
  }

  status close(const cid& root) {
    WEIR_TRY(auto car, open_->finish(root));
    open_.reset();
    set_piece made{piece_cid_v1(car.commp.root), car};
    WEIR_CHECK(name_piece_file(folder_ / "unfinished.car", path_of(made.id)));
    WEIR_CHECK(log_.add(made));
    if (options_.finished)
      options_.finished(made);
    return {};
  }

  status write(const cid& id, bytes_view block) override {
    WEIR_TRY(bool is_new, seen_.insert(key_of(id)));
    if (!is_new)
      return {};
    // Room for the longest header that the root may ask for in the end.
    if (!open_ || open_->size() + car_frame_size(id, block.size()) + max_digest_size > room_)
      WEIR_CHECK(next_piece(id, block.size()));
    last_ = id;
    return open_->put(id, block);
  }

  status next_piece(const cid& first, std::size_t size) {
    if (car_header({first}).size() + car_frame_size(first, size) > room_)
      return fail(errc::too_large, "A block does not fit into a piece of this size.", std::to_string(size),
                  std::to_string(room_));
    if (open_)
      WEIR_CHECK(close(first_));
    return begin(first);
  }

  const fs::path& folder_;
  const piece_set_options& options_;
  import_log& log_;
  std::uint64_t room_;
  digest_table seen_; ///< the blocks of all pieces
  std::unique_ptr<car_builder> open_;
  cid first_, last_;
};

} // namespace

std::string profile_text(const tree_import_options& o) {
  const auto& p = o.how;
  std::string out = p.chunks.text();
  for (std::uint64_t part :
       {std::uint64_t(p.cid_version), p.hash, std::uint64_t(p.raw_leaves),
        std::uint64_t(p.layout == unixfs::dag_layout::trickle), std::uint64_t(p.file_links),
        std::uint64_t(p.directory_links), std::uint64_t(p.hamt_fanout),
        std::uint64_t(p.measure == unixfs::directory_measure::block), p.shard_threshold, std::uint64_t(p.inline_limit),
        std::uint64_t(o.hidden), std::uint64_t(o.keep_mode), std::uint64_t(o.keep_mtime)})
    out += " " + std::to_string(part);
  return out;
}

result<piece_set> import_to_pieces(const fs::path& source, const fs::path& folder, const piece_set_options& options) {
  if (!valid_piece_size(options.piece_size))
    return fail(errc::invalid_argument, "The piece size is invalid.", std::to_string(options.piece_size),
                "powers of two from 128 B to 64 GiB");
  WEIR_CHECK(make_folder(folder));
  WEIR_TRY(auto own, inode_of(folder));
  if (auto read = inode_of(source); read && *read == own)
    return fail(errc::invalid_argument, "The output folder must differ from the source folder.", folder.string());
  auto fingerprint = profile_text(options.import) + " " + std::to_string(options.piece_size) + " "
                     + to_hex(as_bytes(name_of(source) + options.fingerprint));
  WEIR_TRY(auto log, import_log::open(folder, fingerprint, options.replace));
  set_writer writer{folder, options, *log};
  WEIR_CHECK(writer.take_over());
  WEIR_CHECK(log->take_leaves([&](const cid& id) { return writer.holds(id); }));
  piece_set out;
  out.resumed = log->pieces().size();
  auto import = options.import;
  import.not_this = own;
  import.places = &writer;
  import.memory = log.get();
  WEIR_TRY(out.whole, import_tree(source, writer, import));
  WEIR_CHECK(writer.finish(out.whole.id));
  out.pieces = log->pieces();
  WEIR_CHECK(log->remove());
  return out;
}

} // namespace weir
