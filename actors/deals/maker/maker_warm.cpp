// What the deal maker does differently for warm copies. The services in actors/warm choose their providers, deliver
// them and follow them.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/providers/selection/select.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/warm/records/requests.hpp"

namespace weir {

void maker_state::plan_warm(const plan_ptr& p) {
  const warm::plan_copies request{
      p->what,
      p->key.own,
      {p->what.cid, p->what.padded_size, p->plan.wanted, p->plan.exclude, false, p->terms, p->plan.holders},
      p->plan.lasting,
      budgets::upkeep_deals(p->plan, deals_for(p->key.own, p->present))};
  d.directory->ask(self, warm::plan_copies::service, {}, request).then([this, p](const result<warm::copy_plan>& made) {
    if (!made)
      return give_up(p->key, made.error());
    if (!made->over_budget.empty() && !p->split_tried)
      return split_piece(p, made->over_budget);
    p->answer = made->answer;
    p->intents = made->intents;
    p->new_sets = made->new_sets;
    auto why = made->shortage;
    if (why.code == errc::none && p->intents.size() < p->plan.wanted)
      why = lack_of_providers(p->answer, p->plan.wanted, p->copies);
    if (p->intents.empty() && (p->replicated || made->shortage.code != errc::none))
      return wait_with(p->key, why);
    commit_plan(p, why);
  });
}

} // namespace weir
