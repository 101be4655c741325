#pragma once
// Writes the CAR that a trustless gateway returns (https://specs.ipfs.tech/http-gateways/trustless-gateway/): the
// blocks along a path, then the selected blocks below its target, depth first.
// Memory: the unvisited links beside the current branch and, without duplicates, about 50 bytes for each block.
#include "storage/export/path_resolver.hpp"

#include <array>
#include <optional>
#include <unordered_map>

namespace weir {

enum class dag_scope : std::uint8_t {
  block,  ///< the target's own block
  entity, ///< a whole UnixFS file, the shards of a folder, or one block of anything else
  all     ///< everything below the target
};

/// Byte offsets in a file, both inclusive. A negative offset counts from the end, so -1 is the last byte.
struct entity_range {
  std::int64_t from = 0, to = -1;

  friend bool operator==(const entity_range&, const entity_range&) = default;
};

struct car_selection {
  dag_scope scope = dag_scope::all;
  entity_range range;           ///< used for files with dag_scope::entity
  bool duplicates = false;      ///< write a block each time that it is linked to
  bool identity_blocks = false; ///< write them too
};

class car_selector {
public:
  /// `path` is resolved. `source` outlives the selector.
  car_selector(block_source& source, const path_resolver& path, const car_selection& selection);

  /// Appends to `out` until it has `size` bytes, the CAR ends, or 4,096 blocks were visited. After an error of the
  /// source it can be called again, and continues. Also fails with errc::malformed and errc::too_large.
  status append(bytes& out, std::size_t size);
  bool done() const { return pending_.empty(); }

private:
  enum class follow : std::uint8_t { none, all, entity, shards, range };
  struct visit {
    cid id;
    follow links = follow::none;
    std::uint64_t first = 0, last = 0; ///< for follow::range, relative to this node
  };
  using block_key = std::array<std::uint64_t, 2>;
  struct key_hash {
    std::size_t operator()(const block_key& key) const { return key[0]; }
  };

  status append_next(bytes& out);
  result<std::vector<visit>> children_of(const visit& node) const;

  block_source& source_;
  car_selection selection_;
  bytes header_, block_;
  std::vector<visit> pending_;                            ///< the next one is last
  std::unordered_map<block_key, bool, key_hash> written_; ///< true if all of its selected links were followed too
};

} // namespace weir
