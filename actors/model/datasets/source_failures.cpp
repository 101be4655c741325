#include "actors/model/datasets/source_failures.hpp"

#include "actors/model/datasets/dataset_contents.hpp"

namespace weir::datasets {

bool has_working_source(const records::reader& state, const cid& piece_id) {
  return has_car_source(state, piece_id) && !state.get<source_failure>(piece_id);
}

bool is_damaged_for_good(const records::reader& state, const cid& piece_id) {
  const auto failure = state.get<source_failure>(piece_id);
  return failure && failure->value.problem.code == errc::corrupt;
}

result<transaction_builder> record_source_read(const records::reader& state, const cid& piece_id,
                                               const status& outcome) {
  transaction_builder t;
  WEIR_TRY(const auto known, state.find<source_failure>(piece_id));
  const auto code = outcome ? errc::none : outcome.error().code;
  const bool is_source_fault = code == errc::not_found || code == errc::changed || code == errc::invalid_path
                               || code == errc::io || code == errc::forbidden;
  std::string message;
  if (outcome && known) {
    t.remove(*known);
  } else if ((!known && is_source_fault) || (code == errc::corrupt && !is_damaged_for_good(state, piece_id))) {
    message = "The source no longer gives the CAR. " + outcome.error().message;
    const source_failure failure{piece_id, {code, message}};
    known ? t.update(*known, failure) : t.create(failure);
  } else {
    return t;
  }
  t.say(event_kind::piece_problem, piece_id.text(), {}, {records::fact("message", message)});
  return t;
}

} // namespace weir::datasets
