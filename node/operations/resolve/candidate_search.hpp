#pragma once
// Finds the objects that have a name, an id or a prefix. It returns only what the caller may see.
#include "node/operations/resolve/resolved_name.hpp"

namespace weir::api {

using name_candidates = std::vector<name_candidate>;

class candidate_search {
public:
  /// Names and prefixes are searched among the objects of `owner`, or with `foreign` among those of all other owners.
  /// `c` and `state` outlive the search.
  candidate_search(const context& c, const records::reader& state, owner_id owner, bool foreign)
      : c_{c}, state_{state}, owner_{std::move(owner)}, foreign_{foreign} {}

  /// The content, collection or data set with this id, of any owner.
  result<name_candidates> by_id(const std::string& id) const;
  /// The contents with this root, or else one candidate of the kind ffs, pin or cid.
  result<name_candidates> by_cid(const cid& root) const;
  /// Contents or else pins, then the collection, then the data set. errc::too_large if over 100,000 have the name.
  result<name_candidates> by_name(const std::string& name) const;
  /// Contents by their id or CID, or else pins and FFS CIDs. It stops at 1,000 matches.
  result<name_candidates> by_prefix(const std::string& prefix) const;
  /// Whether the caller may see the collection, also through a grant.
  result<bool> reaches(const collection& target) const;

private:
  bool in_scope(const owner_id& owner) const { return c_.who.sees(owner) && (owner != owner_) == foreign_; }
  status add_content(const content_id& id, name_candidates& found) const;
  status add_named_contents(const std::string& name, name_candidates& found) const;
  status add_pins(const std::function<bool(const pin&)>& matches, name_candidates& found) const;
  status add_contents_by_cid_prefix(const std::string& prefix, name_candidates& found) const;
  result<name_candidates> ffs_entry_of(const cid& root) const;

  const context& c_;
  const records::reader& state_;
  owner_id owner_;
  bool foreign_;
};

name_candidate candidate_of(const dataset& set);

} // namespace weir::api
