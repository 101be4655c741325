#pragma once
// Chooses the providers of new warm copies, within the budgets and the funds. Plain logic; it reads every deal, so it
// blocks.
#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/model/warm/funds.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/support/domain.hpp"

namespace weir::warm {

struct planning_facts : funds_snapshot {
  selection_limits limits;
  bool is_warm_node = false;
  epoch now;
  outside_world world;
};

result<copy_plan> make_plan(const records::reader& state, const plan_copies& request, const planning_facts& facts);

} // namespace weir::warm
