#pragma once
#include "messages/types/result.hpp"

namespace weir {

/// Replaces errc::not_found with `fallback`. Every other failure of the read stays an error.
template <class T>
result<T> or_if_absent(result<T> read, std::type_identity_t<T> fallback) {
  if (!read && read.error().code == errc::not_found)
    return fallback;
  return read;
}

} // namespace weir
