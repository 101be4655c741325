#pragma once
// Sorts the parts of the catalog and the name lists into histories. Each recovery or restore begins one, and so does a
// data folder that was copied back. Pure functions.
#include "actors/recovery/rebuild/part_selection.hpp"

#include <limits>
#include <optional>

namespace weir::recovery {

/// What an authentic name list says about the node that wrote it.
struct found_list {
  std::uint64_t generation = 0;
  std::string lineage{};
  revision at{};
  unix_ms time{};
  /// When its newest content was added. A repacked piece is new, but its contents are not.
  epoch added_at = no_epoch;
  unix_ms added{};
};

struct catalog_history {
  std::string id{}; ///< for `weir recover --history`
  std::uint64_t generation = 0;
  std::string lineage{};
  std::vector<fork_point> forks{}; ///< its ancestors, oldest first
  std::vector<found_part> parts{}; ///< its own, in the order in which they were written
  /// The newest part to apply. It is an ancestor's if the history has only name lists.
  std::optional<found_part> start{};
  revision through{};         ///< of its newest part or list
  unix_ms began{}, written{}; ///< of its oldest and its newest part or list
  user_change changed{};
  /// A copied folder keeps its lineage, so only the time tells whose a name list is.
  unix_ms lists_from{}, lists_until{std::numeric_limits<std::int64_t>::max()};

  /// Whether the history went through this revision of that lineage.
  bool includes(const std::string& of_lineage, revision at) const;
  /// Whether a name list with this header belongs to the history.
  bool includes(const std::string& of_lineage, revision at, unix_ms time) const;
  /// Whether it has everything that users did in `other`.
  bool has_changes_of(const catalog_history& other) const;
};

/// The first history is the one that a user changed last. Parts that open only with a replaced seed are left out.
std::vector<catalog_history> find_histories(std::span<const found_part> parts, std::span<const found_list> lists);

} // namespace weir::recovery
