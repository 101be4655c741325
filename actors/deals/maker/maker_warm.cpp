// What the deal maker does differently for warm copies. The services in actors/warm choose their providers, deliver
// them and follow them.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/providers/selection/select.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/warm/records/requests.hpp"

namespace weir {

/// For the node and for each owner with a rent budget.
result<budgets::owner_amounts> maker_state::rent_kept_free(const plan_in_hand& p) {
  budgets::owner_amounts amounts;
  WEIR_CHECK(d.look()->each<warm::rent_budget>([&amounts](const stored<warm::rent_budget>& budget) {
    amounts[budget.value.owner] = amounts[owner_id{}] = token_amount{};
  }));
  for (auto& entry : amounts) {
    WEIR_TRY(entry.second, kept_free(p, {budgets::budget_scope::kind::rent, entry.first.value, 0}));
  }
  return amounts;
}

void maker_state::plan_warm(const plan_ptr& p) {
  warm::plan_copies request{
      p->what,
      p->key.own,
      {p->what.cid, p->what.padded_size, p->plan.wanted, p->plan.exclude, false, p->terms, p->plan.holders},
      p->plan.lasting,
      budgets::upkeep_deals(p->plan, deals_for(p->key.own, p->present))};
  if (request.repairs < p->plan.wanted) {
    auto for_repairs = rent_kept_free(*p);
    if (!for_repairs)
      return give_up(p->key, for_repairs.error());
    request.kept_free = *std::move(for_repairs);
  }
  d.directory->ask(self, warm::plan_copies::service, {}, request)
      .then([this, p, repairs = request.repairs](const result<warm::copy_plan>& made) {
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
        p->upkeep = p->intents.empty() ? 0 : repairs;
        commit_plan(p, why);
      });
}

} // namespace weir
