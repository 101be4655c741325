#pragma once
// The names and formats of a vault's files (docs/reference/vaults.md). The functions that take a store block.
#include "messages/types/cid.hpp"
#include "storage/age/identity.hpp"
#include "storage/pieces/commp.hpp"
#include "storage/vault/vault_store.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::vaults {

inline constexpr const char *mark_file = "vault.json", *pieces_folder = "pieces", *catalog_folder = "catalog";

/// The text of docs/examples/rescue.py.
extern const std::string_view rescue_script;

struct vault_mark {
  std::string id{};          ///< a UUID; empty if the file is missing or has none
  bool exists = false;       ///< the file
  bool is_authentic = false; ///< it was written with this key, and is intact
};

/// `top` is the listing of the vault's top folder. errc::data_too_new.
result<vault_mark> read_mark(vault_store& store, const file_sizes& top, const age::identity& catalog);
status write_mark(vault_store& store, const std::string& id, const age::identity& catalog);
/// Writes README.txt and rescue.py where `top` shows that they are missing or of another size.
status write_instructions(vault_store& store, const file_sizes& top);

/// A piece without its trailing zeros. Its name is its CID of version 2, which has both sizes.
struct piece_file {
  cid piece; ///< version 1
  std::uint64_t padded_size = 0, size = 0;

  /// "pieces/CID".
  std::string path() const;
};

struct listed_piece : piece_file {
  bool is_whole = false; ///< the file has the size that its name states
};

/// By the CID of version 1. Other files are left out.
result<std::map<cid, listed_piece>> list_pieces(vault_store& store);

/// Reads a range of the piece, with the zeros after the file's end. An error names the piece.
status read_piece(vault_store& store, const piece_file& file, std::uint64_t offset, std::span<std::uint8_t> out);

/// Streams the first `size` bytes of a file. `check` is called for each slice, and its error ends the read.
status stream_file(vault_store& store, const std::string& name, std::uint64_t size,
                   const std::function<status(bytes_view)>& sink, const std::function<status()>& check = {});

/// Computes the checksum of a piece's file, and on request its commitment.
class piece_digest {
public:
  explicit piece_digest(bool with_commitment) : with_commitment_{with_commitment} {}

  void update(bytes_view data);
  /// CRC-32C, with a high bit that keeps it from being 0.
  std::uint64_t checksum() const { return std::uint64_t{1} << 32 | crc_; }
  /// Call it once. It holds for any bytes if the commitment was not requested.
  bool matches(const piece_file& file);

private:
  bool with_commitment_;
  std::uint32_t crc_ = 0;
  commp_stream commitment_;
};

/// Reads the whole file from the medium, and returns its checksum. It compares that with `expected`, or the bytes with
/// the piece CID if `expected` is 0. errc::corrupt.
result<std::uint64_t> verify_piece(vault_store& store, const piece_file& file, std::uint64_t expected,
                                   const std::function<status()>& check = {});

/// A part of the catalog. Its name says whose it is, even if the file is damaged.
struct part_file {
  std::uint64_t number = 0; ///< counts the parts of the vault
  bool is_base = false;
  std::string lineage{};
  std::uint64_t through = 0; ///< the revision
  std::int64_t time = 0;     ///< of that revision, in milliseconds since 1970
  std::uint64_t size = 0;

  /// "catalog/NUMBER.base.LINEAGE.THROUGH.TIME.age", or with "increment".
  std::string path() const;
};

/// Oldest first. Other files are left out.
result<std::vector<part_file>> list_parts(vault_store& store);

} // namespace weir::vaults
