#pragma once
// Lets a client and the node find out whether they write to the same disk.
#include <filesystem>
#include <string>

#include <sys/stat.h>

namespace weir::api {

/// The device number and the capacity in bytes of the folder's file system, with a colon; empty after an error.
inline std::string file_system_of(const std::filesystem::path& folder) {
  struct stat about {};
  std::error_code code;
  const auto capacity = std::filesystem::space(folder, code).capacity;
  if (code || ::stat(folder.c_str(), &about) != 0)
    return {};
  return std::to_string(about.st_dev) + ":" + std::to_string(capacity);
}

} // namespace weir::api
