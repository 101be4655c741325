#include "storage/encrypted/piece_regenerator.hpp"

#include "storage/encrypted/cid_list.hpp"

#include <algorithm>

namespace weir::encrypted {

struct piece_regenerator::state {
  /// Verified bytes of the outer CAR.
  struct region {
    std::uint64_t offset = 0;
    bytes_view data;
  };

  /// The front, node or leaf that contains `offset`. It is valid until the next call.
  result<region> region_at(std::uint64_t offset) {
    if (offset < front.size())
      return region{0, front};
    const auto group = layout.group_at(offset);
    WEIR_CHECK(load_group(group));
    if (const auto node = layout.node_frame(group); offset >= node.offset)
      return region{node.offset, node_frame};
    const auto first = group * layout.group_chunks();
    const auto chunk = first + (offset - layout.leaf_frame(first).offset) / frame_size(age::encrypted_chunk_size);
    WEIR_CHECK(load_leaf(chunk, leaves[chunk - first]));
    return region{layout.leaf_frame(chunk).offset, leaf_frame};
  }

  status load_group(std::uint64_t group) {
    if (loaded_group == group)
      return {};
    WEIR_TRY(auto digests, list.read_leaves(group));
    WEIR_TRY(auto node, encode_group_node(layout, group, digests));
    if (node.digest != groups[group])
      return list.damaged();
    leaves = std::move(digests);
    node_frame = std::move(node.frame);
    loaded_group = group;
    return {};
  }

  status load_leaf(std::uint64_t chunk, const sha256_digest& digest) {
    if (loaded_chunk == chunk)
      return {};
    loaded_chunk.reset();
    const auto source = layout.plain_extent(chunk);
    plain.resize(source.size);
    WEIR_CHECK(read_plain(source.offset, plain));
    leaf_frame.resize(layout.leaf_frame(chunk).size);
    const auto block = std::span{leaf_frame}.last(plain.size() + age::tag_size);
    WEIR_CHECK(cipher.encrypt_chunk(chunk, chunk + 1 == layout.chunks(), plain, block));
    if (sha2_256(block) != digest) {
      age::wipe(block);
      return fail(errc::corrupt, "The local copy has changed since the piece was encrypted.",
                  "offset " + std::to_string(source.offset));
    }
    std::ranges::copy(frame_prefix(codec::raw, digest, block.size()), leaf_frame.begin());
    loaded_chunk = chunk;
    return {};
  }

  outer_layout layout;
  age::payload_cipher cipher;
  cid_list_file list;
  range_reader read_plain;
  digest_list groups;
  bytes front;

  std::optional<std::uint64_t> loaded_group{}, loaded_chunk{};
  digest_list leaves{};
  bytes node_frame{}, leaf_frame{}, plain{};
};

piece_regenerator::piece_regenerator(std::unique_ptr<state> opened) : state_{std::move(opened)} {}
piece_regenerator::piece_regenerator(piece_regenerator&&) noexcept = default;
piece_regenerator& piece_regenerator::operator=(piece_regenerator&&) noexcept = default;
piece_regenerator::~piece_regenerator() = default;

result<piece_regenerator> piece_regenerator::open(const envelope& recorded, age::identities keys,
                                                  const std::filesystem::path& cid_list, range_reader plain) {
  WEIR_TRY(const auto layout, outer_layout::of(recorded.plain_size));
  WEIR_TRY(const auto cipher, age::payload_cipher::open(recorded.header, recorded.nonce, keys));
  WEIR_TRY(auto list, cid_list_file::open(cid_list, layout));
  WEIR_TRY(auto groups, list.read_groups());
  WEIR_TRY(auto front, encode_front(layout, recorded.header, recorded.nonce, groups));
  if (front.root != recorded.root)
    return list.damaged();
  return piece_regenerator{std::make_unique<state>(
      state{layout, cipher, std::move(list), std::move(plain), std::move(groups), std::move(front.data)})};
}

std::uint64_t piece_regenerator::size() const {
  return state_->layout.size();
}

status piece_regenerator::read(std::uint64_t offset, std::span<std::uint8_t> out) {
  for (const auto end = size(); !out.empty() && offset < end;) {
    WEIR_TRY(const auto region, state_->region_at(offset));
    const auto rest = region.data.subspan(offset - region.offset);
    const auto count = std::min(rest.size(), out.size());
    std::copy_n(rest.data(), count, out.data());
    out = out.subspan(count);
    offset += count;
  }
  std::ranges::fill(out, std::uint8_t{0});
  return {};
}

} // namespace weir::encrypted
