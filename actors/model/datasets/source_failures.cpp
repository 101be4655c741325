#include "actors/model/datasets/source_failures.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"

#include <algorithm>
#include <cctype>

namespace weir::datasets {

namespace {

/// The data set's name, or its id if a shell would not pass the name on as it is.
const std::string& command_argument(const dataset& set) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  return !set.name.starts_with('-') && std::ranges::all_of(set.name, is_plain) ? set.name : set.id;
}

/// The value of an error of the source is the path that could not be read, unless only the piece CID has differed.
std::string describe_source_error(const error& why, const cid& piece_id) {
  if (why.value.empty() || why.value == piece_id.text() || why.code == errc::corrupt)
    return why.message;
  return why.code == errc::not_found ? why.value + " is missing." : why.value + ": " + why.message;
}

} // namespace

result<bool> has_working_source(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto failure, state.find<source_failure>(piece_id));
  return failure ? false : has_car_source(state, piece_id);
}

bool is_damaged_for_good(const records::reader& state, const cid& piece_id) {
  const auto failure = state.get<source_failure>(piece_id);
  return failure && failure->value.problem.code == errc::corrupt;
}

result<problem> loss_by_source(const records::reader& state, const content_id& car, const cid& piece_id) {
  WEIR_TRY(const auto failure, state.find<source_failure>(piece_id));
  if (!failure || (failure->value.problem.code != errc::not_found && failure->value.problem.code != errc::changed))
    return problem{};
  WEIR_TRY(const auto mark, managed_content(state, car));
  WEIR_TRY(const auto set, mark ? state.find<dataset>(mark->dataset) : std::optional<records::stored<dataset>>{});
  if (!set)
    return problem{};
  return problem{
      errc::changed,
      failure->value.problem.message
          + " No provider has that CAR. A rescan finds a file that was moved. Otherwise bring it back, or give it "
            "up with `weir prep rescan "
          + command_argument(set->value) + " --forget-lost`."};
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
    message = "The source no longer gives the CAR. " + describe_source_error(outcome.error(), piece_id);
    const source_failure failure{piece_id, {code, message}};
    known ? t.update(*known, failure) : t.create(failure);
  } else {
    return t;
  }
  t.say(event_kind::piece_problem, piece_id.text(), {}, {records::fact("message", message)});
  return t;
}

} // namespace weir::datasets
