#pragma once
// What an HTTP status other than 206 means for whoever asked for a range.
#include "adapters/http/client_types.hpp"
#include "messages/types/error.hpp"

#include <cstdint>

namespace weir::retrieval {

/// Bytes of an answer that is an error; the range itself limits the others.
inline constexpr std::uint64_t error_text_limit = 64 << 10;

/// A response that is cut off after this many bytes has made progress, and the rest is requested.
inline constexpr std::uint64_t min_resumed_bytes = 16 << 10;

/// Whether the bytes that came before this error are worth keeping.
inline bool is_interruption(errc code) {
  return code == errc::unreachable || code == errc::timeout;
}

/// not_found (404, 410), unauthenticated (401, 403), unreachable (429, 5xx: it
/// may answer later), protocol (everything else, a 200 too).
error refused_range(int http_status, const std::string& url);

/// The size of the whole file, from the answer to a range request with status 206 or 416.
std::optional<std::uint64_t> size_in_answer(const http::client_head& head);

/// Whether a piece that a provider has only `size` bytes of can go on with zeros up to `end`. Curio serves a piece as
/// it was sent, and takes only transfers of more than half of it. The caller verifies the zeros like any other bytes.
inline bool continues_with_zeros(std::uint64_t size, std::uint64_t end) {
  return size < end && size > end / 2;
}

} // namespace weir::retrieval
