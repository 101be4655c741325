#pragma once
// Codecs and hash functions by their multicodec names, and conversion between blocks and IPLD values.
#include "storage/ipld/value.hpp"

#include <optional>

namespace weir::api {

/// errc::invalid_argument lists the known names.
result<std::uint64_t> parse_codec(std::string_view name);
result<std::uint64_t> parse_hash(std::string_view name);
/// Hexadecimal for a codec that Weir does not read.
std::string codec_name(std::uint64_t code);

/// Whether paths lead through the maps and lists of such a block.
bool is_structured_codec(std::uint64_t code);

result<ipld::value> decode_value(std::uint64_t code, bytes_view data);
/// errc::invalid_argument if the codec cannot represent the value.
result<bytes> encode_value(std::uint64_t code, const ipld::value& value);

struct dag_link {
  std::string name; ///< in DAG-CBOR and DAG-JSON the path to the link, cut at 256 bytes
  weir::cid cid;
  std::optional<std::uint64_t> size; ///< of the DAG below it, as a DAG-PB link states it
};

/// The links of a block, in order. errc::malformed, errc::unsupported.
result<std::vector<dag_link>> named_links(const cid& id, bytes_view block);

} // namespace weir::api
