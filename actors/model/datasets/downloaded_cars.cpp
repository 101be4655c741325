#include "actors/model/datasets/downloaded_cars.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/deals/needs.hpp"

#include <algorithm>

namespace weir::datasets {

result<bool> is_generated_car(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto sources, sources_of_piece(state, piece_id));
  for (const auto& mark : sources) {
    WEIR_TRY(const auto publication, state.find<dataset_publication>(mark.dataset));
    if (publication)
      return true;
  }
  return false;
}

result<bool> can_generate_here(const cluster::cluster_context* cluster, const records::reader& state,
                               const cid& piece_id) {
  const auto is_seen = [cluster](const dataset_content& mark) {
    return cluster == nullptr
           || cluster::source_access_of(*cluster, cluster->self, mark.dataset) != cluster::source_access::missing;
  };
  WEIR_TRY(const bool is_generated, is_generated_car(state, piece_id));
  if (!is_generated)
    return false;
  WEIR_TRY(const bool works, has_working_source(state, piece_id));
  WEIR_TRY(const auto sources, sources_of_piece(state, piece_id));
  return works && std::ranges::any_of(sources, is_seen);
}

bool has_downloaded(const deal& d) {
  return !d.is_warm() && is_good(d.state)
         && (d.state >= deal_state::published
             || (d.state == deal_state::proposed && d.bytes_served >= d.transfer_size()));
}

result<bool> needs_piece_file(const records::reader& state, const deal& d) {
  if (!awaits_bytes(d) || !has_downloaded(d))
    return awaits_bytes(d);
  WEIR_TRY(const bool is_generated, is_generated_car(state, d.piece));
  return !is_generated;
}

result<bool> is_downloaded_car(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const bool is_generated, is_generated_car(state, piece_id));
  if (!is_generated)
    return false;
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  std::erase_if(deals, [](const deal& d) { return !is_good(d.state); });
  return !deals.empty() && std::ranges::all_of(deals, has_downloaded);
}

} // namespace weir::datasets
