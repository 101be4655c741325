#pragma once
// Bytes that look random and are the same each time, and files made of them.
#include "messages/types/bytes.hpp"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

namespace weir::test {

inline bytes noise(std::size_t size, std::uint64_t seed) {
  bytes out(size);
  for (auto *byte = out.data(), *end = byte + size; byte != end; ++byte) // iterators are calls in unoptimized tests
    *byte = static_cast<std::uint8_t>((seed = seed * 6364136223846793005 + 1442695040888963407) >> 56);
  return out;
}

inline std::string noise_text(std::size_t size, std::uint64_t seed) {
  auto data = noise(size, seed);
  return {data.begin(), data.end()};
}

/// Writes a file, and the folders that it lies in.
inline void put_file(const std::filesystem::path& path, const std::string& text) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream{path, std::ios::binary} << text;
}
inline void put_file(const std::filesystem::path& path, const bytes& data) {
  put_file(path, std::string{data.begin(), data.end()});
}

} // namespace weir::test
