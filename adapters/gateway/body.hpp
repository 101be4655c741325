#pragma once
// Response bodies that are produced part by part, on the thread that reads blocks.
#include "adapters/gateway/request.hpp"
#include "adapters/http/download_sender.hpp"
#include "storage/ipld/block_io.hpp"

#include <functional>

namespace weir::gateway {

/// A producer stops once a part has this many bytes. The last block can take it up to 2 MiB further.
inline constexpr std::size_t part_size = 512 << 10;

using http::body_part;

/// Fills the next part. After an error of the block source it is called again with the same part, and continues.
using body_producer = std::function<status(body_part&)>;

/// Returns between 1 and `max` bytes from `offset`, which is before the end. It reads ahead within `max`.
using byte_reader = std::function<result<http::owned_bytes>(std::uint64_t offset, std::uint64_t max)>;

/// Bytes of a known size that can be read at any offset.
struct sized_content {
  std::uint64_t size = 0;
  byte_reader read;
};
sized_content memory_content(const http::owned_bytes& data);
/// Reads the file's root. `source` outlives the result.
result<sized_content> file_content(block_source& source, const cid& file);

/// Either `complete`, or a head and its body.
struct response_plan {
  http::head head;
  body_producer body;
  std::optional<http::response> complete;
};

/// Applies If-None-Match, If-Range and Range. Up to 16 ranges are sent as multipart/byteranges, and more as the whole
/// content. An empty `type` is sniffed, unless the response starts after the first byte.
result<response_plan> plan_sized(const http::headers& conditions, const sized_content& content, std::string_view type,
                                 const std::string& etag, http::headers fields);

/// The HTML listing of a folder. `source` and `r` outlive the result.
body_producer listing_body(block_source& source, const cid& folder, const request& r);

} // namespace weir::gateway
