#include "actors/model/warm/pull_sources.hpp"

#include "actors/model/deals/needs.hpp"
#include "actors/model/grade/copy_grade.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

bool is_pull_source(const deal& d) {
  const auto graded = grade(d);
  return d.is_warm() && graded.stage >= copy_stage::proposed && !graded.has(doubt::failed_check);
}

int source_rank(const deal& d) {
  return grade(d).has(doubt::written_off | doubt::faulty | doubt::failed_range) ? 2
         : d.state == deal_state::active                                        ? 0
                                                                                : 1;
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
