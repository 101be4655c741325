#pragma once
// Finds a content or a pin that contains a block, so that a caller can read any block of its DAGs by the block's CID.
//
// Pins and unpacked contents have a row in the ledger for each block. For a packed block the index names only the
// piece, in which contents of several owners share one CAR. The caller's contents in that piece are therefore searched
// by their links, starting with the nodes that lie closest before the block.
#include "actors/store/holdings/pieces/block_index.hpp"
#include "messages/types/records.hpp"
#include "storage/ipld/links.hpp"
#include "storage/records/store.hpp"

#include <map>
#include <memory>
#include <optional>

namespace weir {

/// Whose contents and pins count.
struct search_scope {
  owner_id owner;
  instance_id instance;                        ///< the FFS instance whose hot CIDs count; may be empty
  bool all = false;                            ///< those of every owner
  bool by_link = false;                        ///< only a DAG that links to the block under the same codec counts
  std::function<bool(const owner_id&)> also{}; ///< if set, selects more owners, whose unpinned blocks count too

  bool includes_other(const owner_id& other) const { return all || (also && also(other)); }
};

struct block_holder {
  owner_id owner;
  bool local = true; ///< false if the content is offloaded
  cid root{};        ///< of the content or pin, if the ledger named it
};

class block_search {
public:
  /// The search by links gives up after this many bytes. A block counts as at least 4 KiB.
  static constexpr std::uint64_t max_searched_bytes = 64 << 20;

  block_search(std::shared_ptr<records::record_store> records, search_scope scope, cid block)
      : records_{std::move(records)}, scope_{std::move(scope)}, block_{std::move(block)} {}

  /// Reads from disk. After an error of `blocks` it can be called again, and continues.
  status run(block_source& blocks);
  /// Empty if nothing in the scope contains the block.
  const std::optional<block_holder>& found() const { return found_; }
  /// Whether a DAG in the scope links to the block under the same codec, and so has everything below it too.
  bool found_by_link() const { return found_by_link_; }

private:
  status search_ledger();
  status search_pieces();
  status search_links(block_source& blocks);
  /// Bytes from `node` to the wanted block in a piece. The maximum if `node` is not before it in any piece.
  result<std::uint64_t> distance_from(const cid& node) const;
  result<std::optional<content>> content_in_scope(const records::reader& state, const content_id& id) const;
  result<std::optional<block_holder>> holder_in_scope(const records::reader& state, const content_id& holder) const;

  std::shared_ptr<records::record_store> records_;
  search_scope scope_;
  cid block_;
  std::optional<block_holder> found_;
  bool indexes_searched_ = false, found_by_link_ = false;
  std::vector<block_place> places_;                                       ///< of the wanted block
  std::multimap<std::uint64_t, std::pair<cid, block_holder>> candidates_; ///< roots still to be searched, by distance
  std::optional<dag_walk> walk_;                                          ///< of the first candidate
  std::uint64_t searched_bytes_ = 0;
};

} // namespace weir
