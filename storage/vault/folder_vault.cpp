#include "messages/types/ids.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"
#include "storage/support/file_system.hpp"
#include "storage/vault/timed_calls.hpp"
#include "storage/vault/vault_layout.hpp"
#include "storage/vault/vault_store.hpp"

#include <algorithm>
#include <cerrno>

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

namespace weir::vaults {

namespace {

namespace fs = std::filesystem;

constexpr const char* unfinished_folder = "tmp";
constexpr std::uint64_t min_part_size = 1 << 20;

/// Some network file systems cannot sync a folder, and make a name durable by themselves.
status sync_vault_folder(const fs::path& folder) {
  WEIR_TRY(const auto opened, open_descriptor(folder, O_RDONLY | O_DIRECTORY));
  if (file_system::current().fsync(opened.get()) == 0 || errno == EINVAL || errno == ENOTSUP)
    return {};
  return os_error(errno, "The vault's folder could not be synced", folder);
}

/// A file that is larger than its disk allows, as FAT32 does from 4 GiB on, goes on in further parts. The first is 1.
std::string part_name(const std::string& file, std::size_t number) {
  return number == 1 ? file : file + ".part" + std::to_string(number);
}

/// The last goes first, so that an interruption leaves none that the listing would not count.
status remove_parts(const fs::path& file, std::size_t first) {
  auto last = std::max<std::size_t>(first - 1, 1);
  for (std::error_code ignored; fs::exists(part_name(file, last + 1), ignored);)
    ++last;
  for (; last >= first; --last)
    WEIR_CHECK(remove_file(part_name(file, last)));
  return {};
}

status read_parts(const fs::path& file, std::uint64_t offset, std::span<std::uint8_t> out) {
  for (std::size_t number = 1; !out.empty(); ++number) {
    const auto part = open_descriptor(part_name(file, number), O_RDONLY);
    if (!part && number > 1 && part.error().code == errc::not_found)
      return fail(errc::corrupt, "The vault's file is truncated.", file.string());
    if (!part)
      return part.error();
    WEIR_TRY(const auto got, read_at(part->get(), out, offset, file));
    out = out.subspan(got);
    if (struct stat info{}; !out.empty() && ::fstat(part->get(), &info) == 0)
      offset -= std::min<std::uint64_t>(offset, info.st_size);
  }
  return {};
}

/// A new file with its parts.
struct unfinished_file {
  fs::path path;
  file_descriptor open{};
  std::size_t parts = 0;
  std::uint64_t part_size = 0;

  status add_part() {
    part_size = 0;
    WEIR_TRY(open, open_descriptor(part_name(path, ++parts), O_WRONLY | O_CREAT | O_EXCL));
    return {};
  }

  status write(bytes_view data) {
    while (!data.empty()) {
      const auto size = file_system::current().write(open.get(), data.data(), data.size());
      if (size >= 0) {
        part_size += size;
        data = data.subspan(size);
      } else if (errno == EFBIG && part_size >= min_part_size) {
        WEIR_CHECK(sync_file(open.get(), path));
        WEIR_CHECK(add_part());
      } else if (errno != EINTR) {
        return os_error(errno, "The file could not be written", path);
      }
    }
    return {};
  }
};

file_sizes join_parts(file_sizes files) {
  for (auto& [name, size] : files)
    for (std::size_t number = 2; const auto part = files.extract(part_name(name, number)); ++number)
      size += part.mapped();
  return files;
}

result<file_sizes> list_vault_files(const fs::path& folder) {
  file_sizes found;
  std::error_code code;
  for (fs::directory_iterator at{folder, code}, end; !code && at != end; at.increment(code)) {
    std::error_code is_no_file;
    if (const auto size = at->file_size(is_no_file); !is_no_file)
      found.emplace(at->path().filename().string(), size);
  }
  if (code && code != std::errc::no_such_file_or_directory)
    return os_error(code.value(), "The vault's folder could not be read", folder);
  return found;
}

status prepare_vault_folder(const fs::path& root) {
  for (const char* name : {unfinished_folder, pieces_folder, catalog_folder})
    if (std::error_code code; fs::create_directory(root / name, code), code)
      return os_error(code.value(), "The vault's folder could not be created", root / name);
  WEIR_TRY(const auto left, list_vault_files(root / unfinished_folder));
  for (const auto& [name, size] : left)
    WEIR_CHECK(remove_file(root / unfinished_folder / name));
  return sync_vault_folder(root);
}

result<place_state> probe_vault_folder(const fs::path& root) {
  struct stat info {};
  struct statvfs disk {};
  if (::stat(root.c_str(), &info) != 0 || ::statvfs(root.c_str(), &disk) != 0)
    return errno == ENOENT ? result<place_state>{place_state{.mark_stamp = 0}}
                           : os_error(errno, "The vault's folder could not be read", root);
  place_state found{info.st_dev, disk.f_fsid != 0 ? disk.f_fsid : info.st_dev, info.st_ino, 0};
  if (disk.f_blocks != 0) { // some FUSE file systems state no size
    found.free = std::uint64_t{disk.f_bavail} * disk.f_frsize;
    found.capacity = std::uint64_t{disk.f_blocks} * disk.f_frsize;
  }
  if (::stat((root / mark_file).c_str(), &info) == 0)
    found.mark_stamp = (info.st_ctim.tv_sec * 1'000'000'000 + info.st_ctim.tv_nsec) | 1;
  return found;
}

/// The first part comes last, because the others count only with it.
status name_vault_file(const unfinished_file& file, const fs::path& path) {
  WEIR_CHECK(remove_parts(path, file.parts + 1));
  for (auto number = file.parts; number > 0; --number) {
    const auto from = part_name(file.path, number), to = part_name(path, number);
    if (!rename_file(from, to)) { // SMB may refuse to replace a file
      WEIR_CHECK(remove_file(to));
      WEIR_CHECK(rename_file(from, to));
    }
    WEIR_CHECK(sync_vault_folder(path.parent_path()));
  }
  return {};
}

/// A call that moves bytes gets a second more for each megabyte.
std::chrono::milliseconds limit_for_size(std::uint64_t size) {
  return timed_calls::default_limit + std::chrono::milliseconds{size / 1000};
}

class folder_vault final : public vault_store {
public:
  folder_vault(fs::path root, std::shared_ptr<const std::atomic<bool>> stopping)
      : root_{std::move(root)}, calls_{root_.string(), std::move(stopping)} {}

  result<file_sizes> list(const std::string& folder) override {
    constexpr std::chrono::minutes long_listing{10}; // of many thousand files on a share
    WEIR_TRY(auto files, calls_.run([path = root_ / folder] { return list_vault_files(path); },
                                    folder.empty() ? timed_calls::default_limit : long_listing));
    return join_parts(std::move(files));
  }

  status read(const std::string& name, std::uint64_t offset, std::span<std::uint8_t> out) override {
    const std::shared_ptr data = std::make_shared_for_overwrite<std::uint8_t[]>(out.size()); // NOLINT(*-c-arrays)
    const auto work = [path = root_ / name, offset, data, size = out.size()] {
      return read_parts(path, offset, {data.get(), size});
    };
    WEIR_CHECK(calls_.run(work, limit_for_size(out.size())));
    std::copy_n(data.get(), out.size(), out.begin());
    return {};
  }

  status write(const std::string& name, const file_producer& produce) override {
    const auto file = std::make_shared<unfinished_file>(root_ / unfinished_folder / make_uuid());
    auto written = write_synced(file, produce);
    if (written) {
      crash_point("vault.file_written");
      written = calls_.run([file, path = root_ / name] { return name_vault_file(*file, path); });
    }
    if (!written)
      std::ignore = calls_.run([path = file->path] { return remove_parts(path, 1); });
    return written;
  }

  status remove(const std::string& name) override {
    return calls_.run([path = root_ / name] { return remove_parts(path, 1); });
  }

  status prepare() override {
    return calls_.run([root = root_] { return prepare_vault_folder(root); });
  }

  result<place_state> probe() override {
    return calls_.run([root = root_] { return probe_vault_folder(root); });
  }

  status evict(const std::string& name) override {
    return calls_.run([path = root_ / name]() -> status {
      for (std::size_t number = 1;; ++number) {
        const auto part = open_descriptor(part_name(path, number), O_RDONLY);
        if (!part)
          return number == 1 ? status{part.error()} : status{};
        ::posix_fadvise(part->get(), 0, 0, POSIX_FADV_DONTNEED);
      }
    });
  }

private:
  status write_synced(const std::shared_ptr<unfinished_file>& file, const file_producer& produce) const {
    WEIR_CHECK(calls_.run([file] { return file->add_part(); }));
    std::uint64_t size = 0;
    const auto produced = produce([&](bytes_view data) {
      size += data.size();
      return calls_.run([file, own = bytes{data.begin(), data.end()}] { return file->write(own); },
                        limit_for_size(size));
    });
    const auto finish = [file, produced] {
      auto synced = produced ? sync_file(file->open.get(), file->path) : produced;
      file->open.close(); // which can hang too
      return synced;
    };
    const auto finished = calls_.run(finish, limit_for_size(size));
    return produced ? finished : produced;
  }

  fs::path root_;
  timed_calls calls_;
};

} // namespace

std::shared_ptr<vault_store> open_folder_vault(const fs::path& folder,
                                               std::shared_ptr<const std::atomic<bool>> stopping) {
  return std::make_shared<folder_vault>(folder, std::move(stopping));
}

bool is_vault_folder(const std::string& path) {
  const auto has = [&path](const char* name, mode_t type) {
    struct stat info {};
    return ::stat((path + "/" + name).c_str(), &info) == 0 && (info.st_mode & S_IFMT) == type;
  };
  return has(mark_file, S_IFREG) && has(pieces_folder, S_IFDIR) && has(catalog_folder, S_IFDIR);
}

} // namespace weir::vaults
