#pragma once
// The attachment that says where each block lies in a plain CAR. After a version
// byte, each block has its CID, the gap since the end of the previous block and
// its size, both as varints: about 40 bytes.
#include "messages/types/cid.hpp"

namespace weir::encrypted {

struct block_offset {
  cid id;
  std::uint64_t offset = 0; ///< position of the block's own bytes in the plain CAR
  std::uint64_t size = 0;

  friend bool operator==(const block_offset&, const block_offset&) = default;
};

/// Encodes one block at a time.
class block_offsets_encoder {
public:
  /// Appends to `out`, which the caller may empty between the blocks.
  explicit block_offsets_encoder(bytes& out);
  /// errc::invalid_argument for a block that begins before the previous one ends.
  status add(const block_offset& block);

private:
  bytes& out_;
  std::uint64_t end_ = 0;
};

/// errc::invalid_argument unless the blocks are in the order of the CAR and do not overlap.
result<bytes> encode_block_offsets(std::span<const block_offset> blocks);

/// The size of that encoding.
std::uint64_t block_offsets_size(std::span<const block_offset> blocks);

/// Calls `visit` for each block, in order. Its error stops the decoding.
/// errc::malformed, also for a block that ends after `data_size`; errc::unsupported for another version.
status decode_block_offsets(bytes_view encoded, std::uint64_t data_size,
                            const std::function<status(const block_offset&)>& visit);

} // namespace weir::encrypted
