#pragma once
// The conditions that the summary's totals and causes show. These are pure functions.
#include "actors/health/conditions/condition.hpp"
#include "actors/health/conditions/provider_outages.hpp"

namespace weir::health {

/// Whether only a person can lift the problem.
bool needs_person(const problem& why);

/// The condition of one cause that holds up data which is neither lost nor at risk.
condition waiting_condition(attention_item cause);

/// Takes the causes out of `summary.attention`. The result has a serious condition whenever the verdict is `at-risk` or
/// `lost`, unless `outages` shows that the caller's data only lacks copies that are down or being replaced.
std::vector<condition> take_data_conditions(summary_view& summary, const caller& who,
                                            const std::optional<outage_survey>& outages = {});

/// Whether it is data at risk for which `outages` had no reason, and whose time for finding one has not passed.
bool awaits_outage_survey(const condition& c);

} // namespace weir::health
