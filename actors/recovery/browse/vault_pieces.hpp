#pragma once
// Reads single blocks out of a vault's pieces. Thread-safe; every function blocks.
#include "actors/recovery/browse/shared_cache.hpp"
#include "actors/recovery/rebuild/vault_listing.hpp"
#include "storage/encrypted/range_reader.hpp"

#include <unordered_map>

namespace weir::recovery {

class vault_pieces {
public:
  /// `vault` outlives it.
  vault_pieces(const found_vault& vault, std::span<const seed_keys> keys);

  /// Reads and verifies a block of the placement's piece. errc::not_found if the piece lacks it, or the vault the
  /// piece.
  status read_block(const placement& at, const cid& block, bytes& out);

private:
  /// Of an encrypted piece, or of one segment of a plain piece.
  struct opened_car {
    encrypted::range_reader read;
    std::unordered_map<std::string, encrypted::extent> blocks{}; ///< by multihash
  };
  using piece_offset = std::pair<cid, std::uint64_t>;
  using window_cache = shared_cache<piece_offset, bytes>;
  using window_finder = std::function<encrypted::extent(std::uint64_t offset)>;

  static encrypted::range_reader cached(window_cache& cache, const cid& piece_id, encrypted::range_reader inner,
                                        window_finder window_at);
  result<opened_car> open(const placement& at);
  result<opened_car> open_plain(const placement& at, const encrypted::range_reader& outer, std::uint64_t size);

  const found_vault& vault_;
  std::vector<age::identity> identities_;
  shared_cache<piece_offset, opened_car> cars_{256};
  window_cache packs_{128}, frames_{128}; ///< 64 MiB of decrypted bytes, and 32 MiB of decompressed ones
};

} // namespace weir::recovery
