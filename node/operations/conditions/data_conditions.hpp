#pragma once
// The conditions that the summary's totals and causes show. These are pure functions.
#include "node/operations/conditions/condition.hpp"

namespace weir::api {

/// Whether only a person can lift the problem.
bool needs_person(const problem& why);

/// The condition of one cause that holds up data which is neither lost nor at risk.
condition waiting_condition(attention_item cause);

/// Takes the causes out of `summary.attention`. The result has a serious condition whenever the verdict is `at-risk` or
/// `lost`.
std::vector<condition> take_data_conditions(summary_view& summary);

} // namespace weir::api
