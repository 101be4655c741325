#pragma once
// A data set with its verdict.
#include "actors/content/verdict_fields.hpp"
#include "actors/datasets/dataset_requests.hpp"

namespace weir::api {

struct assessed_dataset : dataset {
  data_verdict verdict = data_verdict::in_progress;

  static result<assessed_dataset> of(const records::reader& state, const std::string& id) {
    WEIR_TRY(const auto set, state.get<dataset>(id));
    WEIR_TRY(const auto safety, assess(state, set.value));
    return assessed_dataset{set.value, safety.verdict};
  }

  void describe(schema::builder& f) {
    schema::describe(f, static_cast<dataset&>(*this));
    f.named("DatasetWithVerdict");
    schema::describe_verdict(f, verdict);
  }
};

} // namespace weir::api
