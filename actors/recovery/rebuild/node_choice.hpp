#pragma once
// Nodes that share a seed share its warm account, and each tags its own data sets. This decides which of them is being
// recovered, so that the new node never removes the copies of another.
#include "actors/recovery/rebuild/deal_search.hpp"
#include "actors/recovery/rebuild/report.hpp"

namespace weir::recovery {

class node_choice {
public:
  /// `wanted` is the tag that the user has named, or empty.
  node_choice(deal_search& search, epoch head, std::string wanted);

  /// Drops the sets of other nodes if the user has named one. errc::not_found if no set has that tag.
  status apply_wanted();
  /// Whether the records are those of another node than the user has named.
  result<bool> is_other_catalog(const records::reader& state) const;
  /// Takes the tag from the replayed records, and drops the sets of other nodes that these do not know. Returns whether
  /// any were dropped.
  result<bool> apply_catalog(const records::reader& state, bool has_catalog);

  /// Empty if it is unknown. No set is the node's own then.
  const std::string& tag() const { return tag_; }
  void warn(report& found) const;

private:
  result<std::string> recorded_tag(const records::reader& state) const;

  deal_search& search_;
  std::string wanted_, tag_;
  address payer_;
  std::map<std::string, std::size_t> copies_; ///< in the sets that have not ended, by tag
};

} // namespace weir::recovery
