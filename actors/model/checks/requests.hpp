#pragma once
// The requests of the copy checker and the copy confirmer. Those of the checker fail with errc::overloaded while 1,000
// of their kind are waiting.
#include "actors/support/service/service_id.hpp"
#include "messages/actors/caf.hpp"
#include "messages/types/records.hpp"

#include <chrono>
#include <set>

namespace weir {

namespace service_ids {
inline constexpr service_id copy_checker{"copy_checker", actor_placement::leader_only};
inline constexpr service_id copy_confirmer{"copy_confirmer", actor_placement::every_node};
} // namespace service_ids

/// Checks the unconfirmed copies of the pieces that a refusal of the release gate has named. The answer says only that
/// the gate can be asked again.
struct confirm_pieces {
  static constexpr auto service = service_ids::copy_confirmer;
  static constexpr std::chrono::minutes timeout{5};
  static constexpr std::size_t max_pieces = 1000; ///< a caller that collects refusals stops at this many
  using response = nothing;
  std::set<cid> pieces;
};

/// Checks every piece of the content now, before it is recorded as offloaded. errc::precondition: too few operators
/// passed; the message has each provider's reason.
struct check_content_copies {
  static constexpr auto service = service_ids::copy_checker;
  static constexpr std::chrono::minutes timeout{14};
  using response = nothing;
  content_id content;
};

/// Checks every provider of the piece now, and answers when the results are recorded. errc::unreachable: none passed.
struct check_piece_copies {
  static constexpr auto service = service_ids::copy_checker;
  using response = nothing;
  cid piece;
  content_id own;             ///< selects the deals on this content's own terms
  bool with_unproven = false; ///< also checks the final warm copies that await their first proof
};

} // namespace weir
