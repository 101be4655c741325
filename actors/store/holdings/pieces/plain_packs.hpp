#pragma once
// The local file of an encrypted piece is the *pack*: its plain CAR, which may be compressed. These functions verify a
// pack and generate the outer CAR from it. The CID list lies in the pack's folder, and is written again when it is
// missing or damaged.
#include "actors/store/holdings/pieces/piece_keys.hpp"

#include <filesystem>

namespace weir {

std::filesystem::path cid_list_in(const std::filesystem::path& folder, const cid& piece);

/// Whether the file encrypts to the piece's root. Blocks. errc::precondition without the key, errc::not_found,
/// errc::io, errc::disk_full, and the error of `check`, which may be null and is called for each MiB.
result<bool> is_plain_pack_of(const std::filesystem::path& file, const piece& p, const piece_keys& keys,
                              const std::function<status()>& check);

/// A weaker test that needs no key: the file has the pack's size, and is a CAR whose blocks match their CIDs.
result<bool> has_intact_blocks(const std::filesystem::path& file, const piece& p, const std::function<status()>& check);

/// Returns verified bytes of the outer CAR, followed by zeros. It blocks, and threads may share it.
/// errc::corrupt if the pack has changed.
using outer_car_reader = std::function<result<bytes>(std::uint64_t offset, std::size_t length)>;

/// Only opens the file; the first read does the rest. errc::not_found.
result<outer_car_reader> open_outer_car(const std::filesystem::path& pack, const piece& p, piece_keys keys,
                                        std::function<status()> check);

/// Writes the first `size` bytes to a new file, which is deleted after an error.
status write_outer_car(const outer_car_reader& read, std::uint64_t size, const std::filesystem::path& to);

} // namespace weir
