// Frees the escrow of deals that were published and never activated. The market does that itself only at the deal's
// turn, up to 30 days after its start; SettleDealPayments does it at once.
#include "actors/model/deals/judge.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

namespace {

constexpr epoch_delta market_turn = 30 * epochs_per_day;
constexpr std::size_t max_settled_at_once = 32;

} // namespace

void wallet_service::note_timed_out(const deal& x) {
  if (x.state == deal_state::failed && x.id != deal_id{} && !x.imported && !funds_of(x).zero()
      && current_epoch() <= x.start + market_turn)
    senders[x.client].timed_out[x.id] = x;
}

/// Needs a head, because a deal that has not started yet cannot be settled.
bool wallet_service::can_settle(const address& of) {
  const auto& s = senders[of];
  return chain && !s.timed_out.empty() && !s.settle_paused && env().clock->finalized() != no_epoch && !is_held(of);
}

/// Finds the deals that still lock funds, and sends one message for them.
task<nothing> wallet_service::settle(const address& of) {
  auto& s = senders[of];
  std::vector<deal> locked;
  std::vector<deal_id> ids;
  while (!s.timed_out.empty() && !s.settle_paused && locked.size() < max_settled_at_once) {
    const deal x = s.timed_out.extract(s.timed_out.begin()).mapped();
    if (current_epoch() > x.start + market_turn) // the epoch was not known when it was noted
      continue;
    WEIR_AWAIT_RESULT(const auto theirs, ask(chain_time, chain, chain::get_deal{x.id}));
    if (!theirs && theirs.error().code != errc::not_found)
      settle_later(x);
    if (theirs && theirs->sector_start == no_epoch && same_deal(x, *theirs, {})) {
      locked.push_back(x);
      ids.push_back(x.id);
    }
  }
  if (locked.empty())
    co_return nothing{};
  WEIR_AWAIT_RESULT(const auto sent, send_message(settlement_order(of, ids)));
  if (sent)
    co_return nothing{};
  spdlog::warn("cannot unlock the escrow of {} failed deals of {} yet: {}", locked.size(), filecoin::to_text(of),
               to_string(sent.error()));
  if (fate_in(sent.error()) == message_fate::unheard)
    for (const auto& x : locked)
      settle_later(x);
  co_return nothing{};
}

/// With the next tick.
void wallet_service::settle_later(const deal& x) {
  auto& s = senders[x.client];
  s.timed_out[x.id] = x;
  s.settle_paused = true;
}

} // namespace weir
