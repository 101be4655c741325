#include "storage/encrypted/listed_blocks.hpp"

#include "messages/types/varint.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/outer_blocks.hpp"

#include <algorithm>
#include <array>

namespace weir::encrypted {

namespace {

constexpr std::uint64_t max_listed_offsets_size = 64 << 20;

error incomplete_block_list() {
  return fail(errc::malformed, "The block offsets do not cover the CAR.");
}

/// The header and each block are preceded by their length. A CAR with attachments has these bytes at each offset.
result<extent> length_prefixed_at(const range_reader& read, std::uint64_t offset) {
  std::array<std::uint8_t, 9> prefix{};
  WEIR_CHECK(read(offset, prefix));
  bytes_view rest{prefix};
  const auto length = take_varint(rest);
  if (!length)
    return incomplete_block_list();
  return extent{offset + prefix.size() - rest.size(), *length};
}

result<bytes> read_complete_offsets(const range_reader& read, const attachment_directory& directory) {
  const auto entry = std::ranges::find(directory.entries, attachment_kind::block_offsets, &attachment_entry::kind);
  if (entry == directory.entries.end() || entry->size > max_listed_offsets_size)
    return incomplete_block_list();
  bytes encoded;
  encoded.reserve(entry->size);
  WEIR_CHECK(read_attachment(read, *entry, [&encoded](bytes_view part) {
    encoded.insert(encoded.end(), part.begin(), part.end());
    return status{};
  }));
  WEIR_TRY(const auto header, length_prefixed_at(read, 0));
  auto end = header.end();
  WEIR_CHECK(decode_block_offsets(encoded, directory.data_size, [&end](const block_offset& block) -> status {
    const auto id_size = block.id.data().size();
    if (block.offset != end + varint_size(id_size + block.size) + id_size)
      return incomplete_block_list();
    end = block.offset + block.size;
    return {};
  }));
  if (end != directory.data_size)
    return incomplete_block_list();
  return encoded;
}

/// The blocks of the attachments and of their directory, which the offsets leave out.
result<std::vector<block_offset>> find_attachment_blocks(const range_reader& read, extent attachments) {
  std::vector<block_offset> found;
  for (auto at = attachments.offset; at < attachments.end();) {
    WEIR_TRY(const auto frame, length_prefixed_at(read, at));
    std::array<std::uint8_t, outer_cid_size> id{};
    WEIR_CHECK(read(frame.offset, id));
    WEIR_TRY(auto parsed, cid::from_bytes(id));
    if (frame.size < id.size() || frame.end() > attachments.end())
      return incomplete_block_list();
    found.push_back({std::move(parsed), frame.offset + id.size(), frame.size - id.size()});
    at = frame.end();
  }
  return found;
}

} // namespace

result<bool> list_attached_blocks(const plain_car_read& read, std::uint64_t size, const listed_block_visitor& visit) {
  const auto directory = read_directory(read, size);
  if (!directory)
    return false;
  const auto offsets = read_complete_offsets(read, *directory);
  const auto attached = find_attachment_blocks(read, {directory->data_size, size - directory->data_size});
  if (!offsets || !attached)
    return false;
  const auto visit_block = [&visit](const block_offset& block) { return visit(block.id, block.offset, block.size); };
  WEIR_CHECK(decode_block_offsets(*offsets, directory->data_size, visit_block));
  for (const auto& block : *attached)
    WEIR_CHECK(visit_block(block));
  return true;
}

} // namespace weir::encrypted
