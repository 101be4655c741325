// Frees the escrow of deals that were published and never activated. The market does that itself only at the deal's
// turn, up to 30 days after its start; SettleDealPayments does it at once.
#include "actors/deals/records/plan.hpp"
#include "actors/deals/tracker/judge.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace {

constexpr epoch_delta market_turn = 30 * epochs_per_day;
constexpr std::size_t max_settled_at_once = 32;

} // namespace

void wallet_state::note_timed_out(const deal& x) {
  if (x.state == deal_state::failed && x.id != deal_id{} && !x.imported && !funds_of(x).zero()
      && d.clock->now() <= x.start + market_turn)
    senders[x.client].timed_out[x.id] = x;
}

/// Needs a head, because a deal that has not started yet cannot be settled.
bool wallet_state::can_settle(const address& of) {
  const auto& s = senders[of];
  return chain && !s.timed_out.empty() && !s.settle_paused && d.clock->finalized() != no_epoch && !is_held(of);
}

/// Asks the chain about one deal after the other; `locked` are those found so far that still lock funds.
void wallet_state::settle(const address& of, std::vector<deal> locked) {
  auto& s = senders[of];
  if (s.timed_out.empty() || s.settle_paused || locked.size() == max_settled_at_once)
    return locked.empty() ? released(of) : send_settlement(of, locked);
  auto x = s.timed_out.extract(s.timed_out.begin()).mapped();
  if (d.clock->now() > x.start + market_turn) { // the epoch was not known when it was noted
    s.timed_out.erase(s.timed_out.begin(), std::find_if(s.timed_out.begin(), s.timed_out.end(), [this](auto& next) {
                        return d.clock->now() <= next.second.start + market_turn;
                      }));
    return settle(of, std::move(locked));
  }
  self->request(chain, chain_time, chain::get_deal{x.id})
      .then(
          [this, of, x, locked](const chain_deal& theirs) mutable {
            if (theirs.sector_start == no_epoch && same_deal(x, theirs, {}))
              locked.push_back(x);
            settle(of, std::move(locked));
          },
          [this, of, x, locked](const caf::error& e) {
            if (from_caf(e).code != errc::not_found)
              settle_later(of, {x});
            settle(of, locked);
          });
}

void wallet_state::send_settlement(const address& of, const std::vector<deal>& locked) {
  std::vector<deal_id> ids;
  ids.reserve(locked.size());
  for (const auto& x : locked)
    ids.push_back(x.id);
  auto made = [this, of, locked](const result<chain_message>& m) {
    if (m)
      return;
    spdlog::warn("cannot unlock the escrow of {} failed deals of {} yet: {}", locked.size(), filecoin::to_text(of),
                 to_string(m.error()));
    if (fate_in(m.error()) == message_fate::unheard)
      settle_later(of, locked);
  };
  make_message(std::make_shared<order>(order{settlement_order(of, ids), made}));
}

/// With the next tick.
void wallet_state::settle_later(const address& of, const std::vector<deal>& deals) {
  auto& s = senders[of];
  for (const auto& x : deals)
    s.timed_out[x.id] = x;
  s.settle_paused = true;
}

} // namespace weir
