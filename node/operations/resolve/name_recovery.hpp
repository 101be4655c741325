#pragma once
// Whether the seed words would bring back what a name means, under that name.
#include "actors/recovery/catalog/name_coverage.hpp"
#include "node/operations/resolve/resolved_name.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <set>

namespace weir::api {

/// Applies `name_coverage` to the parts of one name. Every function blocks.
class name_recovery_check {
public:
  /// Null for a name without copies, and on a simulated chain without a catalog unless the seed words were never shown.
  /// The arguments must outlive it.
  static result<std::unique_ptr<name_recovery_check>> open(const context& c, const records::reader& state,
                                                           const resolved_name& name);
  name_recovery_check(const context& c, const records::reader& state, const resolved_name& name,
                      recovery::catalog_review review, problem unshown_words);
  name_recovery_check(const name_recovery_check&) = delete;
  name_recovery_check& operator=(const name_recovery_check&) = delete;

  status add_entry(const collection_entry& entry);
  /// The entries that the collection has of one set. It reads them only if their answers can differ.
  status add_set(const records::stored<collection>& parent, const records::content_set& set,
                 const records::collection_share& share);
  /// A content of a name that is no collection.
  status add_content(const content_id& id);
  /// For a content of a data set that no safe index names yet.
  void add_waiting() { ++found_.waiting; }
  result<name_recovery> finish();

private:
  status count(bool is_covered, const content_id& id, const std::string& label);
  result<bool> waits_for_deals(const content& c);
  result<bool> covers_name();
  result<bool> is_rebuilt_from_index();

  const context& c_;
  const records::reader& state_;
  const resolved_name& name_;
  recovery::catalog_review review_;
  problem unshown_words_;
  recovery::name_coverage coverage_;
  assessor assess_;
  name_recovery found_;
  std::set<std::string> examples_; ///< the first missing paths
  bool finds_all_pieces_ = true;
};

} // namespace weir::api
