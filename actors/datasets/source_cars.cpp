#include "actors/datasets/source_cars.hpp"

#include "actors/datasets/car_files.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "messages/support/log.hpp"
#include "storage/datasets/car_outline.hpp"
#include "storage/encrypted/piece_regenerator.hpp"
#include "storage/support/copy_bytes.hpp"

#include <caf/send.hpp>

#include <algorithm>
#include <mutex>
#include <set>

#include <fcntl.h>

namespace weir::datasets {

namespace source_cars {

namespace fs = std::filesystem;

constexpr const char* subfolder = "outlines";
using part_sink = std::function<status(bytes_view)>;

/// The file gets its name only when it is complete. It is not synced, because its readers verify it.
status write_file(disk_account& disk, const fs::path& target, const std::function<status(const part_sink&)>& produce) {
  const auto unfinished = target.parent_path() / (make_uuid() + ".part");
  const auto write = [&]() -> status {
    WEIR_CHECK(make_folder(target.parent_path(), 0700));
    WEIR_TRY(const auto room, disk.reserve(disk_use::index, 0, {unfinished}));
    WEIR_TRY(const auto out, open_descriptor(unfinished, O_WRONLY | O_CREAT | O_EXCL, 0600));
    std::uint64_t size = 0;
    WEIR_CHECK(produce([&](bytes_view data) -> status {
      WEIR_CHECK(room->grow_to(size += data.size()));
      return write_all(out.get(), data, unfinished);
    }));
    return rename_file(unfinished, target);
  };
  auto written = write();
  if (!written)
    (void)remove_file(unfinished);
  return written;
}

void log_failure(const status& saved, const cid& root) {
  if (!saved)
    spdlog::warn("CAR {}: its outline cannot be saved, so a range of it costs a generation: {}", root.text(),
                 to_string(saved.error()));
}

/// Holds no descriptor between reads, so that the source can be unmounted or replaced.
leaf_source folder_source(std::string root, bool any_version) {
  return [root = std::move(root), any_version](const list_entry& part, std::span<std::uint8_t> out) -> status {
    WEIR_TRY(auto folder, source_folder::open(root));
    struct stat info {};
    WEIR_TRY(const auto file, folder.open_file(part, info, any_version));
    const auto path = root + "/" + printable_path(part.path);
    WEIR_TRY(const auto got, read_at(file.get(), out, part.offset, path));
    return got == out.size() ? status{} : changed_since_scan(path);
  };
}

leaf_source object_source(const source_car_parts& parts, std::string root) {
  return [backends = parts.backends, stopping = parts.stopping, root = std::move(root),
          remote = std::shared_ptr<remote_source>{}](const list_entry& part,
                                                     std::span<std::uint8_t> out) mutable -> status {
    if (!remote) {
      WEIR_TRY(remote, open_remote_source(backends.get(), root));
      remote->check_cancelled = [stopping] { return *stopping ? status{fail(errc::cancelled)} : status{}; };
    }
    return remote->read(part, [&out](bytes_view data) {
      copy_bytes(data, out.data());
      out = out.subspan(data.size());
      return status{};
    });
  };
}

/// Reads a file where a rescan has found it. Where none has, the error is that of its first path.
leaf_source moved_source(moved_files moved, leaf_source exact, leaf_source first) {
  return [moved = std::move(moved), exact = std::move(exact),
          first = std::move(first)](const list_entry& part, std::span<std::uint8_t> out) -> status {
    WEIR_TRY(const auto places, moved(part));
    for (const auto& place : places)
      if (auto read = exact(place, out); read || !is_skippable(read.error()))
        return read;
    return first(part, out);
  };
}

/// The data sets that have the CAR. Each has its own outline, and its own source.
struct car_origins {
  cid root; ///< of the plain CAR
  std::vector<fs::path> folders;
  std::vector<leaf_source> sources;
};

result<car_origins> origins_of(const records::reader& state, const source_car_parts& parts, const cid& piece_id) {
  car_origins found;
  WEIR_TRY(const auto marks, sources_of_piece(state, piece_id));
  for (const auto& mark : marks) {
    WEIR_TRY(const auto set, state.find<dataset>(mark.dataset));
    if (!set)
      continue;
    WEIR_TRY(const auto car, state.get<content>(mark.content));
    const auto& path = set->value.path;
    found.root = car.value.cid;
    found.folders.push_back(parts.folder / mark.dataset);
    const auto source = [&](bool any_version) {
      return is_remote_source(path) ? object_source(parts, path) : folder_source(path, any_version);
    };
    found.sources.push_back(source(true));
    if (set->value.path_list.empty())
      continue;
    WEIR_TRY(const auto cars, generations_of(state, mark.dataset));
    if (const auto g = std::ranges::find(cars, mark.content, [](const auto& row) { return row.value.content; });
        g != cars.end())
      found.sources.push_back(
          moved_source(find_moved_files(found.folders.back(), set->value.path_list, g->value.manifest), source(false),
                       source(true)));
  }
  return found;
}

class open_car {
public:
  open_car(source_car_parts parts, piece p) : parts_{std::move(parts)}, piece_{std::move(p)} {}

  status open(const fs::path& lists, const car_origins& origins, car_form form) {
    files_ = {outline_path(lists, origins.root), outline_path(lists, piece_.root)};
    WEIR_TRY(plain_, outlined_car::open(files_[0], origins.root, origins.sources));
    if (parts_.bypasses_cache)
      plain_->bypass_cache();
    if (!piece_.encrypted || form == car_form::plain)
      return {};
    WEIR_TRY(const auto key, find_piece_key(parts_.keys, piece_));
    const auto read_plain = [this](std::uint64_t offset, std::span<std::uint8_t> out) {
      return read_source(offset, out);
    };
    WEIR_TRY(outer_, encrypted::piece_regenerator::open(envelope_of(piece_), {&key, 1}, files_[1], read_plain));
    return {};
  }

  result<bytes> read(std::uint64_t offset, std::size_t length) {
    const std::lock_guard lock{mutex_};
    bytes data(length);
    const auto done = outer_ ? outer_->read(offset, data) : read_source(offset, data);
    if (done)
      return data;
    if (done.error().code != errc::malformed)
      return done.error();
    for (const auto& file : files_)
      (void)remove_file(file);
    return fail(errc::unreachable, "The outline of the CAR was damaged, and is written again. Repeat the request.",
                piece_.cid.text());
  }

private:
  status read_source(std::uint64_t offset, std::span<std::uint8_t> out) {
    if (*parts_.stopping)
      return fail(errc::shutting_down, "The node is stopping.");
    auto done = plain_->read(offset, out);
    if (!done && parts_.supplier)
      caf::anon_send(parts_.supplier, report_source_error{piece_.cid, done.error()});
    return done;
  }

  source_car_parts parts_;
  piece piece_;
  std::array<fs::path, 2> files_; ///< the outline and the CID list; the same file for a plain piece
  std::mutex mutex_;
  std::optional<outlined_car> plain_;
  std::optional<encrypted::piece_regenerator> outer_;
};

} // namespace source_cars

std::filesystem::path outline_path(const std::filesystem::path& lists, const cid& root) {
  return lists / source_cars::subfolder / root.text();
}

void save_outline(disk_account& disk, const std::filesystem::path& lists, const generated_car& made,
                  const std::filesystem::path& car) {
  const auto produce = [&](const source_cars::part_sink& sink) -> status {
    WEIR_TRY(auto manifest, list_reader::open(lists, made.manifest));
    return write_outline(std::move(manifest), car, made.car.root, made.car.size, sink);
  };
  source_cars::log_failure(source_cars::write_file(disk, outline_path(lists, made.car.root), produce), made.car.root);
}

void save_cid_list(disk_account& disk, const std::filesystem::path& lists, const cid& outer_root,
                   const std::filesystem::path& cid_list) {
  const auto produce = [&cid_list](const source_cars::part_sink& sink) -> status {
    WEIR_TRY(const auto data, read_small_file(cid_list, 64 << 20)); // that of the largest piece has 32 MiB
    return sink(as_bytes(data));
  };
  source_cars::log_failure(source_cars::write_file(disk, outline_path(lists, outer_root), produce), outer_root);
}

status save_outline_file(disk_account& disk, const std::filesystem::path& lists, const cid& root,
                         const std::function<result<std::string>(std::uint64_t offset)>& next) {
  return source_cars::write_file(disk, outline_path(lists, root), [&next](const auto& sink) -> status {
    for (std::uint64_t offset = 0;;) {
      WEIR_TRY(const auto part, next(offset));
      if (part.empty())
        return {};
      WEIR_CHECK(sink(as_bytes(part)));
      offset += part.size();
    }
  });
}

void remove_unused_outlines(const records::reader& state, const std::filesystem::path& lists,
                            const std::string& dataset_id) {
  std::error_code code;
  std::filesystem::directory_iterator files{lists / source_cars::subfolder, code};
  if (code)
    return;
  const auto generations = generations_of(state, dataset_id);
  if (!generations)
    return;
  std::set<std::string> needed;
  for (const auto& [g, written] : *generations)
    if (const auto p = g.done() ? state.get<piece>(g.piece) : fail(errc::not_found))
      needed.insert({g.root.text(), p->value.root.text()});
  for (; !code && files != std::filesystem::directory_iterator{}; files.increment(code))
    if (!needed.contains(files->path().filename().string()))
      (void)remove_file(files->path());
}

result<outer_car_reader> open_source_car(const records::reader& state, const source_car_parts& parts, const piece& p,
                                         car_form form) {
  WEIR_TRY(const auto origins, source_cars::origins_of(state, parts, p.cid));
  status opened = fail(errc::not_found, "No data set has a source for this CAR.", p.cid.text());
  for (const auto& lists : origins.folders) {
    auto car = std::make_shared<source_cars::open_car>(parts, p);
    opened = car->open(lists, origins, form);
    if (opened)
      return outer_car_reader{[car](std::uint64_t offset, std::size_t length) { return car->read(offset, length); }};
  }
  return opened.error();
}

} // namespace weir::datasets
