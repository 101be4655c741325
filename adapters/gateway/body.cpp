#include "adapters/gateway/body.hpp"

#include "adapters/gateway/html.hpp"
#include "adapters/gateway/media_type.hpp"
#include "adapters/gateway/request.hpp"
#include "adapters/http/ranges.hpp"
#include "storage/export/folder_cursor.hpp"
#include "storage/hash/digest.hpp"
#include "storage/unixfs/file_reader.hpp"

#include <algorithm>
#include <utility>

namespace weir::gateway {

namespace {

void append_text(bytes& out, std::string_view text) {
  out.insert(out.end(), text.begin(), text.end());
}

struct body_segment {
  std::string prefix; ///< sent before the bytes
  std::uint64_t offset = 0, length = 0;
};

body_producer segments_body(byte_reader read, std::vector<body_segment> segments) {
  return [read = std::move(read), segments = std::move(segments), next = std::size_t{0}](body_part& part) mutable {
    constexpr std::size_t min_shared = 32 << 10; // Copying less is cheaper than a write of its own.
    while (next < segments.size() && part.tail.view.empty() && part.buffer.size() < part_size) {
      auto& segment = segments[next];
      append_text(part.buffer, std::exchange(segment.prefix, {}));
      if (segment.length > 0) {
        auto data = read(segment.offset, segment.length);
        if (!data)
          return status{data.error()};
        segment.offset += data->view.size();
        segment.length -= data->view.size();
        if (segment.length == 0 || data->view.size() >= min_shared)
          part.tail = *std::move(data);
        else
          append_text(part.buffer, as_text(data->view));
      }
      next += segment.length == 0 ? 1 : 0;
    }
    part.last = next == segments.size();
    return status{};
  };
}

/// The satisfiable ranges of a Range header with several. Empty if the whole content should be sent.
std::vector<http::range_answer> multiple_ranges(const http::headers& conditions, const std::string& etag,
                                                std::uint64_t size) {
  constexpr std::size_t max_ranges = 16;
  constexpr std::string_view unit = "bytes=";
  const auto header = conditions.get("Range").value_or("");
  if (!header.starts_with(unit) || header.find(',') == header.npos)
    return {};
  std::vector<http::range_answer> ranges;
  auto left = size; // Overlapping ranges must not multiply the response.
  for (const auto item : split_list(header.substr(unit.size()), ',')) {
    auto range = http::answer_range(std::string{unit}.append(item), conditions.get("If-Range"), etag, size);
    if (range.what == http::range_answer::kind::whole || range.length > left || ranges.size() == max_ranges)
      return {};
    left -= range.length;
    if (range.what == http::range_answer::kind::part)
      ranges.push_back(std::move(range));
  }
  return ranges;
}

/// Turns `head` into that of a multipart response, and returns the body's segments.
std::vector<body_segment> make_multipart(http::head& head, const std::vector<http::range_answer>& ranges,
                                         std::string_view type, const std::string& etag) {
  // The ETag names the content by its hash, so the content cannot contain this boundary.
  const auto boundary = to_hex(sha2_256(as_bytes(etag)));
  const auto fields = "\r\n--" + boundary + "\r\nContent-Type: " + std::string{type} + "\r\nContent-Range: ";
  std::vector<body_segment> segments;
  segments.reserve(ranges.size() + 1);
  for (const auto& range : ranges)
    segments.push_back({fields + range.field + "\r\n\r\n", range.offset, range.length});
  segments.push_back({"\r\n--" + boundary + "--\r\n"});
  head.status = 206;
  head.fields.set("Content-Type", "multipart/byteranges; boundary=" + boundary);
  std::uint64_t length = 0;
  for (const auto& segment : segments)
    length += segment.prefix.size() + segment.length;
  head.length = length;
  return segments;
}

} // namespace

sized_content memory_content(const http::owned_bytes& data) {
  return {data.view.size(), [data](std::uint64_t offset, std::uint64_t max) -> result<http::owned_bytes> {
            const auto rest = data.view.subspan(offset);
            return http::owned_bytes{data.owner, rest.first(std::min<std::uint64_t>(max, rest.size()))};
          }};
}

result<sized_content> file_content(block_source& source, const cid& file) {
  WEIR_TRY(const std::shared_ptr<unixfs::file_reader> reader, unixfs::file_reader::open(source, file));
  return sized_content{reader->size(), [reader](std::uint64_t offset, std::uint64_t max) -> result<http::owned_bytes> {
                         if (offset != reader->position())
                           WEIR_CHECK(reader->seek(offset));
                         reader->set_end(offset + max);
                         WEIR_TRY(const auto data, reader->next(max));
                         if (data.empty())
                           return fail(errc::corrupt, "The file ends before its recorded size.");
                         return http::owned_bytes{reader->leaf_owner(), data};
                       }};
}

result<response_plan> plan_sized(const http::headers& conditions, const sized_content& content, std::string_view type,
                                 const std::string& etag, http::headers fields) {
  http::request conditional;
  conditional.fields = conditions;
  auto single = http::plan_content(conditional, content.size, unknown_type, etag, std::move(fields));
  if (single.answer)
    return response_plan{{}, {}, std::move(single.answer)};
  const auto ranges = multiple_ranges(conditions, etag, content.size);
  const auto start = ranges.empty() ? single.offset : ranges.front().offset;
  if ((type.empty() || claims_utf8(type)) && start == 0 && content.size > 0) {
    WEIR_TRY(const auto sample, content.read(0, sniff_size));
    const bool complete = sample.view.size() == content.size;
    type = without_wrong_charset(type.empty() ? sniff_type(sample.view, complete) : type, sample.view, complete);
  }
  if (type.empty())
    type = unknown_type;
  single.first.fields.set("Content-Type", std::string{type});
  std::vector<body_segment> segments{{{}, single.offset, single.length}};
  if (!ranges.empty())
    segments = make_multipart(single.first, ranges, type, etag);
  return response_plan{std::move(single.first), segments_body(content.read, std::move(segments)), {}};
}

body_producer listing_body(block_source& source, const cid& folder, const request& r) {
  return [&source, &r, entries = folder_cursor{folder}, header = listing_header(r)](body_part& part) mutable -> status {
    append_text(part.buffer, std::exchange(header, {}));
    while (!part.last && part.buffer.size() < part_size) {
      WEIR_TRY(const auto* entry, entries.peek(source));
      part.last = entry == nullptr;
      if (part.last) {
        append_text(part.buffer, listing_footer());
      } else {
        append_text(part.buffer, listing_row(r, *entry));
        entries.advance();
      }
    }
    return {};
  };
}

} // namespace weir::gateway
