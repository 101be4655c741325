#pragma once
// A data set with its verdict.
#include "actors/datasets/dataset_requests.hpp"
#include "actors/model/verdict/verdict_fields.hpp"

namespace weir::api {

struct assessed_dataset : dataset {
  data_verdict verdict = data_verdict::in_progress;
  verdict_dates dates{};
  weir::problem risk{};

  static result<assessed_dataset> of(const records::reader& state, const std::string& id, const chain_evidence& chain) {
    WEIR_TRY(const auto set, state.get<dataset>(id));
    WEIR_TRY(const auto safety, assess(state, set.value, chain));
    assessed_dataset found{set.value, safety.verdict, safety.dates};
    if (safety.verdict >= data_verdict::at_risk)
      found.risk = safety.problem;
    return found;
  }

  void describe(schema::builder& f) {
    schema::describe(f, static_cast<dataset&>(*this));
    f.named("DatasetWithVerdict");
    schema::describe_verdict(f, verdict, dates);
    f("risk", risk, "Why it is at risk or lost. `problem` is that of the preparation.");
  }
};

} // namespace weir::api
