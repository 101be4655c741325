#pragma once
// Each data set has a monthly fee, so the node gathers its copies in few of them. New copies, the release of a surplus
// and the draining of stray sets all follow one order, and so never undo each other's work.
#include "actors/model/warm/tables.hpp"

#include <algorithm>

namespace weir::warm {

/// The open sets: first those that take pieces, then the fullest, then the oldest.
inline result<std::vector<set_record>> ranked_sets(const records::reader& state) {
  std::vector<set_record> sets;
  WEIR_CHECK(state.each<set_record>([&sets](const records::stored<set_record>& row) {
    if (row.value.is_open())
      sets.push_back(row.value);
  }));
  std::ranges::stable_sort(sets, [](const set_record& a, const set_record& b) {
    return std::tuple{b.takes_pieces(), b.pieces, a.created_at} < std::tuple{a.takes_pieces(), a.pieces, b.created_at};
  });
  return sets;
}

} // namespace weir::warm
