#include "storage/datasets/car_generator.hpp"

#include "messages/types/ids.hpp"
#include "storage/datasets/car_layout.hpp"
#include "storage/import/file_intake.hpp"
#include "storage/support/batch_reader.hpp"
#include "storage/support/live_file.hpp"

#include <fcntl.h>
#include <set>

namespace weir::datasets {

namespace {

/// Passes a file's leaves on at once, and holds its other nodes back until the last leaf is written.
class leaves_first_sink : public block_sink {
public:
  explicit leaves_first_sink(block_sink& out) : out_{out} {}

  /// Returns the bytes that the nodes take in the CAR.
  result<std::uint64_t> write_nodes() {
    std::uint64_t size = 0;
    for (const auto& [id, block] : std::exchange(nodes_, {})) {
      WEIR_CHECK(out_.put(id, block));
      size += frame_size(block.size());
    }
    return size;
  }

private:
  status write(const cid& id, bytes_view block) override {
    if (id.codec() == codec::raw)
      return out_.put(id, block);
    nodes_.emplace_back(id, to_bytes(block));
    return {};
  }

  block_sink& out_;
  std::vector<std::pair<cid, bytes>> nodes_; ///< at most 3.3 MB, for 64 GiB
};

/// A name of 255 bytes that are all escaped has 1,530.
constexpr std::size_t max_escaped_name = 2048;

class car_generator {
public:
  /// The files of `busy` are copied before they are imported.
  car_generator(const generation_options& options, const std::set<std::string>& busy, source_folder source,
                car_builder& car, list_writer& manifest)
      : options_{options}, busy_{busy}, source_{std::move(source)}, car_{car}, manifest_{manifest}, sink_{car},
        tree_{car, unixfs::unixfs_v1_2025(), {.name_size = max_escaped_name}},
        files_{sink_, import_, [this](const std::string&, const auto& made) { return file_done(made); }, [] {}} {}

  result<cid> run(list_reader& plan) {
    std::string previous_folder; // an empty folder is content too
    for (;;) {
      WEIR_TRY(auto entry, plan.next());
      if (!entry)
        break;
      has_content_ = has_content_ || entry->kind == entry_kind::symlink || !is_below(entry->path, previous_folder);
      previous_folder = entry->kind == entry_kind::folder ? entry->path : "";
      WEIR_CHECK(add(std::move(*entry)));
    }
    outcome.is_empty = has_left_out_ && !has_content_ && previous_folder.empty();
    WEIR_CHECK(import_opened());
    WEIR_CHECK(files_.flush());
    WEIR_TRY(auto root, tree_.finish());
    return std::move(root.id);
  }

  generated_car outcome;
  std::string disturbed; ///< the path that changed while it was imported, which has spoilt the CAR

private:
  using part_sink = std::function<status(bytes_view)>;

  struct opened_file {
    list_entry entry;
    file_descriptor file;
    struct stat info;
  };

  status add(list_entry entry) {
    WEIR_CHECK(report_progress());
    if (entry.kind == entry_kind::file)
      return add_file(std::move(entry));
    WEIR_CHECK(import_opened());
    WEIR_CHECK(move_to(entry.path));
    WEIR_CHECK(files_.flush());
    if (entry.kind == entry_kind::folder)
      folder_ = entry.path;
    WEIR_CHECK(entry.kind == entry_kind::folder ? tree_.add_directory(entry.path)
                                                : tree_.add_symlink(entry.path, entry.target));
    return manifest_.add(entry);
  }

  /// Writes the folders that end before `path`, which frees their entries.
  status move_to(const std::string& path) {
    for (; !is_below(path, folder_); folder_.resize(parent_of(folder_).size())) {
      WEIR_CHECK(files_.flush());
      WEIR_CHECK(tree_.close_directory(folder_));
    }
    folder_ = parent_of(path);
    return {};
  }

  /// Returns a file without a name that has only the entry's part.
  result<file_descriptor> download(const list_entry& entry, struct stat& info) {
    return stage(info, [&](const part_sink& write) {
      return entry.stored_in.empty() ? options_.remote->read(entry, write) : options_.read_stored(entry, write);
    });
  }

  /// Returns a file without a name that has what `produce` writes.
  result<file_descriptor> stage(struct stat& info, const std::function<status(const part_sink&)>& produce) {
    if (!staging_) {
      const auto path = options_.lists / ("staging-" + make_uuid());
      WEIR_TRY(staging_, open_descriptor(path, O_RDWR | O_CREAT | O_EXCL, 0600));
      WEIR_CHECK(remove_file(path));
    }
    if (std::exchange(staged_, 0) > 0)
      WEIR_CHECK(cut_file(staging_.get(), 0, options_.lists));
    set_direct(staging_.get(), false); // the importer turns it on for large files
    const auto write = [this](bytes_view data) -> status {
      WEIR_CHECK(write_all_at(staging_.get(), data, std::exchange(staged_, staged_ + data.size()), options_.lists));
      return report_progress();
    };
    WEIR_CHECK(produce(write));
    file_descriptor copy{::fcntl(staging_.get(), F_DUPFD_CLOEXEC, 0)};
    if (!copy || ::fstat(copy.get(), &info) < 0)
      return os_error(errno, "The downloaded object could not be read", options_.lists);
    return copy;
  }

  result<file_descriptor> open_in_source(const list_entry& entry, struct stat& info, bool any_version) {
    if (!options_.remote)
      return source_.open_file(entry, info, any_version);
    auto wanted = entry;
    wanted.ctime = any_version ? 0 : entry.ctime;
    return download(wanted, info);
  }

  result<file_descriptor> open_file(const list_entry& entry, struct stat& info) {
    if (!entry.stored_in.empty())
      return options_.read_stored ? download(entry, info) : fail(errc::not_found);
    if (options_.moved) {
      if (auto file = open_in_source(entry, info, false); file || !is_skippable(file.error()))
        return file;
      WEIR_TRY(const auto places, options_.moved(entry));
      for (const auto& place : places)
        if (auto file = open_in_source(place, info, false); file || !is_skippable(file.error()))
          return file;
    }
    return open_in_source(entry, info, options_.any_version);
  }

  std::string shown(const list_entry& entry) const { return printable_path(options_.source + "/" + entry.path); }

  status read_part(int fd, const list_entry& part, const part_sink& sink) const {
    constexpr std::uint64_t max_read = 1 << 20;
    bytes buffer;
    for (std::uint64_t done = 0; done < part.length; done += buffer.size()) {
      buffer.resize(std::min(max_read, part.length - done));
      WEIR_TRY(const auto got, read_at(fd, buffer, part.offset + done, shown(part)));
      WEIR_CHECK(got == buffer.size() ? sink(buffer) : changed_since_scan(shown(part)));
    }
    return {};
  }

  result<file_descriptor> copy_part(int fd, const list_entry& part, struct stat& info) {
    return stage(info, [&](const part_sink& write) { return read_part(fd, part, write); });
  }

  result<bool> matches_copy(int fd, const list_entry& file) const {
    bytes copied;
    std::uint64_t offset = 0;
    const auto compared = read_part(fd, file, [&](bytes_view data) -> status {
      copied.resize(data.size());
      WEIR_CHECK(read_at(staging_.get(), copied, std::exchange(offset, offset + data.size()), options_.lists));
      return std::ranges::equal(copied, data) ? report_progress() : changed_since_scan(shown(file));
    });
    return compared || compared.error().code == errc::changed ? result<bool>{compared.ok()} : compared.error();
  }

  /// Returns a copy of the file as it is now, and makes `entry` describe that.
  result<file_descriptor> copy_live_file(list_entry& entry, struct stat& info) {
    struct stat opened {};
    WEIR_TRY(const auto file, source_.open_file({.path = entry.path}, opened, true));
    auto now = entry;
    set_version(now, opened);
    now.length = now.size;
    const auto growth = now.size - std::min(now.size, entry.size);
    const auto room = growth == 0 ? 0 : growth + growth / 64 + 256; // with its frames and nodes
    if (room > *options_.max_growth - used_room_)
      return fail(errc::changed, "The file has grown by more than its CAR has room for.", shown(entry));
    WEIR_TRY(auto copy, copy_part(file.get(), now, info));
    WEIR_TRY(const auto change, find_file_change(file.get(), opened, [&] { return matches_copy(file.get(), now); }));
    if (change == file_change::rewritten)
      return fail(errc::changed, "The file was rewritten while it was being read.", shown(entry));
    used_room_ += room;
    outcome.growth += static_cast<std::int64_t>(now.size) - static_cast<std::int64_t>(entry.size);
    outcome.has_live_files = true;
    entry = std::move(now);
    return copy;
  }

  /// Sets `is_copy` if it returns a file that has only the entry's part.
  result<file_descriptor> open_or_copy(list_entry& entry, struct stat& info, bool& is_copy) {
    auto file = open_file(entry, info);
    is_copy = options_.remote || !entry.stored_in.empty();
    if (is_copy || (!file && file.error().code != errc::changed))
      return file;
    if (file && !busy_.contains(entry.path) && std::cmp_equal(info.st_size, entry.size))
      return file;
    is_copy = options_.any_version || (options_.max_growth && entry.length == entry.size);
    if (!is_copy)
      return file;
    if (options_.any_version) // the piece CID shows whether the bytes are the same
      return file ? copy_part(file->get(), entry, info) : file.error();
    auto copy = copy_live_file(entry, info);
    return !copy && copy.error().code == errc::changed ? copy_live_file(entry, info) : std::move(copy);
  }

  bool may_skip(const error& why) const {
    return (options_.skip_unreadable && is_skippable(why))
           || (options_.skips_changed && (why.code == errc::changed || why.code == errc::not_found));
  }

  status add_file(list_entry entry) {
    struct stat info {};
    bool is_copy = false;
    auto file = open_or_copy(entry, info, is_copy);
    const bool is_stored = !std::exchange(entry.stored_in, {}).empty();
    entry.stored_as.clear();
    if (!file && (is_stored ? is_skippable(file.error()) : may_skip(file.error()))) {
      if (!is_stored)
        outcome.skipped.add(entry.path, file.error());
      has_left_out_ = true;
      outcome.skipped_files += entry.offset + entry.length == entry.size ? 1 : 0;
      outcome.skipped_bytes += entry.length;
      return {};
    }
    if (!file)
      return file.error();
    has_content_ = true;
    outcome.has_stored_parts |= is_stored;
    opened_file opened{std::move(entry), *std::move(file), info};
    if (is_copy || opened.entry.length != opened.entry.size || opened.entry.size > batch_reader::max_file_size) {
      WEIR_CHECK(import_opened());
      return import_file(opened, std::nullopt);
    }
    opened_.push_back(std::move(opened));
    return opened_.size() < batch_reader::max_files ? status{} : import_opened();
  }

  status import_opened() {
    std::vector<batch_reader::request> reads;
    reads.reserve(opened_.size());
    for (const auto& opened : opened_)
      reads.push_back({opened.file.get(), opened.entry.size});
    reader_.read(reads);
    for (std::size_t i = 0; i < reads.size(); ++i)
      WEIR_CHECK(import_file(opened_[i], reads[i].data));
    opened_.clear();
    return {};
  }

  status import_file(opened_file& opened, std::optional<bytes_view> data) {
    WEIR_CHECK(move_to(opened.entry.path));
    if (in_progress_.empty())
      next_offset_ = car_.size();
    const auto path = options_.source + "/" + opened.entry.path;
    const auto offset = opened.entry.offset, length = opened.entry.length;
    const source_file input{opened.file.get(), path, opened.info, data};
    in_progress_.push_back(std::move(opened.entry));
    auto added = length == input.size() ? files_.add(input) : files_.add_part(input, offset, length);
    if (added || added.error().code != errc::changed)
      return added;
    disturbed = path.substr(options_.source.size() + 1);
    return changed_since_scan(printable_path(path));
  }

  /// Files are completed in the order in which they were added, and are adjacent in the CAR.
  status file_done(const unixfs::imported& made) {
    auto entry = std::move(in_progress_.front());
    in_progress_.pop_front();
    if (made.size != entry.length)
      return changed_since_scan(printable_path(entry.path));
    WEIR_TRY(const auto nodes, sink_.write_nodes());
    entry.node = made.id;
    entry.car_offset = next_offset_;
    entry.car_length = leaf_frames_size(entry.length) + nodes;
    next_offset_ += entry.car_length;
    if (in_progress_.empty() && next_offset_ != car_.size())
      return fail(errc::internal, "A file is not where the manifest says.", printable_path(entry.path));
    WEIR_CHECK(tree_.add(entry.path, made));
    return manifest_.add(entry);
  }

  status report_progress() const { return options_.progress ? options_.progress(bytes_read_) : status{}; }

  tree_import_options import_options() {
    tree_import_options made;
    made.places = &car_;
    made.go_on = [this](const import_progress& done) {
      bytes_read_ = done.bytes;
      return report_progress();
    };
    return made;
  }

  const generation_options& options_;
  const std::set<std::string>& busy_;
  std::uint64_t used_room_ = 0; ///< of `max_growth`
  source_folder source_;
  std::vector<opened_file> opened_; ///< small files wait to be read together
  batch_reader reader_;
  file_descriptor staging_;
  std::uint64_t staged_ = 0;
  car_builder& car_;
  list_writer& manifest_;
  leaves_first_sink sink_;
  unixfs::directory_builder tree_;
  tree_import_options import_ = import_options();
  file_intake files_;
  std::string folder_;                 ///< the innermost folder that is open in `tree_`
  std::deque<list_entry> in_progress_; ///< small files wait to be hashed together
  std::uint64_t next_offset_ = 0;      ///< in the CAR, of the first of them
  std::uint64_t bytes_read_ = 0;
  bool has_content_ = false, has_left_out_ = false;
};

} // namespace

result<generated_car> generate_car(const cid& plan, const std::filesystem::path& output,
                                   const generation_options& options) {
  constexpr std::size_t max_restarts = 8;
  for (std::set<std::string> busy;;) {
    WEIR_TRY(auto entries, list_reader::open(options.lists, plan));
    WEIR_TRY(auto source, options.remote ? source_folder{} : source_folder::open(options.source));
    WEIR_TRY(const auto manifest, list_writer::create(options.lists));
    WEIR_TRY(const auto car, car_builder::create(output, cid::v1(codec::dag_pb, hash_code::sha2_256, sha256_digest{})));
    car_generator generator{options, busy, std::move(source), *car, *manifest};
    const auto root = generator.run(entries);
    const bool may_restart = (options.max_growth || options.any_version) && busy.size() < max_restarts;
    if (!root && may_restart && !generator.disturbed.empty() && busy.insert(generator.disturbed).second)
      continue;
    if (!root)
      return root.error();
    WEIR_TRY(generator.outcome.manifest, manifest->finish());
    WEIR_TRY(generator.outcome.car, car->finish(*root));
    return std::move(generator.outcome);
  }
}

} // namespace weir::datasets
