#include "storage/encrypted/block_offsets.hpp"

#include "messages/types/varint.hpp"

namespace weir::encrypted {

namespace {

constexpr std::uint8_t block_offsets_version = 1;

error invalid_block_offsets() {
  return fail(errc::malformed, "The block offsets of the piece are invalid.");
}

} // namespace

block_offsets_encoder::block_offsets_encoder(bytes& out) : out_{out} {
  out_.push_back(block_offsets_version);
}

status block_offsets_encoder::add(const block_offset& block) {
  if (block.id.empty() || block.offset < end_ || block.offset + block.size < block.offset)
    return fail(errc::invalid_argument, "Block offsets must have CIDs, be in order and not overlap.",
                std::to_string(block.offset));
  out_.insert(out_.end(), block.id.data().begin(), block.id.data().end());
  put_varint(out_, block.offset - end_);
  put_varint(out_, block.size);
  end_ = block.offset + block.size;
  return {};
}

result<bytes> encode_block_offsets(std::span<const block_offset> blocks) {
  bytes out;
  out.reserve(block_offsets_size(blocks));
  block_offsets_encoder encoder{out};
  for (const auto& block : blocks)
    WEIR_CHECK(encoder.add(block));
  return out;
}

std::uint64_t block_offsets_size(std::span<const block_offset> blocks) {
  std::uint64_t size = 1, end = 0;
  for (const auto& block : blocks) {
    size += block.id.data().size() + varint_size(block.offset - end) + varint_size(block.size);
    end = block.offset + block.size;
  }
  return size;
}

status decode_block_offsets(bytes_view encoded, std::uint64_t data_size,
                            const std::function<status(const block_offset&)>& visit) {
  if (encoded.empty())
    return invalid_block_offsets();
  if (encoded[0] != block_offsets_version)
    return fail(errc::unsupported, "The block offsets of the piece need a newer Weir.", std::to_string(encoded[0]));
  encoded = encoded.subspan(1);
  for (std::uint64_t end = 0; !encoded.empty();) {
    auto id = cid::take(encoded);
    const auto gap = take_varint(encoded), size = take_varint(encoded);
    if (!id || !gap || !size || *gap > data_size - end || *size > data_size - end - *gap)
      return invalid_block_offsets();
    WEIR_CHECK(visit({std::move(*id), end + *gap, *size}));
    end += *gap + *size;
  }
  return {};
}

} // namespace weir::encrypted
