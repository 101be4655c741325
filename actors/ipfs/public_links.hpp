#pragma once
// Extends the index of public blocks (public_blocks.hpp) while a reader walks down a public DAG.
//
// The indexer reads only local blocks, so it cannot list a DAG that this node has never stored: one that other members
// hold, or an offloaded one after a restore. Retrieving such a DAG only to index it could mean all of its bytes.
#include "messages/types/cid.hpp"
#include "storage/records/store.hpp"

namespace weir {

/// Adds the links of a verified block to the unfinished indexes of up to 16 public roots that contain it under this
/// codec. Call it on any thread, before the reader gets the block. After an error the links are not public yet.
status index_public_links(records::record_store& records, const cid& block, bytes_view data);

} // namespace weir
