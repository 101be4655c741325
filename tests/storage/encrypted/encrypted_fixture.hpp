#pragma once
// An encrypted piece on disk, with its plain and outer bytes in memory.
#include "storage/encrypted/piece_reader.hpp"
#include "storage/encrypted/piece_regenerator.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "tests/storage/age/age_fixture.hpp"

namespace weir::test {

/// `data` must outlive the reader.
inline encrypted::range_reader memory_reader(const bytes& data) {
  return [&data](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    if (offset + out.size() > data.size())
      return fail(errc::corrupt, "The data is truncated.");
    std::copy_n(data.data() + offset, out.size(), out.data());
    return {};
  };
}

inline segment_source memory_source(const bytes& data) {
  return encrypted::source_of(memory_reader(data), data.size());
}

struct encrypted_sample {
  explicit encrypted_sample(bytes data, const piece_limits& limits = {})
      : plain{std::move(data)}, built{*encrypted::write_piece(memory_source(plain), keys[0], folder / "cids",
                                                              folder / "pack", limits)},
        outer(built.outer_size) {
    EXPECT_TRUE(regenerator()->read(0, outer));
  }

  result<encrypted::piece_regenerator> regenerator() const {
    return encrypted::piece_regenerator::open(built.envelope, keys, folder / "cids", memory_reader(plain));
  }

  /// Reads the whole plain CAR from bytes that a provider might send.
  result<bytes> decrypt(const bytes& piece, const cid& root = {}) const {
    WEIR_TRY(const auto reader, encrypted::piece_reader::open(memory_reader(piece), piece.size(), keys, root));
    bytes out(reader.envelope().plain_size);
    WEIR_CHECK(reader.plain_reader(memory_reader(piece))(0, out));
    return out;
  }

  temp_dir folder;
  std::vector<age::identity> keys = age_keys();
  bytes plain;
  encrypted::built_piece built;
  bytes outer;
};

} // namespace weir::test
