#include "actors/filecoin/deals/maker/transfer_turns.hpp"

#include "actors/model/deals/transfer_size.hpp"
#include "actors/model/transfers/requests.hpp"

#include <algorithm>

namespace weir {

task<std::uint32_t> transfer_turns::request_turn(target_plan& p, std::uint32_t count, bool needs_file) {
  transfer_rank rank{.copies = p.plan.lasting, .built_at = p.what.created_at.value, .needs_file = needs_file};
  rank.is_upkeep = p.upkeep > 0 || p.count_upkeep() > 0;
  if (!p.plan.renew.empty())
    rank.deadline = std::ranges::max(p.plan.renew, {}, &deal::end).end.value;
  // The other half of the time until the deal's start is for sealing.
  const std::chrono::seconds until_sealing{policy_for(p.terms, policy_).start_delay * epoch_seconds / 2};
  const request_downloads request{
      plan_scheduler::item_of(p.key),
      p.key.piece,
      {transfer_kind::download, transfer_size_of(p.what), count, rank, std::min(max_download_time, until_sealing)},
      p.server.empty() ? p.admission.servers : std::vector{p.server}};
  queued_.insert(p.key);
  WEIR_AWAIT(const auto turn, service_.ask(request));
  const auto granted = turn.count;
  if (!request.servers.empty() && granted != 0)
    p.server = turn.server;
  p.stays_queued = granted == 0;
  if (granted == 0) // news from the chain brings its turn no nearer
    scheduler_.block(p.key);
  co_return granted;
}

void transfer_turns::leave_queue(const promise_key& key) {
  if (queued_.erase(key) != 0)
    service_.env().directory->notify(end_transfer{plan_scheduler::item_of(key)});
}

error transfer_turns::wait_reason() {
  return fail(errc::overloaded, "The deals wait for their turn on the node's link. `weir status` "
                                "shows what is left to send.");
}

} // namespace weir
