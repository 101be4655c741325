#pragma once
// What a check of everything found: every copy of every block, the records with
// their journal, and whether contents have all their blocks. For the node and for the tool that works
// on a stopped one.
#include "actors/store/holdings/pieces/piece_keys.hpp"
#include "messages/types/records.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/records/store.hpp"

namespace weir {

struct domain;
namespace filecoin {
class keystore;
}

struct store_report {
  store_check blocks; ///< among the unreadable are files that are not the piece whose name they have
  /// A block that is not here though its content is, or the piece whose file was lost with the content.
  struct missing_block {
    cid id;
    content_id content;
    std::string name; ///< of the content
  };
  std::vector<missing_block> missing;   ///< at most 1,000 of each content
  std::vector<records::damage> records; ///< at most 1,000
  problem seed;

  /// Nothing is wrong any more.
  bool whole() const;
};

/// Reads every local piece file, and adds those that do not match their piece to the unreadable files of `out`.
status compare_pieces(const block_store& blocks, const records::reader& state, const store_check_options& o,
                      const piece_keys& keys, store_report& out);

/// Long; with `repair` the commitments of all pieces are computed, too. Errors: those of the check; a content whose DAG
/// cannot be read is named by its root among the missing. Contents behind a damaged record are not looked at.
/// `member` is set on a running member of a cluster. Without `keys`, only the blocks of encrypted pieces are verified.
result<store_report> check_whole_store(block_store& blocks, const records::record_store& state,
                                       const store_check_options& o, const domain* member = nullptr,
                                       const piece_keys& keys = {});

/// Completes a check of the node's own store: it reads the seed, and lets the store remember whether its records are
/// damaged. `keys` may be null.
status finish_store_check(records::record_store& state, const filecoin::keystore* keys, store_report& report);

} // namespace weir
