#pragma once
// Offloads and restores many contents, with one retrieval check or one download for each piece.
#include "actors/support/service/service.hpp"

#include <map>

namespace weir {

class piece_shelf;

namespace service_ids {
inline constexpr service_id local_copies{"local_copies"};
}

struct local_copy_outcome {
  static constexpr std::size_t max_errors = 8;

  std::uint64_t changed = 0, bytes = 0, unchanged = 0, failed = 0;
  std::vector<error> errors{};           ///< the first ones; each value is the name of a content that failed
  std::map<cid, std::uint64_t> pieces{}; ///< the changed bytes in each piece
  std::string next{};                    ///< `after` for the rest of the contents; empty when all are done

  /// Takes over the other's `next`.
  void add(const local_copy_outcome& other);
};

/// A piece that fails does not stop the others. Removed contents, and those that the caller cannot see, are ignored.
/// In a cluster, only the leader can offload, because it runs the retrieval checks.
struct change_local_copies {
  static constexpr auto service = service_ids::local_copies;
  static constexpr std::chrono::hours timeout{24};
  static constexpr std::size_t max_ids = 131'072;
  using response = local_copy_outcome;

  std::vector<content_id> ids;
  bool restores = false;
  bool force = false; ///< skips the retrieval check
  bool dry_run = false;
  std::string after{}; ///< the service begins no further piece after 30 seconds, and then answers with a cursor
  bool early = false;  ///< only for the disk service: asks the gate for a release before the first proof
};

/// `can_fetch` is false in a node without a network.
std::shared_ptr<service> make_local_copy_service(std::shared_ptr<piece_shelf> shelf, bool can_fetch,
                                                 service_parts parts);

} // namespace weir
