#pragma once
// Builds an encrypted piece in one pass over its plain CAR, in under 3 MiB of
// memory. The ciphertext is hashed and dropped: `piece_regenerator` produces it
// on demand from the plain CAR and the *CID list*, a file with the digest of
// every outer block (32 bytes for each 64 KiB). Every call here blocks.
#include "storage/age/identity.hpp"
#include "storage/encrypted/outer_layout.hpp"
#include "storage/pieces/piece_file.hpp"

namespace weir::encrypted {

struct built_piece {
  cid id; ///< piece CID version 1 of the outer CAR and its filling
  std::uint64_t padded_size = 0;
  std::uint64_t outer_size = 0; ///< size of the outer CAR without filling
  encrypted::envelope envelope;
};

/// The padded size of the piece for a plain CAR. errc::too_large, errc::invalid_argument.
result<std::uint64_t> planned_size(std::uint64_t plain_size, const piece_limits& limits = {});

/// Encrypts `plain` under a fresh file key and nonce, and writes the CID list to `cid_list`. Unless `plain_copy` is
/// empty, the plain CAR is written there in the same pass: that file is the local pack. Both files are durable on
/// success, but their names are not (see `name_piece_file`). Both are removed on an error.
/// errc::changed if the source gives another size than it declared; the errors of the source and of `planned_size`;
/// errc::disk_full, errc::io.
result<built_piece> write_piece(const segment_source& plain, const age::identity& recipient,
                                const std::filesystem::path& cid_list, const std::filesystem::path& plain_copy = {},
                                const piece_limits& limits = {});

/// Writes the CID list of an existing piece again, as after a restore or on another member. It replaces `cid_list`
/// atomically and durably, and only if `plain` encrypts to `recorded.root`: otherwise errc::corrupt. So it also
/// verifies a whole plain CAR. errc::forbidden if no identity opens the header.
status rebuild_cid_list(const segment_source& plain, const envelope& recorded, age::identities keys,
                        const std::filesystem::path& cid_list);

/// A source of the first `size` bytes of `read`, for a plain CAR that is already in a file.
segment_source source_of(range_reader read, std::uint64_t size);

} // namespace weir::encrypted
