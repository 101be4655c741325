#pragma once
// A small durable map that is read whole and changed in synced batches. It holds the Raft log.
#include "messages/types/result.hpp"

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace weir::records {

class synced_map {
public:
  /// A key without a value is deleted.
  using changes = std::vector<std::pair<std::string, std::optional<std::string>>>;
  using visitor = std::function<status(std::string_view key, std::string_view value)>;

  virtual ~synced_map() = default;

  /// Opens the map and visits it in the order of its keys. Call it first, and again after a failed write.
  virtual status load(const visitor& visit) = 0;
  /// Applies all changes or none. They are on the disk when it returns success.
  virtual status write(const changes& batch) = 0;
};

/// Keeps the map in a LevelDB database.
std::shared_ptr<synced_map> make_synced_map(std::filesystem::path folder);

} // namespace weir::records
