#pragma once
// Reads ranges of the plain CAR out of an encrypted piece that an untrusted
// provider holds. The reader does no I/O itself, so an actor can fetch
// asynchronously:
//
//   reader = piece_reader::open(the first max_front_size(padded size) bytes, identities, root)
//   plan   = reader.plan(range of the plain CAR)
//   plain  = reader.decrypt(plan, the bytes of each of plan.fetch)
//
// Every block is verified against the outer root, and then by age.
#include "storage/age/identity.hpp"
#include "storage/encrypted/outer_layout.hpp"
#include "storage/hash/digest.hpp"
#include "storage/pieces/piece_file.hpp"

#include <memory>

namespace weir::encrypted {

struct read_plan {
  extent plain;
  /// At most two ranges of the outer CAR: the leaves, and the node of the last group unless it is cached or adjacent.
  /// For a read within one chunk they total 64 KiB and a node of at most 52 KiB.
  std::vector<extent> fetch;
  /// The leaf digests of the last group, if the reader had them.
  std::shared_ptr<const std::vector<sha256_digest>> cached;
};

/// Thread-safe. Copies share one state, which caches the 16 latest nodes (at most 512 KiB).
class piece_reader {
public:
  /// Opens a piece from its first bytes; more than the front does no harm. `root` is the recorded outer root or the
  /// deal's label. Without it, any piece that opens with one of `keys` is accepted: what is read is still authentic,
  /// but only reading the last byte proves the plain size, and only reading all of them proves the root.
  /// errc::unsupported if the bytes are not an encrypted piece (a plain one, for example); errc::forbidden if no
  /// identity opens it; errc::corrupt if the front is damaged, truncated or not that of `root`.
  static result<piece_reader> open(bytes_view front, age::identities keys, const cid& root = {});
  /// The same through a blocking reader of `available` bytes: the size of the file or of the unpadded piece.
  static result<piece_reader> open(const range_reader& outer, std::uint64_t available, age::identities keys,
                                   const cid& root = {});

  /// What the piece's record needs, for a piece that has none.
  const encrypted::envelope& envelope() const;

  /// errc::invalid_range if the range ends after the plain CAR.
  result<read_plan> plan(extent plain) const;
  /// Verifies and decrypts; `fetched[i]` has the bytes of `plan.fetch[i]`.
  /// errc::corrupt if they are wrong or short. The same plan can then be tried with another provider.
  result<bytes> decrypt(const read_plan& plan, std::span<const bytes> fetched) const;

  /// The plain CAR behind a blocking reader of the outer one. It plans, fetches and decrypts 4 MiB at a time.
  range_reader plain_reader(range_reader outer) const;

private:
  struct state;
  explicit piece_reader(std::shared_ptr<state> opened) : state_{std::move(opened)} {}

  std::shared_ptr<state> state_;
};

/// Streams the plain CAR of a downloaded piece, with or without its filling, to `out` in flat memory. `out` gets only
/// verified bytes, but has them all only on success. Errors of `piece_reader`, of the file and of `out`.
result<envelope> decrypt_piece(const std::filesystem::path& outer, age::identities keys, const byte_sink& out,
                               const cid& root = {});

} // namespace weir::encrypted
