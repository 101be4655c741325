#pragma once
// A duplicate's local bytes may be the last readable copy of its twin, which is an offloaded content with the same CID.
// Retrieval checks only sample a piece, so those bytes stay until the twin has been read back from its providers.
#include "storage/records/reader.hpp"

#include <functional>
#include <map>
#include <set>
#include <span>

namespace weir {

/// The root of each twin, with the pieces that have it.
using twin_places = std::map<cid, std::vector<cid>>;

/// What the gate and its caller exchange about twins. One serves the decisions of one pass, on one thread.
struct twin_evidence {
  /// With so many unread twins, those of further sets and pieces are left for the next pass.
  static constexpr std::size_t max_unread = 65'536;

  std::set<cid> read{};          ///< the roots of the twins that were just read
  std::set<cid> failed_pieces{}; ///< a twin could not be read from these recently
  /// Whether the release of a duplicate needs no read, because it is forced or deletes nothing. It may be null.
  std::function<bool(const content_id&)> is_exempt{};

  twin_places unread{};   ///< the gate adds the twins that releases wait for
  twin_places searches{}; ///< the results of long searches, so that identical files share one
};

/// The pieces from which the twin of a removed or offloaded content must be read, or none if it has no such twin. The
/// local file of `leaving` counts as deleted.
result<std::vector<cid>> find_offloaded_twin(const records::reader& state, const content& duplicate,
                                             twin_evidence& evidence, const cid& leaving = {});

/// Why the blocks of these removed or offloaded contents must stay, or nothing if they may go. `evidence` may be null.
result<std::string> find_unread_twins(const records::reader& state, std::span<const content_id> duplicates, epoch now,
                                      twin_evidence* evidence);
/// The same for the file of a piece, which has the bytes of its removed contents.
result<std::string> find_unread_twins(const records::reader& state, const cid& piece_id, epoch now,
                                      twin_evidence* evidence);

} // namespace weir
