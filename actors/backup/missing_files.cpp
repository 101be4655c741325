#include "actors/backup/missing_files.hpp"

#include "actors/collections/folder_sync/mount_table.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/import/saved_patterns.hpp"

#include <filesystem>

namespace weir::queue {

namespace {

/// Looks paths up as a run does: it follows no link, and does not touch a mount that is left out.
class source_lookup {
public:
  explicit source_lookup(const job_settings& s)
      : settings_{s}, mounts_{s.source, {s.exclude_caches, s.one_file_system}} {}

  bool lacks_file(const std::string& path) {
    if (auto parent = path.substr(0, path.rfind('/') + 1); parent != parent_) {
      parent_state_ = state_of_folder(parent);
      parent_ = std::move(parent);
    }
    if (parent_state_ != folder_state::present)
      return parent_state_ == folder_state::missing;
    const auto type = type_of(path);
    return type != file_type::regular && type != file_type::symlink && type != file_type::none;
  }

private:
  using file_type = std::filesystem::file_type;
  enum class folder_state : std::uint8_t { present, missing, left_out };

  /// `none` for a path that cannot be read, whose entries a run keeps.
  file_type type_of(const std::string& inside) const {
    std::error_code ignored;
    return std::filesystem::symlink_status(settings_.source + "/" + inside, ignored).type();
  }

  folder_state state_of_folder(const std::string& folder) const {
    for (auto slash = folder.find('/'); slash != std::string::npos; slash = folder.find('/', slash + 1)) {
      const auto inside = folder.substr(0, slash);
      const auto type = mounts_.left_out(inside + "/") ? file_type::none : type_of(inside);
      if (type != file_type::directory)
        return type == file_type::none ? folder_state::left_out : folder_state::missing;
      if (settings_.exclude_caches && folder_sync::is_cache_folder(settings_.source + "/" + inside))
        return folder_state::left_out;
    }
    return folder_state::present;
  }

  const job_settings& settings_;
  folder_sync::mount_table mounts_;
  std::string parent_; ///< of the last path
  folder_state parent_state_ = folder_state::present;
};

} // namespace

result<missing_files> find_missing_files(const records::reader& state, const collection_id& id,
                                         const job_settings& settings) {
  ignore_rules excluded;
  WEIR_CHECK(add_saved_patterns(excluded, settings.exclude, settings.source));
  source_lookup source{settings};
  missing_files found;
  const auto examine = [&](const stored<collection_entry>& entry) {
    const auto path = datasets::unescape_name(entry.value.path);
    if (path.ends_with('/'))
      return;
    ++found.stored;
    if (!excluded.excludes_path(path, false) && source.lacks_file(path) && found.count++ == 0)
      found.example = entry.value.path;
  };
  WEIR_CHECK(state.each<collection_entry>(examine, {records::encode_prefix(id), {}}));
  return found;
}

} // namespace weir::queue
