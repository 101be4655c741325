#pragma once
// How a step of `run_read_step` announces what it will read, so that offloaded blocks are retrieved in few requests.
#include "actors/store/holdings/pieces/block_index.hpp"
#include "storage/ipld/block_io.hpp"

namespace weir {

struct wanted_block {
  enum class links : std::uint8_t { none, shards, all };

  cid id;
  links follows = links::none; ///< the links whose blocks are read next, depth first
  std::uint64_t size = 0;      ///< an estimate that includes those blocks; 0 if it is unknown
  /// Saves the lookup. With an identity CID as its name it is any range of a piece, which the reader has to verify.
  block_place place{};
};

/// Whether the source retrieves from providers. Other sources ignore announcements.
bool plans_downloads(block_source& source);

/// Announces blocks that are read before all that were announced earlier. It does nothing if the first and the last one
/// are announced already.
void announce_blocks(block_source& source, std::vector<wanted_block> blocks);

/// Names the content that is read next. After a recovery, its record tells where to search for blocks.
void begin_content(block_source& source, const cid& root);

} // namespace weir
