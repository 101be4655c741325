#pragma once
// Determines the root of one or more CARs from their blocks. A header may name no root, a placeholder, several roots
// or the wrong one, so every reader of foreign CARs chooses its root here.
//
// A top block is one that no other block links to. Every block is below some top block.
// Memory: about 50 bytes for each distinct block, and 150 more for each top block and each missing block.
#include "storage/ipld/block_io.hpp"

#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace weir {

struct root_choice {
  cid root;
  std::vector<std::string> warnings; ///< for the user: a header that was overruled, blocks that are left out
  std::uint64_t unreachable = 0;     ///< blocks that `root` does not reach; counted by `select_root` only
};

class car_graph {
public:
  struct missing_block {
    cid id;
    std::size_t car = 0; ///< index of a CAR that links to it
  };

  /// Adds a verified block of the current CAR. The order does not matter, and repeats are ignored.
  void add_block(const cid& id, bytes_view block);
  /// Ends the current CAR, whose header names `roots`.
  void end_car(const std::vector<cid>& roots);

  /// Whether the block was added, or is inlined in its CID.
  bool has(const cid& id) const;
  /// Counts the blocks that are linked to but were not added.
  std::uint64_t missing() const { return missing_.size(); }
  std::optional<missing_block> any_missing() const;
  /// Counts the blocks whose links cannot be decoded.
  std::uint64_t undecodable() const { return undecodable_; }
  const status& first_decode_error() const { return decode_error_; }

  /// The roots that the headers name, each once, without placeholders.
  std::vector<cid> header_roots() const;
  /// The top blocks: first those that a header names, then the others in the order of arrival.
  std::vector<cid> top_blocks() const;
  /// The roots under which all of the data can be written: the top blocks, then any root that a header names but is
  /// missing or, in a single file, lies inside another DAG.
  std::vector<cid> all_roots() const;

  /// Returns `wanted` unless it is empty. Otherwise returns the only top block, or among several the only one that a
  /// header names, provided that it has links: a header that names a leaf marks one piece of a larger set.
  /// Fails with errc::usage if the root is ambiguous, and with errc::not_found if `wanted` is not present or there are
  /// no blocks. The error's value lists the candidates.
  result<root_choice> choose_root(const cid& wanted = {}) const;
  /// Like `choose_root`, and also counts and reports the blocks that the root does not reach.
  result<root_choice> select_root(block_source& blocks, const cid& wanted = {}) const;

private:
  using key = std::pair<std::uint64_t, std::uint64_t>; ///< 16 bytes of the digest
  struct key_hash {
    std::size_t operator()(const key& k) const { return k.first ^ k.second; }
  };
  struct top_block {
    cid id;
    std::size_t order = 0;
    bool has_links = false;
  };

  static key key_of(const cid& id);
  void add_node(const cid& id, bytes_view block);
  void add_link(const cid& target);
  bool is_placeholder(const cid& root) const;
  bool is_leaf_top(const cid& root) const;
  std::optional<cid> determined_root(const std::vector<cid>& tops) const;

  std::unordered_set<key, key_hash> present_;
  std::unordered_map<key, top_block, key_hash> tops_;
  std::unordered_map<key, missing_block, key_hash> missing_;
  std::vector<cid> header_roots_;
  std::size_t cars_ = 0;
  std::uint64_t blocks_ = 0, undecodable_ = 0; ///< inlined blocks do not count in `blocks_`
  bool has_empty_frame_ = false;               ///< the empty identity CID has a frame, as an exported empty file does
  status decode_error_;
};

/// Joins the first ten CIDs with spaces, and counts the rest.
std::string list_cids(const std::vector<cid>& ids);

} // namespace weir
