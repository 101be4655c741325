#pragma once
// Helpers for the tests of age and of encrypted pieces.
#include "storage/age/stream.hpp"
#include "storage/support/file.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::test {

/// One identity, as a list.
inline std::vector<age::identity> age_keys(std::uint8_t fill = 0x42) {
  return {*age::identity::from_bytes(bytes(32, fill))};
}

template <class T>
errc error_code_of(const result<T>& outcome) {
  return outcome ? errc::none : outcome.error().code;
}

inline age::sink collect_into(bytes& out) {
  return [&out](bytes_view data) {
    out.insert(out.end(), data.begin(), data.end());
    return status{};
  };
}

inline bytes slice_of(bytes_view data, std::size_t offset, std::size_t size) {
  return to_bytes(data.subspan(offset, size));
}

inline bytes whole_file(const std::filesystem::path& path) {
  return to_bytes(as_bytes(read_small_file(path, 64 << 20).value_or({})));
}

} // namespace weir::test
