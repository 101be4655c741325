#pragma once
// An ordered map in a LevelDB folder, for data that may be lost. Writes are not synced, and it uses little memory.
// Errors: errc::corrupt if the files are damaged, otherwise errc::io.
#include "messages/types/result.hpp"

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace weir {

class cache_map {
public:
  /// A key without a value is deleted.
  using changes = std::vector<std::pair<std::string, std::optional<std::string>>>;
  /// Returns whether the scan continues.
  using visitor = std::function<result<bool>(std::string_view key, std::string_view value)>;

  /// Creates the folder if it is missing.
  static result<std::unique_ptr<cache_map>> open(const std::filesystem::path& folder);
  virtual ~cache_map() = default;

  /// Visits the keys that begin with `prefix` in order, from `prefix` followed by `from`. The visitor gets each key
  /// without the prefix.
  virtual status scan(const std::string& prefix, const std::string& from, const visitor& visit) const = 0;
  /// Applies all changes or none. After an error the map must be opened again.
  virtual status write(const changes& batch) = 0;
};

} // namespace weir
