#pragma once
// Finds out whether this member of a cluster sees the source of a data set, and reports that to the others.
//
// A source that is not mounted looks like a folder with fewer files, so one member cannot tell. It asks the other core
// members, and lacks the source if one of them sees more entries in it, or can read a path that this one cannot.
#include "actors/model/cluster/context.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/types/datasets.hpp"
#include "storage/datasets/scanner.hpp"

#include <mutex>

namespace weir::datasets {

/// Any thread may use it.
class source_monitor {
public:
  source_monitor(domain d, std::shared_ptr<const dataset_backends> backends)
      : d_{std::move(d)}, backends_{std::move(backends)} {}

  /// Returns whether this member sees the source. It blocks, and asks the others only if there is a doubt.
  bool check(const dataset& set) { return examine(set, {}, false); }
  /// Always asks the others. errc::cancelled if the step that calls it must be left to one of them. `unread` are paths
  /// below the source that the step has failed to read.
  status confirm(const dataset& set, std::vector<std::string> unread);
  /// `confirm` for a step that has left paths out or has failed. It does nothing for any other step.
  status confirm_skips(const dataset& set, const skip_report& skipped);
  status confirm_failure(const dataset& set, const error& why);
  /// For a source whose check does not end.
  void set_missing(const dataset& set) { store(set.id, {.scan = set.scan}); }
  /// Forgets all other data sets.
  void keep_only(const std::vector<dataset>& sets);

  /// The result of the last check in the data set's present scan.
  cluster::source_access access(const dataset& set) const;

private:
  struct finding {
    std::uint32_t scan = 0;
    bool is_seen = false;
    bool is_compared = false;    ///< all other core members have answered
    cluster::member_id better{}; ///< a member that sees more
    std::string unread{};        ///< a path that only that member can read
  };

  bool examine(const dataset& set, std::vector<std::string> unread, bool must_compare);
  finding compare(const dataset& set, const std::vector<std::string>& unread, const finding& before) const;
  void store(const std::string& id, finding found);
  /// Needs the mutex.
  void report() const;

  domain d_;
  std::shared_ptr<const dataset_backends> backends_;
  mutable std::mutex mutex_;
  std::map<std::string, finding> findings_;
};

/// Checks the result of scanning or generating a CAR before it counts. `sources` is null on a node that is alone.
template <class Outcome>
status check_reads(source_monitor* sources, const dataset& set, const result<Outcome>& outcome) {
  if (sources == nullptr)
    return {};
  return outcome ? sources->confirm_skips(set, outcome->skipped) : sources->confirm_failure(set, outcome.error());
}

/// The source's path as a core member other than this one spells it. Nothing if none of them has it, or with
/// `needs_entries` if it is empty on all. It blocks.
result<std::optional<std::string>> find_source_on_members(const domain& d, const std::string& path, bool needs_entries);

/// Answers the other members' questions about sources.
cluster::peer_handler spawn_source_server(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<const dataset_backends>& backends);

} // namespace weir::datasets
