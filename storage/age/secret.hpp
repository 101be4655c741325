#pragma once
// Key material that is wiped when it is destroyed. It has no text form and no
// comparison, so it cannot reach a log or a test's output by accident.
#include "messages/types/bytes.hpp"

#include <array>

namespace weir::age {

/// Overwrites memory with zeros in a way that the compiler cannot remove.
void wipe(std::span<std::uint8_t> memory);
void wipe(std::string& text);

template <std::size_t Size>
class secret {
public:
  secret() = default;
  secret(const secret&) = default;
  secret& operator=(const secret&) = default;
  ~secret() { wipe(data_); }

  bytes_view reveal() const { return data_; }
  std::span<std::uint8_t, Size> writable() { return data_; }

private:
  std::array<std::uint8_t, Size> data_{};
};

} // namespace weir::age
