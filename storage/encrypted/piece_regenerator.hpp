#pragma once
// Produces any byte range of an encrypted piece from its plain CAR. The same key
// and nonce must never leave with other bytes, so each outer block is compared
// with the CID list, and the list with the outer root, before any of it is
// returned.
#include "storage/age/identity.hpp"
#include "storage/encrypted/outer_layout.hpp"

#include <memory>

namespace weir::encrypted {

/// Blocks, and serves one thread at a time. It holds under 2.5 MiB, and opening one reads at most 33 KiB.
class piece_regenerator {
public:
  /// errc::not_found if the CID list is missing and errc::malformed if it is damaged or of another piece:
  /// `rebuild_cid_list` repairs both. errc::forbidden if no identity opens the header.
  static result<piece_regenerator> open(const envelope& recorded, age::identities keys,
                                        const std::filesystem::path& cid_list, range_reader plain);
  piece_regenerator(piece_regenerator&&) noexcept;
  piece_regenerator& operator=(piece_regenerator&&) noexcept;
  ~piece_regenerator();

  /// Size of the outer CAR without filling.
  std::uint64_t size() const;

  /// Fills `out` with the piece's bytes at `offset`. Bytes after `size()` are the zero filling. Consecutive calls read
  /// each byte of the plain CAR once and in order. `out` never receives unverified bytes, even on an error.
  /// errc::corrupt if the plain CAR has changed, errc::malformed if the CID list is damaged, and the errors of `plain`.
  status read(std::uint64_t offset, std::span<std::uint8_t> out);

private:
  struct state;
  explicit piece_regenerator(std::unique_ptr<state> opened);

  std::unique_ptr<state> state_;
};

} // namespace weir::encrypted
