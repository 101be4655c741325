#pragma once
// A second copy of the pins, in a file beside the records. No journal gives the
// local tables back; contents are found again by their records, but a pin is
// only its owner's word. An entry begins with a line feed, "+KEY VALUE." or
// "-KEY.", both in hexadecimal and as the table has them; one that a power cut
// tore has no full stop.
#include "messages/types/result.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

namespace weir {

/// For one thread at a time.
class pin_copy {
public:
  using pins = std::map<std::string, std::string, std::less<>>; ///< by their keys

  explicit pin_copy(std::filesystem::path file) : file_{std::move(file)} {}

  /// None when there is no file.
  result<pins> read() const;
  /// Replaces all of it.
  status write(const pins& all);
  /// Both are durable when they return. What is no longer valid leaves the file when that has twice the size it needs.
  status put(std::string_view key, std::string_view value);
  status remove(std::string_view key);

private:
  status append(const std::string& entry);

  std::filesystem::path file_;
  std::uintmax_t whole_ = 0; ///< bytes that it had when all of it was written
};

} // namespace weir
