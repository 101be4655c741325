#pragma once
// Turns bytes, or the parts of a multipart upload, into the DAG that `weir add` makes of the same bytes.
#include "actors/content/chunk_queue.hpp"
#include "actors/content/upload.hpp"
#include "actors/holdings/ledger.hpp"
#include "actors/holdings/reservation.hpp"
#include "messages/actors/collections.hpp"

#include <unordered_set>

namespace weir::collections {

/// Holds its blocks under `holder`. For one thread at a time; of no further use after an error.
class object_import : private block_sink {
public:
  object_import(block_ledger& ledger, const content_id& holder, accounts::reservation& room)
      : ledger_{ledger}, holder_{holder}, room_{room}, sink_{ledger, holder}, importer_{*this}, chunks_{importer_} {}

  status write(const chunk& data) { return chunks_.write(data); }
  /// Appends a part that is held elsewhere. Its leaves are reused without being read where they fall on the file's
  /// chunk boundaries, which is everywhere when parts are whole MiBs.
  status append(const multipart_part& part);
  /// The blocks are durable when it returns.
  result<uploaded> finish();

private:
  status write(const cid& id, bytes_view block) override;
  status append_node(const cid& id, std::uint64_t& left);
  void count(const cid& id, std::uint64_t size);

  block_ledger& ledger_;
  content_id holder_;
  accounts::reservation& room_;
  bool joins_parts_ = false; ///< which have their own reservation
  held_sink sink_;
  unixfs::file_importer importer_;
  chunk_queue chunks_;
  std::unordered_set<std::size_t> seen_; ///< hashes of CIDs; a collision only miscounts
  std::uint64_t dag_size_ = 0;
};

/// Writes the folders of a collection and returns their root, which is what `weir add` makes of the same files.
/// errc::invalid_path and errc::already_exists name a path that UnixFS cannot hold; errc::precondition an offloaded
/// one. Declares the tree in `room`.
result<cid> write_tree(const records::reader& state, const collection_id& id, block_ledger& ledger,
                       const content_id& holder, accounts::reservation& room);

} // namespace weir::collections
