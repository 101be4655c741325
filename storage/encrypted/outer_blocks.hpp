#pragma once
// Encodes the blocks of an outer CAR. The writer, the regenerator and the
// reader share these functions, so all three agree on every byte.
#include "storage/age/payload.hpp"
#include "storage/encrypted/outer_layout.hpp"
#include "storage/hash/digest.hpp"

namespace weir::encrypted {

/// Every CID is version 1 with SHA-256.
inline constexpr std::size_t outer_cid_size = 36;
inline constexpr std::size_t outer_header_size = 59;
/// The first leaf has the age header and the nonce.
inline constexpr std::size_t first_leaf_size = age::written_header_size + age::nonce_size;

using digest_list = std::vector<sha256_digest>;

/// Size of the frame of a block.
std::uint64_t frame_size(std::uint64_t block_size);
/// The length and the CID that precede a block in its frame.
bytes frame_prefix(std::uint64_t block_codec, const sha256_digest& digest, std::uint64_t block_size);
/// Whether `frame` is exactly the frame of a block of `block_size` with this digest.
bool is_frame_of(bytes_view frame, std::uint64_t block_codec, const sha256_digest& digest, std::uint64_t block_size);

struct encoded_node {
  sha256_digest digest{};
  bytes frame;
};

/// The node of a group, from the digests of its leaves.
result<encoded_node> encode_group_node(const outer_layout& layout, std::uint64_t group, const digest_list& leaves);

struct encoded_front {
  cid root;
  bytes data;
};

/// The front, from the age header and nonce and the digests of all group nodes.
result<encoded_front> encode_front(const outer_layout& layout, bytes_view header, bytes_view nonce,
                                   const digest_list& groups);

struct decoded_front {
  encrypted::envelope envelope;
  digest_list groups;
};

/// Accepts only bytes that start with what `encode_front` writes.
/// errc::unsupported if they do not start like an encrypted piece, otherwise errc::corrupt.
result<decoded_front> decode_front(bytes_view data);

/// The digests of a group's leaves, from its node's frame. errc::corrupt unless the node has `digest`.
result<digest_list> decode_group_node(const outer_layout& layout, std::uint64_t group, const sha256_digest& digest,
                                      bytes_view frame);

} // namespace weir::encrypted
