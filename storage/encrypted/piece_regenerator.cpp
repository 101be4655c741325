#include "storage/encrypted/piece_regenerator.hpp"

#include "storage/encrypted/cid_list.hpp"
#include "storage/hash/sha256_many.hpp"

#include <algorithm>

namespace weir::encrypted {

struct piece_regenerator::state {
  /// Verified bytes of the outer CAR.
  struct region {
    std::uint64_t offset = 0;
    bytes_view data;
  };

  /// The front, the node or the leaves that contain `offset`. No leaf is read that begins at `end` or later. The region
  /// is valid until the next call.
  result<region> region_at(std::uint64_t offset, std::uint64_t end) {
    if (offset < front.size())
      return region{0, front};
    const auto group = layout.group_at(offset);
    WEIR_CHECK(load_group(group));
    const auto node = layout.node_frame(group);
    if (offset >= node.offset)
      return region{node.offset, node_frame};
    if (offset >= verified.offset && offset - verified.offset < verified.data.size())
      return verified;
    const auto first = group * layout.group_chunks();
    const auto leaf_at = [&](std::uint64_t at) {
      return (at - layout.leaf_frame(first).offset) / frame_size(age::encrypted_chunk_size);
    };
    const auto leaf = leaf_at(offset);
    const auto count = std::min(leaf_at(std::min(end, node.offset) - 1) - leaf + 1, commp::best_kernel().width);
    WEIR_CHECK(load_leaves(first + leaf, std::span{leaves}.subspan(leaf, count)));
    return verified;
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

  /// Hashes the leaves together, and sets `verified` to those before the first changed one. Fails if there are none.
  status load_leaves(std::uint64_t first, std::span<const sha256_digest> expected) {
    verified = {layout.leaf_frame(first).offset, {}};
    frames.resize(std::max(frames.size(), layout.leaf_frame(first + expected.size() - 1).end() - verified.offset));
    std::vector<bytes_view> blocks;
    for (std::size_t i = 0; i < expected.size(); ++i) {
      const auto block = encrypt_leaf(first + i, expected[i]);
      if (!block) {
        age::wipe(frames);
        return block.error();
      }
      blocks.push_back(*block);
    }
    digest_list digests(blocks.size());
    sha2_256_many(blocks, digests);
    const auto intact = static_cast<std::size_t>(std::ranges::mismatch(digests, expected).in1 - digests.begin());
    if (intact > 0)
      verified.data = bytes_view{frames}.first(layout.leaf_frame(first + intact - 1).end() - verified.offset);
    if (intact < expected.size())
      age::wipe(std::span{frames}.subspan(verified.data.size()));
    if (intact == 0)
      return fail(errc::corrupt, "The local copy has changed since the piece was encrypted.",
                  "offset " + std::to_string(layout.plain_extent(first).offset));
    return {};
  }

  /// Writes the leaf's frame into `frames`, and returns its block, which is not verified yet.
  result<bytes_view> encrypt_leaf(std::uint64_t chunk, const sha256_digest& digest) {
    const auto source = layout.plain_extent(chunk), target = layout.leaf_frame(chunk);
    plain.resize(source.size);
    WEIR_CHECK(read_plain(source.offset, plain));
    const auto frame = std::span{frames}.subspan(target.offset - verified.offset, target.size);
    const auto block = frame.last(plain.size() + age::tag_size);
    WEIR_CHECK(cipher.encrypt_chunk(chunk, chunk + 1 == layout.chunks(), plain, block));
    std::ranges::copy(frame_prefix(codec::raw, digest, block.size()), frame.begin());
    return bytes_view{block};
  }

  outer_layout layout;
  age::payload_cipher cipher;
  cid_list_file list;
  range_reader read_plain;
  digest_list groups;
  bytes front;

  std::optional<std::uint64_t> loaded_group{};
  digest_list leaves{};
  bytes node_frame{}, frames{}, plain{};
  region verified{}; ///< the start of `frames`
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
    WEIR_TRY(const auto region, state_->region_at(offset, offset + out.size()));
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
