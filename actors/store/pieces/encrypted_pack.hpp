#pragma once
// Writes the local files of an encrypted piece: the plain CAR with its attachments, and the list of its outer CIDs.
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/catalog_supplier.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "storage/encrypted/pack_compressor.hpp"
#include "storage/pieces/piece_file.hpp"

#include <functional>

namespace weir {

struct encrypted_pack_order {
  bucket_id bucket;
  segment_source car; ///< the data, without attachments
  /// Lists the blocks in the order of `car`. It is called twice, so that the list need not be kept in between.
  std::function<std::vector<block_index::entry>()> blocks;
  planned_placements placements;
  /// Streams the name list without its HMAC. It is called twice.
  std::function<status(const byte_sink&)> write_names;
  /// Returns further lines for the list, of at most the given size, which is what the piece has left.
  std::function<std::string(std::uint64_t)> more_names{};
  /// If set, the pack is compressed unless that saves too little. `car` is then produced again. It is called after
  /// `more_names`.
  std::function<encrypted::frame_layout()> compression{};
  bool may_carry_catalog = true;
};

struct encrypted_pack {
  piece record; ///< has only the CID, the sizes, the envelope and the part of the catalog
  std::shared_ptr<const void> claim;
};

/// Blocks. The files and the block index are durable when it returns. Every call gives another piece CID, and the
/// dropper deletes the files if the claim ends before the piece has a record. It returns the errors of `car` unchanged.
result<encrypted_pack> write_encrypted_pack(piece_shelf& shelf, block_index& index, const archive_context& archive,
                                            encrypted_pack_order order, const piece_options& options);

} // namespace weir
