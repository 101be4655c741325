#pragma once
// Turns bytes, or the parts of a multipart upload, into the DAG that `weir add` makes of the same bytes.
#include "actors/content/chunk_queue.hpp"
#include "actors/content/upload.hpp"
#include "actors/holdings/ledger.hpp"
#include "actors/holdings/reservation.hpp"
#include "messages/actors/collections.hpp"

namespace weir::collections {

/// Holds its blocks under `holder`. For one thread at a time; of no further use after an error.
class object_import {
public:
  object_import(block_ledger& ledger, const content_id& holder, accounts::reservation& room)
      : ledger_{ledger}, sink_{ledger, holder}, reserved_{sink_, room}, importer_{reserved_}, chunks_{importer_} {}

  status write(const chunk& data) { return chunks_.write(data); }
  /// Appends a part that is held elsewhere. Its leaves are reused without being read where they fall on the file's
  /// chunk boundaries, which is everywhere when parts are whole MiBs.
  status append(const multipart_part& part);
  /// The blocks are durable when it returns.
  result<uploaded> finish();

private:
  status append_node(const cid& id, std::uint64_t& left);

  block_ledger& ledger_;
  held_sink sink_;
  accounts::reserved_sink reserved_;
  unixfs::file_importer importer_;
  chunk_queue chunks_;
};

/// Writes the folders of a collection and returns their root, which is what `weir add` makes of the same files.
/// errc::invalid_path and errc::already_exists name a path that UnixFS cannot hold; errc::precondition an offloaded
/// one. Declares the tree in `room`.
result<cid> write_tree(const records::reader& state, const collection_id& id, block_ledger& ledger,
                       const content_id& holder, accounts::reservation& room);

} // namespace weir::collections
