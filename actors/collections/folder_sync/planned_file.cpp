#include "actors/collections/folder_sync/planned_file.hpp"

#include "storage/datasets/source_folder.hpp"
#include "storage/support/steady_file.hpp"
#include "storage/unixfs/cid_hasher.hpp"

#include <fcntl.h>

namespace weir::folder_sync {

namespace {

std::string seconds_text(const timespec& time) {
  return std::to_string(time.tv_sec) + "." + std::to_string(1'000'000'000 + time.tv_nsec).substr(1);
}

error changed_while_read() {
  return fail(errc::changed, "The file changed while it was being read.");
}

std::size_t quick_hash(bytes_view data) {
  return std::hash<std::string_view>{}(as_text(data));
}

} // namespace

std::string mtime_of(const struct stat& about) {
  return seconds_text(about.st_mtim);
}

std::string change_stamp_of(const struct stat& about) {
  return seconds_text(about.st_ctim) + "/" + std::to_string(about.st_ino);
}

error failure_of(const std::string& disk_path, const error& why) {
  return fail(why.code, why.message.empty() ? std::string{info(why.code).title} : why.message,
              datasets::printable_path(disk_path));
}

listed_place place_in(const std::string& source, const struct stat& folder) {
  return {source.find_last_not_of('/') + 1, folder.st_dev};
}

bool has_vanished(const std::string& disk_path, const listed_place& place, const error& why) {
  struct stat about {};
  const auto is_missing = [] { return errno == ENOENT || errno == ENOTDIR; };
  const bool was_missing = why.code == errc::not_found && why.value == disk_path; // its name may be in use again
  const bool is_of_file = why.code == errc::io || why.code == errc::changed;
  if (!was_missing && (!is_of_file || ::lstat(disk_path.c_str(), &about) == 0 || !is_missing()))
    return false;
  for (auto slash = disk_path.rfind('/'); slash != std::string::npos && slash >= place.source_size;
       slash = slash == 0 ? std::string::npos : disk_path.rfind('/', slash - 1)) {
    if (::stat(disk_path.substr(0, slash + 1).c_str(), &about) == 0)
      return about.st_dev == place.device;
    if (!is_missing())
      break;
  }
  return false;
}

result<live_reader> live_reader::open(planned_file& f) {
  live_reader reader;
  reader.file_ = &f;
  if (f.kind == file_kind::file) {
    auto& about = reader.opened_;
    reader.fd_ = file_descriptor{::open(f.disk_path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)};
    if (!reader.fd_ || ::fstat(reader.fd_.get(), &about) != 0) {
      const auto why = os_error(errno, "The file cannot be read", f.disk_path);
      return fail(why.code == errc::not_found ? why.code : errc::io, why.message, f.disk_path); // not the node's
    }
    if (!S_ISREG(about.st_mode))
      return changed_while_read();
    if (struct stat now{};
        has_wrong_size(reader.fd_.get(), about) && ::fstat(reader.fd_.get(), &now) == 0 && is_unchanged(about, now))
      return fail(errc::unsupported, "The file does not report its real size.");
    f.size = static_cast<std::uint64_t>(about.st_size);
    f.mtime = mtime_of(about);
    if (f.mode)
      f.mode = about.st_mode & ALLPERMS;
    f.change_stamp = f.size > 0 && !f.attributes.empty() ? change_stamp_of(about) : std::string{};
  }
  return reader;
}

/// Returns fewer bytes if the file has become shorter.
result<bytes> live_reader::read_range(std::uint64_t offset, std::uint64_t size) const {
  if (!fd_)
    return to_bytes(as_bytes(file_->target).subspan(offset, size));
  bytes data(size);
  WEIR_TRY(const auto got, read_at(fd_.get(), data, offset, file_->disk_path));
  data.resize(got);
  return data;
}

result<bytes> live_reader::read(std::uint64_t max) {
  const auto wanted = std::min(max, file_->size - position_);
  WEIR_TRY(auto data, read_range(position_, wanted));
  position_ += data.size();
  reads_.emplace_back(data.size(), quick_hash(data));
  if (data.size() == wanted && !at_end())
    return data;
  WEIR_TRY(file_->change, at_end() ? find_change() : file_change::rewritten);
  if (file_->change != file_change::rewritten)
    return data;
  if (!file_->accepts_rewrite())
    return changed_while_read();
  file_->size = position_;
  file_->change_stamp = busy_stamp;
  return data;
}

result<file_change> live_reader::find_change() const {
  const auto reads_the_same = [this]() -> result<bool> {
    std::uint64_t offset = 0;
    for (const auto& [size, hash] : reads_) {
      WEIR_TRY(const auto again, read_range(offset, size));
      if (quick_hash(again) != hash)
        return false;
      offset += size;
    }
    return true;
  };
  return fd_ ? find_file_change(fd_.get(), opened_, reads_the_same) : file_change::none;
}

bool take_retry(planned_file& f, const status& outcome) {
  return !outcome && outcome.error().code == errc::changed && f.stores_busy && !std::exchange(f.is_retry, true);
}

result<std::optional<bytes>> read_small_file(planned_file& f, std::uint64_t max_size) {
  for (;;) {
    WEIR_TRY(auto file, live_reader::open(f));
    if (f.size > max_size)
      return std::optional<bytes>{};
    auto data = file.read(f.size);
    if (data)
      return std::optional{*std::move(data)};
    if (!take_retry(f, data.error()))
      return data.error();
  }
}

result<std::string> cid_of(planned_file f, const std::function<bool()>& is_cancelled) {
  WEIR_TRY(auto reader, live_reader::open(f));
  unixfs::cid_hasher hasher{f.chunker};
  while (!reader.at_end()) {
    if (is_cancelled && is_cancelled())
      return fail(errc::cancelled);
    WEIR_TRY(const auto data, reader.read(unixfs::cid_hasher::best_write_size));
    WEIR_CHECK(hasher.write(data));
  }
  return hasher.finish();
}

} // namespace weir::folder_sync
