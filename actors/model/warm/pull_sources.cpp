#include "actors/model/warm/pull_sources.hpp"

#include "actors/model/deals/needs.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

bool is_pull_source(const deal& d) {
  return d.is_warm() && is_good(d.state) && d.state != deal_state::intended && !d.check_problem.any();
}

int source_rank(const deal& d) {
  return d.written_off || d.faulty_since != no_epoch ? 2 : d.state == deal_state::active ? 0 : 1;
}

} // namespace

std::vector<deal> pull_sources(std::span<const deal> of_piece) {
  std::vector<deal> sources;
  for (int rank = 0; rank <= 2; ++rank)
    for (const auto& d : of_piece)
      if (is_pull_source(d) && source_rank(d) == rank)
        sources.push_back(d);
  return sources;
}

bool has_final_pull_source(std::span<const deal> of_piece) {
  return std::ranges::any_of(of_piece, [](const deal& d) { return is_pull_source(d) && !awaits_bytes(d); });
}

} // namespace weir::warm
