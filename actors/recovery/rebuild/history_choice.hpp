#pragma once
// Decides which history a recovery takes, and reports the others.
#include "actors/recovery/rebuild/histories.hpp"
#include "actors/recovery/rebuild/rebuild.hpp"
#include "actors/recovery/rebuild/remote_pieces.hpp"

namespace weir::recovery {

class history_choice {
public:
  explicit history_choice(const rebuild_options& options) : options_{options}, wanted_{options.history} {}

  /// Finds the histories in what is readable now, and chooses one.
  status update(remote_pieces& pieces);
  /// Leaves out the chosen history from now on, because it is that of another node.
  void exclude_chosen();
  /// Call it when the search finds nothing more. Asks the user, once, if two histories have changes of their own.
  /// Returns whether the choice has changed. errc::not_found if the wanted history does not exist.
  result<bool> confirm();

  /// Empty if no part and no name list was found.
  const catalog_history& chosen() const { return chosen_; }
  /// The user has passed over the history that a later recovery would take.
  bool is_overridden() const { return !all_.empty() && all_.front().id != chosen_.id; }
  /// The readable parts, without those of other histories.
  std::vector<found_part> usable_parts(remote_pieces& pieces) const;
  /// Lists the histories, and warns of changes that the replayed records in `state` lack.
  status describe(const records::reader& state, report& found) const;

private:
  std::vector<found_part> readable_parts(remote_pieces& pieces) const;
  std::vector<history_summary> summaries() const;

  const rebuild_options& options_;
  std::string wanted_;
  std::set<std::string> excluded_;                       ///< lineages
  std::map<std::string, std::vector<fork_point>> forks_; ///< by lineage
  std::vector<catalog_history> all_;
  std::vector<catalog_history> listed_; ///< also those whose warm sets were dropped as another node's
  catalog_history chosen_;
};

} // namespace weir::recovery
