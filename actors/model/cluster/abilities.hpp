#pragma once
// What each member of a cluster can do at the moment. Members report it with their heartbeats, and it is never stored.
// Roles are in the member's record, because they change only with a restart. Any thread may call these functions.
#include "messages/types/cluster.hpp"
#include "messages/types/result.hpp"

#include <map>
#include <optional>

namespace weir::records {
class reader;
}

namespace weir::cluster {

struct cluster_context;

struct member_abilities {
  bool has_chain = true; ///< it receives the chain's current heads
  bool can_write = true; ///< its disk accepts writes and has room
  /// Whether it sees the source of a data set, by `short_dataset_id`. Lacks the data sets that it has not checked.
  std::map<std::string, bool> sources{};
  bool reads_contracts = true; ///< false once its endpoint has failed twice to read those of warm storage

  /// The value of the heartbeat's metric, such as "chain,-disk,1f3a9c02,-77b0e4d1".
  std::string text() const;
  /// Unknown words are ignored.
  static member_abilities parse(std::string_view text);
};

/// Has only the members that respond, including this one.
using ability_reports = std::map<member_id, member_abilities>;

/// A member reports at most this many sources, so that its heartbeat stays small.
inline constexpr std::size_t max_reported_sources = 1024;
/// The last digits of the id, which is a random UUID.
std::string short_dataset_id(const std::string& dataset_id);

/// Nothing if the member does not respond.
std::optional<member_abilities> abilities_of(const cluster_context& cluster, const member_id& id);

enum class source_access : std::uint8_t {
  unknown, ///< the member does not respond, lacks the role core, or has not checked yet
  readable,
  missing,
};

/// Whether the member sees the source of the data set. A report is a few seconds old, so a read can still fail.
source_access source_access_of(const cluster_context& cluster, const member_id& id, const std::string& dataset_id);

/// The responsive core members that report the source as readable, in the order of their ids. If there are none, those
/// for which it is unknown. Empty if all report it as missing.
result<std::vector<member>> members_with_source(const cluster_context& cluster, const records::reader& state,
                                                const std::string& dataset_id);

} // namespace weir::cluster
