#include "node/runtime/cluster/folder_origin.hpp"

#include "storage/support/file.hpp"

#include <fcntl.h>
#include <sys/stat.h>

namespace weir::cluster {

namespace {

std::filesystem::path origin_file(const std::filesystem::path& data) {
  return data / "cluster" / "origin";
}

std::string file_identity(const std::filesystem::path& path) {
  struct statx facts {};
  if (::statx(AT_FDCWD, path.c_str(), 0, STATX_BTIME | STATX_INO, &facts) != 0)
    return {};
  if ((facts.stx_mask & STATX_BTIME) == 0 || facts.stx_btime.tv_sec == 0)
    return "inode " + std::to_string(facts.stx_ino) + "\n";
  return "created " + std::to_string(facts.stx_btime.tv_sec) + " " + std::to_string(facts.stx_btime.tv_nsec) + "\n";
}

} // namespace

bool is_copied_folder(const std::filesystem::path& data) {
  const auto recorded = read_small_file(origin_file(data));
  return recorded && *recorded != file_identity(origin_file(data));
}

status mark_folder_original(const std::filesystem::path& data) {
  const auto next = data / "cluster" / "origin.new";
  WEIR_CHECK(remove_file(next));
  WEIR_TRY(const auto file, open_descriptor(next, O_WRONLY | O_CREAT | O_EXCL, 0600));
  WEIR_CHECK(write_all(file.get(), as_bytes(file_identity(next)), next));
  WEIR_CHECK(sync_file(file.get(), next));
  WEIR_CHECK(rename_file(next, origin_file(data)));
  return sync_folder(next.parent_path());
}

status mark_folder_copied(const std::filesystem::path& data) {
  return write_file_durably(origin_file(data), as_bytes(std::string_view{"copied\n"}), 0600);
}

} // namespace weir::cluster
