#pragma once
// The service `encryption`: the node's stored settings of encryption and data reduction, which seed's words the
// operator has seen, and moving contents from plain into encrypted pieces.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/pieces.hpp"

namespace weir::service_ids {
inline constexpr service_id encryption{"encryption"};
} // namespace weir::service_ids

namespace weir {

/// Records that the operator has seen or entered the words of this seed.
struct note_seed_shown {
  static constexpr auto service = service_ids::encryption;
  using response = nothing;
  std::string seed;
};

/// Stores the setting `data-reduction`. errc::precondition if the node was started with the opposite, which its next
/// start would store again.
struct set_data_reduction {
  static constexpr auto service = service_ids::encryption;
  using response = nothing;
  bool enabled = false;
};

/// Packs contents into encrypted pieces, and responds with the number that are encrypted now. It leaves out those that
/// no longer can be. The caller has checked who owns them. errc::precondition while another such request runs.
struct reencrypt_contents {
  static constexpr auto service = service_ids::encryption;
  static constexpr std::chrono::hours timeout{24};
  using response = std::uint64_t;
  std::vector<content_id> contents; ///< one batch of a `reencryption_plan`
};

std::shared_ptr<service> make_encryption_service(piece_builder_actor builder);

} // namespace weir
