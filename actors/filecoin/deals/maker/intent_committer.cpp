#include "actors/filecoin/deals/maker/intent_committer.hpp"

#include "actors/filecoin/deals/maker/deal_intents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/replicas/transfer_claims.hpp"
#include "actors/model/transfers/requests.hpp"
#include "actors/model/warm/copies.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

task<plan_outcome> intent_committer::commit_plan(target_plan& p, error why) {
  selection chosen{p.what.cid, service_.current_epoch(), p.plan.wanted, {}, p.answer.rejections};
  for (auto& to : p.answer.chosen)
    chosen.chosen.push_back(to.id);
  const auto build = [&](const records::reader& state) -> result<transaction_builder> {
    if (p.terms.warm && !p.intents.empty() && state.get<deal>(p.intents[0].uuid))
      return transaction_builder{}; // committed by an earlier try
    auto t = p.key.own.value.empty() ? intend_deals(state, p.what, chosen, p.intents, {why.code, why.message})
                                     : intend_deals(state, p.key.own, p.terms.round, chosen, p.intents, why);
    if (t && !t->empty())
      for (const auto& charge : p.charges)
        t->put(charge);
    if (!t || t->empty())
      return t;
    for (const auto& intent : p.intents)
      if (!p.server.empty())
        t->put(cluster::transfer_claim{intent.uuid, {p.server}});
    WEIR_TRY(const bool is_current, warm::claim_sets(state, p.intents, p.new_sets, *t));
    return is_current ? std::move(*t) : transaction_builder{};
  };
  WEIR_AWAIT_RESULT(const auto committed, service_.commit(build));
  budgets_.count_spending(p);
  WEIR_CO_CHECK(committed);
  crash_point("deal.intended");
  providers_.release(p.key); // the intents count from here on

  for (const auto& intent : p.intents) {
    if (!service_.newest()->get<deal>(intent.uuid)) // the target changed while the plan waited for money
      co_return scheduler_.plan_again(p);
    scheduler_.schedule_renewal(intent);
    providers_.note_trial(intent.uuid);
    begin_delivery(intent, false);
  }
  // A content with its own terms is retried by its job, unless a replication keeps it.
  if (why.code == errc::over_budget || (why.code != errc::none && (p.key.own.value.empty() || p.replicated))) {
    const bool was_rejected = std::ranges::count(p.answer.rejections, errc::deal_rejected, &rejection::code) > 0;
    scheduler_.set_retry(p.key, service_.current_epoch()
                                    + (was_rejected ? plan_scheduler::retry_soon : plan_scheduler::retry_late));
  } else {
    scheduler_.cancel_retry(p.key);
  }
  co_return plan_outcome::done();
}

void intent_committer::begin_delivery(const deal& x, bool may_have_arrived) {
  if (!x.is_warm())
    service_.env().directory->notify(deliver_deal{x.uuid, may_have_arrived});
}

} // namespace weir
