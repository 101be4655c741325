#include "messages/types/ids.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"
#include "storage/support/file_system.hpp"
#include "storage/vault/vault_layout.hpp"
#include "storage/vault/vault_store.hpp"

#include <cerrno>

#include <fcntl.h>
#include <sys/stat.h>

namespace weir::vaults {

namespace {

namespace fs = std::filesystem;

constexpr const char* unfinished_folder = "tmp";

/// Some network file systems cannot sync a folder, and make a name durable by themselves.
status sync_vault_folder(const fs::path& folder) {
  WEIR_TRY(const auto opened, open_descriptor(folder, O_RDONLY | O_DIRECTORY));
  if (file_system::current().fsync(opened.get()) == 0 || errno == EINVAL || errno == ENOTSUP)
    return {};
  return os_error(errno, "The vault's folder could not be synced", folder);
}

class folder_vault final : public vault_store {
public:
  explicit folder_vault(fs::path root) : root_{std::move(root)} {}

  result<file_sizes> list(const std::string& folder) override {
    file_sizes found;
    std::error_code code;
    for (fs::directory_iterator at{root_ / folder, code}, end; !code && at != end; at.increment(code)) {
      std::error_code is_no_file;
      if (const auto size = at->file_size(is_no_file); !is_no_file)
        found.emplace(at->path().filename().string(), size);
    }
    if (code && code != std::errc::no_such_file_or_directory)
      return os_error(code.value(), "The vault's folder could not be read", root_ / folder);
    return found;
  }

  status read(const std::string& name, std::uint64_t offset, std::span<std::uint8_t> out) override {
    const auto path = root_ / name;
    WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY));
    WEIR_TRY(const auto size, read_at(file.get(), out, offset, path));
    return size == out.size() ? status{} : fail(errc::corrupt, "The vault's file is truncated.", path.string());
  }

  status write(const std::string& name, const file_producer& produce) override {
    const auto unfinished = root_ / unfinished_folder / make_uuid(), path = root_ / name;
    auto written = write_synced(unfinished, produce);
    if (written) {
      crash_point("vault.file_written");
      if (!rename_file(unfinished, path)) // SMB may refuse to replace a file
        written = remove_file(path) ? rename_file(unfinished, path) : remove_file(path);
    }
    if (written)
      return sync_vault_folder(path.parent_path());
    std::ignore = remove_file(unfinished);
    return written;
  }

  status remove(const std::string& name) override { return remove_file(root_ / name); }

  status prepare() override {
    for (const char* name : {unfinished_folder, pieces_folder, catalog_folder})
      if (std::error_code code; fs::create_directory(root_ / name, code), code)
        return os_error(code.value(), "The vault's folder could not be created", root_ / name);
    WEIR_TRY(const auto left, list(unfinished_folder));
    for (const auto& [name, size] : left)
      WEIR_CHECK(remove_file(root_ / unfinished_folder / name));
    return sync_vault_folder(root_);
  }

private:
  static status write_synced(const fs::path& path, const file_producer& produce) {
    WEIR_TRY(const auto file, open_descriptor(path, O_WRONLY | O_CREAT | O_EXCL));
    WEIR_CHECK(produce([&](bytes_view data) { return write_all(file.get(), data, path); }));
    WEIR_CHECK(sync_file(file.get(), path));
    ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED); // a check then reads the disk
    return {};
  }

  fs::path root_;
};

} // namespace

std::shared_ptr<vault_store> open_folder_vault(const fs::path& folder) {
  return std::make_shared<folder_vault>(folder);
}

bool is_vault_folder(const std::string& path) {
  const auto has = [&path](const char* name, mode_t type) {
    struct stat info {};
    return ::stat((path + "/" + name).c_str(), &info) == 0 && (info.st_mode & S_IFMT) == type;
  };
  return has(mark_file, S_IFREG) && has(pieces_folder, S_IFDIR) && has(catalog_folder, S_IFDIR);
}

} // namespace weir::vaults
