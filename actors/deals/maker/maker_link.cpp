// How the deal maker takes its turns at the transfer queue. A deal's start epoch is fixed by its intent, so the intent
// is made only when its download can begin.
#include "actors/deals/maker/maker_state.hpp"

#include "actors/model/deals/transfer_size.hpp"
#include <algorithm>

namespace weir {

/// Returns how many of `count` deals may be made now. With 0 the target waits in the queue.
task<std::uint32_t> deal_maker::request_turn(target_plan& p, std::uint32_t count, bool needs_file) {
  transfer_rank rank{.copies = p.plan.lasting, .built_at = p.what.created_at.value, .needs_file = needs_file};
  rank.is_upkeep = p.upkeep > 0 || budgets::upkeep_deals(p.plan, deals_for(p.key.own, p.present)) > 0;
  if (!p.plan.renew.empty())
    rank.deadline = std::ranges::max(p.plan.renew, {}, &deal::end).end.value;
  // The other half of the time until the deal's start is for sealing.
  const std::chrono::seconds until_sealing{policy_for(p.terms, policy).start_delay * epoch_seconds / 2};
  const request_downloads request{
      item_of(p.key),
      p.key.piece,
      {transfer_kind::download, transfer_size_of(p.what), count, rank, std::min(max_download_time, until_sealing)},
      p.server.empty() ? p.admission.servers : std::vector{p.server}};
  queued.insert(p.key);
  WEIR_AWAIT(const auto turn, ask(request));
  const auto granted = turn.count;
  if (!request.servers.empty() && granted != 0)
    p.server = turn.server;
  p.stays_queued = granted == 0;
  if (granted == 0) // news from the chain brings its turn no nearer
    blocked_replicas.insert(p.key);
  co_return granted;
}

/// Drops the intents whose downloads cannot begin yet. Returns whether it has dropped any.
task<bool> deal_maker::keep_to_link(target_plan& p) {
  token_amount price;
  for (const auto& intent : p.intents)
    price = price + funds_of(intent);
  WEIR_CO_CHECK(keep_to_spending_quota(p, price));
  WEIR_AWAIT(const auto granted, request_turn(p, static_cast<std::uint32_t>(p.intents.size())));
  if (granted == p.intents.size())
    co_return false;
  trim_plan(p, granted);
  co_return true;
}

plan_outcome deal_maker::wait_for_link() {
  return plan_outcome::wait(fail(errc::overloaded, "The deals wait for their turn on the node's link. `weir status` "
                                                   "shows what is left to send."));
}

void deal_maker::leave_queue(const promise_key& key) {
  if (queued.erase(key) != 0)
    env().directory->notify(end_transfer{item_of(key)});
}

void deal_maker::begin_delivery(const deal& x, bool may_have_arrived) {
  if (!x.is_warm())
    env().directory->notify(deliver_deal{x.uuid, may_have_arrived});
}

task<nothing> deal_maker::on_delivery_ended(const request_context& /* c */, const delivery_ended& q) {
  totals.mark_inexact(); // the next plan can come before the event of a rejection
  mark_target({q.piece, q.content});
  return nothing{};
}

} // namespace weir
