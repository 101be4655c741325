#include "actors/model/datasets/replaced_contents.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"

#include <algorithm>
#include <set>

namespace weir::datasets {

namespace {

result<std::vector<content>> present_contents(const records::reader& state,
                                              const std::function<bool(const dataset_content&)>& selects) {
  std::vector<content_id> ids;
  WEIR_CHECK(state.each<dataset_content>([&](const stored<dataset_content>& mark) {
    if (selects(mark.value))
      ids.push_back(mark.value.content);
  }));
  std::vector<content> found;
  for (const auto& id : ids) {
    WEIR_TRY(const auto c, state.find<content>(id));
    if (c && c->value.state != content_state::removed)
      found.push_back(c->value);
  }
  return found;
}

} // namespace

result<std::vector<content>> pruned_cars_of(const records::reader& state, const std::string& dataset_id) {
  WEIR_TRY(const auto options, options_of(state, dataset_id));
  if (options.prune_scan == 0)
    return std::vector<content>{};
  WEIR_TRY(const auto generations, generations_of(state, dataset_id));
  std::set<content_id> kept;
  for (const auto& g : generations)
    kept.insert(g.value.content);
  return present_contents(state, [&](const dataset_content& mark) {
    return !mark.is_index && mark.dataset == dataset_id && !kept.contains(mark.content);
  });
}

result<bool> is_replaced_content(const records::reader& state, const content& c) {
  WEIR_TRY(const auto mark, c.terms.own ? managed_content(state, c.id) : std::optional<dataset_content>{});
  WEIR_TRY(const auto set, mark ? state.find<dataset>(mark->dataset) : std::optional<stored<dataset>>{});
  if (!set)
    return false;
  if (mark->is_index)
    return set->value.index_content != c.id;
  WEIR_TRY(const auto options, options_of(state, mark->dataset));
  if (options.prune_scan == 0)
    return false;
  WEIR_TRY(const auto generations, generations_of(state, mark->dataset));
  return std::ranges::none_of(generations, [&c](const stored<generation>& g) { return g.value.content == c.id; });
}

result<std::vector<content>> retired_indexes(const records::reader& state) {
  std::set<content_id> current;
  bool has_rescans = false;
  WEIR_CHECK(state.each<dataset>([&](const stored<dataset>& set) {
    current.insert(set.value.index_content);
    has_rescans = has_rescans || set.value.scan > 1;
  }));
  if (!has_rescans)
    return std::vector<content>{};
  WEIR_TRY(auto found, present_contents(state, [&current](const dataset_content& mark) {
             return mark.is_index && !current.contains(mark.content);
           }));
  std::erase_if(found, [](const content& c) { return c.copies != 0; });
  return found;
}

} // namespace weir::datasets
