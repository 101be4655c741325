#pragma once
// What a bad disk does to a file.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace weir::test {

enum class file_fault : std::uint8_t { wrong_bit, blank_sector, halved, deleted };
inline constexpr file_fault all_file_faults[] = {file_fault::wrong_bit, file_fault::blank_sector, file_fault::halved,
                                                 file_fault::deleted};

inline void flip_bit_at(const std::filesystem::path& file, std::uintmax_t offset) {
  std::fstream io{file, std::ios::binary | std::ios::in | std::ios::out};
  const auto byte = io.seekg(static_cast<std::streamoff>(offset)).get();
  io.seekp(static_cast<std::streamoff>(offset)).put(static_cast<char>(byte ^ (1 << (offset % 8))));
}

/// Damages the middle of the file.
inline void inflict(file_fault fault, const std::filesystem::path& file) {
  const auto size = std::filesystem::file_size(file), sector = size / 2 / 512 * 512;
  if (fault == file_fault::wrong_bit)
    flip_bit_at(file, size / 2);
  else if (fault == file_fault::blank_sector)
    std::fstream{file, std::ios::binary | std::ios::in | std::ios::out}.seekp(static_cast<std::streamoff>(sector))
        << std::string(std::min<std::uintmax_t>(512, size - sector), '\0');
  else if (fault == file_fault::halved)
    std::filesystem::resize_file(file, size / 2);
  else
    std::filesystem::remove(file);
}

/// The largest file of the folder whose name contains `part`.
inline std::filesystem::path largest_file(const std::filesystem::path& folder, const std::string& part) {
  std::filesystem::path found;
  for (const auto& file : std::filesystem::directory_iterator{folder})
    if (file.path().filename().string().find(part) != std::string::npos
        && (found.empty() || file.file_size() > std::filesystem::file_size(found)))
      found = file.path();
  return found;
}

inline void replace_folder(const std::filesystem::path& folder, const std::filesystem::path& with) {
  std::filesystem::remove_all(folder);
  std::filesystem::copy(with, folder, std::filesystem::copy_options::recursive);
}

} // namespace weir::test
