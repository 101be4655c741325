#pragma once
// When the deals of a data set without stored CARs no longer need a CAR's file. The deal maker, the release gate and
// the invariants share these rules.
#include "actors/model/deals/deal_records.hpp"

namespace weir::cluster {
struct cluster_context;
}

namespace weir::datasets {

/// Whether the piece is a CAR of a data set with `--no-store`. Unlike `has_car_source`, it is false for a CAR file.
result<bool> is_generated_car(const records::reader& state, const cid& piece_id);
/// Whether it is such a CAR, no read of its source has failed, and this member does not lack that source.
result<bool> can_generate_here(const cluster::cluster_context* cluster, const records::reader& state,
                               const cid& piece_id);

/// Whether the provider of a live market deal has the piece: it was sent every byte, or has published the deal.
bool has_downloaded(const deal& d);
/// Whether the deal needs the piece's file. A provider that asks again for a generated CAR is served from the source.
result<bool> needs_piece_file(const records::reader& state, const deal& d);
/// Whether the piece is a generated CAR that has live deals, and the providers of all of them have downloaded it.
result<bool> is_downloaded_car(const records::reader& state, const cid& piece_id);

} // namespace weir::datasets
