#pragma once
// When the receiver of a webhook allows the next attempt. The poster puts that into the `limit` of its error, which
// the webhook's record keeps: a number of seconds from Retry-After, or "never" after 410 Gone.
#include "messages/types/ffs.hpp"

#include <charconv>
#include <chrono>

namespace weir::ffs {

inline constexpr std::string_view retry_never = "never";
/// A longer Retry-After is shortened to this.
inline constexpr std::chrono::seconds max_retry_after = std::chrono::hours{24};

inline bool is_gone(const err_cause& last) {
  return last.code == errc::protocol && last.limit == retry_never;
}

/// Zero if the receiver asked for no delay.
inline std::chrono::seconds retry_after(const err_cause& last) {
  std::int64_t seconds = 0;
  if (last.code == errc::protocol)
    std::from_chars(last.limit.data(), last.limit.data() + last.limit.size(), seconds);
  return std::chrono::seconds{seconds};
}

} // namespace weir::ffs
