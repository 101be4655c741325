#include "node/support/folder/folder_parts.hpp"

#include "messages/support/log.hpp"
#include "storage/support/file.hpp"
#include "storage/support/folder_checks.hpp"

#include <fcntl.h>
#include <sys/stat.h>

namespace weir {

namespace folder_parts {

namespace fs = std::filesystem;

bool is_listed(const fs::path& data, const std::string& part) {
  return read_small_file(data / "parts").value_or("").find(part + "\n") != std::string::npos;
}

bool is_mount_point(const fs::path& folder) {
  struct statx facts {};
  return ::statx(AT_FDCWD, folder.c_str(), 0, 0, &facts) == 0 && (facts.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

bool is_broken_link(const fs::path& path) {
  std::error_code ignored;
  return fs::is_symlink(path, ignored) && !fs::exists(path, ignored);
}

/// An empty block store has files too, so only loose blocks and packs count.
bool has_stored_data(const fs::path& data) {
  std::error_code code;
  for (fs::recursive_directory_iterator at{data / "blocks", fs::directory_options::skip_permission_denied, code}, end;
       !code && at != end; at.increment(code))
    if (const auto kind = at->path().extension(); kind == ".data" || kind == ".car" || kind == ".refs")
      return true;
  return (code && code != std::errc::no_such_file_or_directory) || !is_blank_folder(data / "pieces");
}

bool had_records(const fs::path& data) {
  return is_listed(data, "records") || has_stored_data(data);
}

error missing_part(const fs::path& data, const std::string& part) {
  const std::string way_out =
      part == "records"
          ? "If the records are lost, run `weir store restore BACKUP --data DIR`. Without a backup, `weir "
            "store check --data DIR --repair` starts new records and keeps the blocks and pieces."
          : "If it is lost, run `weir store check --data DIR --repair`. The node then fetches what "
            "providers have.";
  return fail(errc::not_found,
              "The node's folder `" + part + "` is missing or empty. Mount its disk, or move it back. " + way_out,
              (data / part).string());
}

} // namespace folder_parts

bool is_member_folder(const std::filesystem::path& data) {
  std::error_code ignored;
  return std::filesystem::exists(data / "cluster" / "member", ignored);
}

bool has_record_files(const std::filesystem::path& data) {
  std::error_code code;
  for (std::filesystem::directory_iterator at{data / "records", code}, end; !code && at != end; at.increment(code))
    if (const auto& path = at->path(); path.filename() == "CURRENT" || path.extension() == ".ldb"
                                       || (path.filename() == "journal" && !is_blank_folder(path)))
      return true;
  return code && code != std::errc::no_such_file_or_directory; // opening them reports the error
}

std::vector<std::string> missing_parts(const std::filesystem::path& data) {
  using namespace folder_parts;
  std::vector<std::string> missing;
  if (is_member_folder(data))
    return missing;
  if (!has_record_files(data) && (is_broken_link(data / "records") || had_records(data)))
    missing.emplace_back("records");
  if (is_blank_folder(data / "blocks") && (is_broken_link(data / "blocks") || is_listed(data, "blocks")))
    missing.emplace_back("blocks");
  if (is_blank_folder(data / "pieces")
      && (is_broken_link(data / "pieces") || (is_listed(data, "pieces") && !is_mount_point(data / "pieces"))))
    missing.emplace_back("pieces");
  return missing;
}

bool has_lost_records(const std::filesystem::path& data, const records::record_store& store) {
  return store.head().value == 0 && !is_member_folder(data) && folder_parts::had_records(data);
}

status check_parts(const std::filesystem::path& data) {
  const auto missing = missing_parts(data);
  return missing.empty() ? status{} : folder_parts::missing_part(data, missing.front());
}

status check_opened_records(const std::filesystem::path& data, const records::record_store& store) {
  return has_lost_records(data, store) ? folder_parts::missing_part(data, "records") : status{};
}

status check_member_records(const std::filesystem::path& data) {
  if (!is_member_folder(data) || has_record_files(data))
    return {};
  return fail(
      errc::not_found,
      "The member's folder `records` is missing or empty. Mount its disk, or start the member while others run, "
      "so that it copies their records. If no other member is left, run `weir store restore BACKUP --data DIR`.",
      (data / "records").string());
}

void remember_parts(const std::filesystem::path& data, const records::record_store& store) {
  const auto text = std::string{store.head().value != 0 ? "records\n" : ""} + "blocks\n"
                    + (folder_parts::is_mount_point(data / "pieces") ? "pieces\n" : "");
  if (read_small_file(data / "parts").value_or("") == text)
    return;
  if (const auto written = write_file_durably(data / "parts", as_bytes(text)); !written)
    spdlog::warn("cannot write the file `parts` of the data folder: {}", to_string(written.error()));
}

status forget_parts(const std::filesystem::path& data) {
  WEIR_CHECK(remove_file(data / "parts"));
  return sync_folder(data);
}

} // namespace weir
