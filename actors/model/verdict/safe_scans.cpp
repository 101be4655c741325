#include "actors/model/verdict/safe_scans.hpp"

#include "actors/model/datasets/dataset_records.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

/// Tries the current index, and then the earlier ones from the newest on.
result<std::optional<content>> find_safe_index(const records::reader& state, assessor& judge, const dataset& set,
                                               const std::function<bool(const content&)>& is_eligible) {
  const auto is_safe = [&](const content& index) -> result<bool> {
    if (!is_eligible(index))
      return false;
    WEIR_TRY(const auto safety, judge(index));
    return safety.verdict == data_verdict::safe;
  };
  if (set.index.empty())
    return std::optional<content>{};
  WEIR_TRY(const auto current, state.get<content>(set.index_content));
  WEIR_TRY(const bool is_current_safe, is_safe(current.value));
  if (is_current_safe)
    return std::optional{current.value};
  WEIR_TRY(const auto indexes, set.scan > 1 ? indexes_of(state, set.id) : std::vector<content>{});
  for (auto index = indexes.rbegin(); index != indexes.rend(); ++index) {
    WEIR_TRY(const bool is_found, is_safe(*index));
    if (is_found)
      return std::optional{*index};
  }
  return std::optional<content>{};
}

} // namespace

result<std::optional<content>> newest_safe_index(const records::reader& state, assessor& judge, const dataset& set) {
  return find_safe_index(state, judge, set, [](const content&) { return true; });
}

result<std::optional<content>> newest_safe_scan(const records::reader& state, assessor& judge, const dataset& set) {
  WEIR_TRY(const auto generations, generations_of(state, set.id));
  unix_ms first_unsafe{INT64_MAX};
  bool is_current_whole = true;
  for (const auto& [g, written] : generations) {
    if (!g.done() || (g.scan == set.scan && set.state != dataset_state::completed)) // no index has it yet
      continue;
    WEIR_TRY(const auto car, state.get<content>(g.content));
    WEIR_TRY(const auto safety, judge(car.value));
    if (safety.verdict == data_verdict::safe)
      continue;
    is_current_whole = false;
    first_unsafe = std::min(first_unsafe, car.value.created);
  }
  return find_safe_index(state, judge, set, [&](const content& index) {
    return index.id == set.index_content ? is_current_whole : index.created < first_unsafe;
  });
}

} // namespace weir::datasets
