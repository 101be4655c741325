#include "actors/datasets/replication/index_retirement.hpp"

#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/replaced_contents.hpp"
#include "actors/model/encryption/archive_records.hpp"

namespace weir::datasets {

result<index_survey> survey_indexes(const records::reader& state, const archive_context& archive,
                                    const std::string& dataset_id) {
  index_survey survey;
  WEIR_TRY(const auto indexes, indexes_of(state, dataset_id));
  for (const auto& index : indexes)
    survey.indexes.push_back(index.id);
  WEIR_TRY(const auto pruned, pruned_cars_of(state, dataset_id));
  for (const auto& car : pruned)
    survey.pruned_cars.push_back(car.id);
  WEIR_TRY(const auto settings, effective_archive_settings(state, &archive));
  survey.catalog.is_on = settings.catalog;
  WEIR_TRY(const auto parts, recovery::survey_catalog(state, archive));
  if (const auto chain = recovery::retrievable_chain(parts); !chain.empty())
    survey.catalog = {settings.catalog, chain.back().part, chain.back().is_current};
  return survey;
}

result<transaction_builder> retire_earlier_indexes(const domain& env, const records::reader& state,
                                                   const index_survey& survey, std::set<content_id>& held) {
  transaction_builder t;
  const release_gate gate{env, state};
  auto candidates = held; // the gate takes an index that was removed meanwhile off its list
  candidates.insert(survey.indexes.begin(), survey.indexes.end());
  candidates.insert(survey.pruned_cars.begin(), survey.pruned_cars.end());
  constexpr std::size_t max_removals = 500;
  std::size_t removals = 0;
  for (const auto& id : candidates) {
    WEIR_TRY(const auto mark, state.get<dataset_content>(id));
    if (!mark.value.is_index && removals == max_removals) {
      held.insert(id); // for the next review
      continue;
    }
    WEIR_TRY(const auto decision, mark.value.is_index ? gate.replaced_index(id, survey.indexes, survey.catalog)
                                                      : gate.pruned_car(id, survey.indexes, survey.catalog));
    if (decision.permit && mark.value.is_index) {
      WEIR_CHECK(retire_index(*decision.permit, state, id, t));
    } else if (decision.permit) {
      WEIR_TRY(const auto set, state.get<dataset>(mark.value.dataset));
      if (removals++ == 0)
        t.must_be_unchanged(set); // a new scan may give the same CAR
      WEIR_CHECK(drop_content(*decision.permit, state, id, env.clock->now(), env.world.wall(), t));
    }
    if (decision.held_because.empty())
      held.erase(id);
    else
      held.insert(id);
  }
  return t;
}

} // namespace weir::datasets
