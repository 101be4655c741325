#pragma once
// Where the blocks of a file are in a data set's CAR. A file, or a part of one, is a contiguous range: all its 1 MiB
// raw leaves in order, then the nodes above them. Equal blocks are not deduplicated. So the size of a CAR is known
// before a byte is read, and any byte of a file can be found without a block index.
#include "messages/types/varint.hpp"

#include <cstdint>

namespace weir::datasets {

inline constexpr std::uint64_t leaf_size = 1 << 20;
inline constexpr std::uint64_t block_cid_size = 36;

/// An empty file has one empty leaf.
inline std::uint64_t leaf_count(std::uint64_t length) {
  return length == 0 ? 1 : (length - 1) / leaf_size + 1;
}

/// The bytes of a block in a CAR, with its length and CID.
inline std::uint64_t frame_size(std::uint64_t block_size) {
  return varint_size(block_cid_size + block_size) + block_cid_size + block_size;
}

/// The bytes that the leaves of `length` bytes of a file take in a CAR.
inline std::uint64_t leaf_frames_size(std::uint64_t length) {
  const auto full = leaf_count(length) - 1;
  return full * frame_size(leaf_size) + frame_size(length - full * leaf_size);
}

/// Providers refuse a download that would fit a smaller piece, so a CAR of at most half its piece is sent with zeros.
inline std::uint64_t download_size(std::uint64_t car_size, std::uint64_t piece_size) {
  const auto capacity = piece_size / 128 * 127;
  return car_size > capacity / 2 ? car_size : capacity;
}

} // namespace weir::datasets
