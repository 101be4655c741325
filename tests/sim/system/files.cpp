#include "tests/sim/system/files.hpp"

#include "tests/sim/system/kernel_call.hpp"
#include "tests/sim/system/threads.hpp"

#include <ctime>
#include <unordered_map>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace weir::sim {

namespace {

constexpr std::uint64_t large_disk = std::uint64_t{1} << 40, block_size = 4096, stat_block_size = 512;

struct seen_file {
  ino_t number = 0;
  off_t size = -1;
  timespec written{};
};

/// By the real inode number, which a tmpfs does not use twice.
constinit std::unordered_map<ino_t, seen_file>* seen_files = nullptr;
constinit std::time_t real_start = 0;

std::time_t real_seconds() {
  timespec time{};
  kernel_call(SYS_clock_gettime, CLOCK_REALTIME, argument(&time));
  return time.tv_sec;
}

long real_stat(int folder, const char* path, void* about, int flags) {
  return kernel_call(SYS_newfstatat, folder, argument(path), argument(about), flags);
}

bool is_on_vault_disk(std::string_view path) {
  const auto& folder = current_machine().vault_folder;
  return !folder.empty() && path.starts_with(folder);
}

template <class Stat>
int simulated_stat(int folder, const char* path, Stat* about, int flags) {
  const bool is_of_vault = seen_files != nullptr && is_on_vault_disk(path);
  while (is_of_vault && current_machine().do_vaults_hang)
    wait_on(&current_machine());
  if (real_stat(folder, path, about, flags) != 0)
    return -1;
  if (seen_files == nullptr)
    return 0;
  auto& seen = seen_files->try_emplace(about->st_ino, seen_file{.number = seen_files->size() + 1}).first->second;
  if (std::exchange(seen.size, about->st_size) != about->st_size)
    ::clock_gettime(CLOCK_REALTIME, &seen.written);
  const auto modified = about->st_mtim.tv_sec;
  const bool is_set_by_kernel = modified >= real_start && modified <= real_seconds();
  if (is_set_by_kernel)
    about->st_mtim = seen.written;
  about->st_ctim = about->st_atim = about->st_mtim;
  about->st_ino = seen.number;
  about->st_dev = is_of_vault ? 1 : about->st_dev;
  return 0;
}

template <class Statvfs>
int simulated_statvfs(const char* path, Statvfs* about) {
  if (struct stat ignored{}; real_stat(AT_FDCWD, path, &ignored, 0) != 0)
    return -1;
  const auto& home = current_machine();
  const bool is_small = home.disk_size != 0 && std::string_view{path}.starts_with(home.disk_folder);
  const bool is_small_vault = home.vault_size != 0 && is_on_vault_disk(path);
  const auto size = is_small ? home.disk_size : is_small_vault ? home.vault_size : large_disk;
  static constinit std::uint64_t measured = 0, measured_at = 0; // one message often asks many times
  if (is_small && std::exchange(measured_at, schedule_hash()) != schedule_hash())
    measured = used_bytes(home.disk_folder);
  const auto used = std::min(size, is_small ? measured : is_small_vault ? used_bytes(home.vault_folder) : 0);
  *about = {};
  about->f_bsize = about->f_frsize = block_size;
  about->f_blocks = size / block_size;
  about->f_bfree = about->f_bavail = (size - used) / block_size;
  about->f_namemax = NAME_MAX;
  return 0;
}

std::uint64_t used_below(int parent, const char* name) {
  DIR* folder = ::fdopendir(::openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder == nullptr)
    return 0;
  std::uint64_t used = 0;
  while (const auto* entry = ::readdir(folder)) {
    const std::string_view child{entry->d_name};
    if (entry->d_type == DT_DIR && child != "." && child != "..")
      used += used_below(::dirfd(folder), entry->d_name);
    if (struct stat about{}; entry->d_type == DT_REG && real_stat(::dirfd(folder), entry->d_name, &about, 0) == 0)
      used += static_cast<std::uint64_t>(about.st_blocks) * stat_block_size;
  }
  ::closedir(folder);
  return used;
}

} // namespace

void simulate_file_times() {
  real_start = real_seconds() - 1; // the kernel dates files by a coarser clock
  seen_files = new std::unordered_map<ino_t, seen_file>;
}

std::uint64_t used_bytes(const std::string& folder) {
  return used_below(AT_FDCWD, folder.c_str());
}

} // namespace weir::sim

using weir::sim::simulated_stat;
using weir::sim::simulated_statvfs;

extern "C" {

int stat(const char* path, struct stat* about) noexcept {
  return simulated_stat(AT_FDCWD, path, about, 0);
}
int stat64(const char* path, struct stat64* about) noexcept {
  return simulated_stat(AT_FDCWD, path, about, 0);
}
int lstat(const char* path, struct stat* about) noexcept {
  return simulated_stat(AT_FDCWD, path, about, AT_SYMLINK_NOFOLLOW);
}
int lstat64(const char* path, struct stat64* about) noexcept {
  return simulated_stat(AT_FDCWD, path, about, AT_SYMLINK_NOFOLLOW);
}
int fstat(int file, struct stat* about) noexcept {
  return simulated_stat(file, "", about, AT_EMPTY_PATH);
}
int fstat64(int file, struct stat64* about) noexcept {
  return simulated_stat(file, "", about, AT_EMPTY_PATH);
}
int fstatat(int folder, const char* path, struct stat* about, int flags) noexcept {
  return simulated_stat(folder, path, about, flags);
}
int fstatat64(int folder, const char* path, struct stat64* about, int flags) noexcept {
  return simulated_stat(folder, path, about, flags);
}
// The C++ library may have been built for a C library before 2.33, where the functions above were these.
// NOLINTBEGIN(bugprone-reserved-identifier)
int __xstat(int /* version */, const char* path, struct stat* about) noexcept {
  return stat(path, about);
}
int __lxstat(int /* version */, const char* path, struct stat* about) noexcept {
  return lstat(path, about);
}
int __fxstat(int /* version */, int file, struct stat* about) noexcept {
  return fstat(file, about);
}
// NOLINTEND(bugprone-reserved-identifier)
int statvfs(const char* path, struct statvfs* about) noexcept {
  return simulated_statvfs(path, about);
}
int statvfs64(const char* path, struct statvfs64* about) noexcept {
  return simulated_statvfs(path, about);
}
}
