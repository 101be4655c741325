#pragma once
// The actor that produces CARs which the node does not keep.

#include "messages/actors/caf.hpp"
#include "messages/types/cid.hpp"

#include <memory>

namespace weir {

/// Generates the CAR of a piece again from its source, or copies it from its CAR file.
struct supply_car {
  cid piece;
  bool keep = false;       ///< as the piece's file, for deals; otherwise it goes to a cache of two CARs
  bool regenerate = false; ///< a cached CAR is not used, so a success shows that the source still gives the piece
  bool in_ranges = false;  ///< the caller can read through the CAR's outline, see actors/datasets/source_cars.hpp
};

struct supplied_car {
  /// A file that has the CAR and zeros. Open it at once: it can be deleted later. For an encrypted piece it has the
  /// plain CAR, which only `open_outer_car` may export. Empty, only with `in_ranges`, if this node has the outline.
  std::string path;
};

/// A read through the CAR's outline has failed. The supplier records it if the source is at fault.
struct report_source_error {
  cid piece;
  error why;
};

/// Reads a CAR file once, verifying its blocks.
struct inspect_car {
  std::string path;
  std::uint64_t min_piece = 0;
};

struct inspected_car {
  std::vector<cid> roots;
  cid piece;
  std::uint64_t piece_size = 0, car_size = 0, blocks = 0;
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_replication, WEIR_TYPE_IDS(36))
WEIR_OWN_MESSAGE(weir_replication, (weir::supply_car))
WEIR_OWN_MESSAGE(weir_replication, (weir::supplied_car))
WEIR_OWN_MESSAGE(weir_replication, (weir::inspect_car))
WEIR_OWN_MESSAGE(weir_replication, (weir::inspected_car))
WEIR_OWN_MESSAGE(weir_replication, (weir::report_source_error))
CAF_END_TYPE_ID_BLOCK(weir_replication)

namespace weir {

/// errc::not_found if the piece has no source, errc::changed if the source no longer gives the same piece.
using car_supplier_actor =
    caf::typed_actor<caf::replies_to<supply_car>::with<supplied_car>, caf::replies_to<inspect_car>::with<inspected_car>,
                     caf::reacts_to<report_source_error>>;

/// Long enough for a CAR of 64 GiB behind others.
inline constexpr std::chrono::minutes supply_timeout{24 * 60};

} // namespace weir
