// The input as an outer CAR, as a plain CAR with attachments, and as block offsets.
// The corpus is encrypted for the key of 32 bytes 0x42.
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/outer_blocks.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;
using namespace weir::encrypted;

namespace {

range_reader reader_of(bytes_view input) {
  return [input](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    if (offset > input.size() || out.size() > input.size() - offset)
      return fail(errc::corrupt);
    std::ranges::copy(input.subspan(offset, out.size()), out.begin());
    return {};
  };
}

void as_block_offsets(bytes_view input) {
  std::vector<block_offset> blocks;
  const auto decoded = decode_block_offsets(input, max_piece_size, [&](const block_offset& block) {
    fuzz::require(block.offset + block.size <= max_piece_size);
    blocks.push_back(block);
    return status{};
  });
  if (decoded)
    fuzz::require(std::ranges::equal(*encode_block_offsets(blocks), input));
}

void as_plain_car(bytes input) {
  // A correct CID lets a changed directory reach its parser.
  constexpr std::size_t block_size = directory_frame_size - 1 - outer_cid_size;
  if (input.size() >= directory_frame_size) {
    const auto frame = std::span{input}.last(directory_frame_size);
    std::ranges::copy(frame_prefix(codec::raw, sha2_256(frame.last(block_size)), block_size), frame.begin());
  }
  const auto directory = read_directory(reader_of(input), input.size());
  if (!directory)
    return;
  auto end = directory->data_size;
  for (const auto& entry : directory->entries) {
    fuzz::require(entry.frames.offset == end && entry.frames.end() <= input.size());
    end = entry.frames.end();
    const auto content = decode_attachment(entry, bytes_view{input}.subspan(entry.frames.offset, entry.frames.size));
    fuzz::require(!content || content->size() == entry.size);
  }
  fuzz::require(end + directory_frame_size == input.size());
}

void as_outer_car(bytes_view input) {
  static const auto key = *age::identity::from_bytes(bytes(32, 0x42));
  const auto reader = piece_reader::open(input, {&key, 1});
  if (!reader)
    return;
  const auto size = reader->envelope().plain_size;
  bytes tail(std::min<std::uint64_t>(size, 100'000));
  if (reader->plain_reader(reader_of(input))(size - tail.size(), tail))
    fuzz::require(input.size() >= outer_size(size));
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const bytes_view input{data, size};
  as_block_offsets(input);
  as_plain_car(to_bytes(input));
  as_outer_car(input);
  return 0;
}
