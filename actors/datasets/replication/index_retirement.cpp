#include "actors/datasets/replication/index_retirement.hpp"

#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/encryption/archive_records.hpp"

namespace weir::datasets {

result<index_survey> survey_indexes(const records::reader& state, const archive_context& archive,
                                    const std::string& dataset_id) {
  index_survey survey;
  WEIR_TRY(const auto indexes, indexes_of(state, dataset_id));
  for (const auto& index : indexes)
    survey.indexes.push_back(index.id);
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
  for (const auto& id : candidates) {
    WEIR_TRY(const auto decision, gate.replaced_index(id, survey.indexes, survey.catalog));
    if (decision.permit)
      WEIR_CHECK(retire_index(*decision.permit, state, id, t));
    if (decision.held_because.empty())
      held.erase(id);
    else
      held.insert(id);
  }
  return t;
}

} // namespace weir::datasets
