#pragma once
// A data folder that cannot be written, as a backup on a read-only disk, can be
// read all the same: what opening it would write is copied to a temporary
// folder, all else is a link there. It takes about as much space as the newest
// part of the journal and the lists of the packs.
#include "messages/types/result.hpp"

#include <filesystem>
#include <memory>

namespace weir::cli {

class stand_in {
public:
  /// Whether `root` can only be read by this user.
  static bool is_needed(const std::filesystem::path& root);
  static result<std::unique_ptr<stand_in>> of(const std::filesystem::path& root);
  stand_in(const stand_in&) = delete;
  stand_in& operator=(const stand_in&) = delete;
  ~stand_in(); ///< removes it

  const std::filesystem::path& path() const { return path_; }

private:
  explicit stand_in(std::filesystem::path path) : path_{std::move(path)} {}
  std::filesystem::path path_;
};

} // namespace weir::cli
