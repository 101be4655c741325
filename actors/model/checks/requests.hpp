#pragma once
// The requests of the copy checker. Both fail with errc::overloaded while 1,000 of their kind are waiting.
#include "actors/support/service/service_id.hpp"
#include "messages/actors/caf.hpp"
#include "messages/types/records.hpp"

#include <chrono>

namespace weir {

namespace service_ids {
inline constexpr service_id copy_checker{"copy_checker", actor_placement::leader_only};
}

/// Checks every piece of the content now, before its last local copy is dropped. errc::precondition: too few operators
/// passed; the message has each provider's reason.
struct confirm_copies {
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
