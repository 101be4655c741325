#pragma once
// Divides the price of a deal among the owners of its piece, in proportion to their bytes. Padding is divided likewise.
#include "storage/records/reader.hpp"

#include <map>
#include <set>

namespace weir::budgets {

using owner_amounts = std::map<owner_id, token_amount>;
using owner_set = std::set<owner_id>;

class piece_shares {
public:
  /// With `own`, the deals are for that content alone. `with_removed` also charges the owners of removed contents,
  /// whose bytes are still in the piece.
  static result<piece_shares> load(const records::reader& state, const cid& piece_id, const content_id& own,
                                   bool with_removed);

  /// Copy number `copy`, counted from 1, is charged to the owners who want that many. Owners of the same CID share
  /// it, and an `exhausted` owner pays nothing for a CID that another owner pays for.
  owner_amounts divide(const token_amount& price, std::uint32_t copy, const owner_set& exhausted = {}) const;
  /// Whether an owner outside of `these` has a live content that needs copy number `copy`.
  bool is_needed_by_others(const owner_set& these, std::uint32_t copy) const;

private:
  struct holder {
    owner_id owner;
    std::uint32_t copies = 0;
    bool live = true;
  };
  struct stake {
    std::uint64_t bytes = 1;
    std::vector<holder> holders;
  };

  /// Needs no record for each content, because a single owner pays the whole price. Nothing if there are several.
  static result<std::optional<piece_shares>> of_single_owner(const records::reader& state, const cid& piece_id,
                                                             bool with_removed);

  std::map<cid, stake> stakes_; ///< by the root of the content
  std::uint32_t max_copies_ = 0;
};

} // namespace weir::budgets
