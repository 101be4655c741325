#include "actors/filecoin/wallet/deal_settler.hpp"

#include "actors/model/deals/judge.hpp"
#include "actors/model/deals/plan.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

namespace {

constexpr epoch_delta market_turn = 30 * epochs_per_day;
constexpr std::size_t max_settled_at_once = 32;

} // namespace

void deal_settler::on_deal(const deal& x) {
  if (x.state == deal_state::failed && x.id != deal_id{} && !x.imported && !funds_of(x).zero()
      && host_.current_epoch() <= x.start + market_turn)
    clients_[x.client].timed_out[x.id] = x;
}

void deal_settler::on_tick() {
  for (auto& [client, s] : clients_) {
    s.is_paused = false;
    if (!s.timed_out.empty())
      schedule_(client);
  }
}

bool deal_settler::can_settle(const address& client) {
  const auto& s = clients_[client];
  return chain_ && !s.timed_out.empty() && !s.is_paused && host_.env().clock->finalized() != no_epoch
         && !tracker_.is_blocked(client);
}

task<nothing> deal_settler::settle(const address& client) {
  auto& s = clients_[client];
  std::vector<deal> locked;
  std::vector<deal_id> ids;
  while (!s.timed_out.empty() && !s.is_paused && locked.size() < max_settled_at_once) {
    const deal x = s.timed_out.extract(s.timed_out.begin()).mapped();
    if (host_.current_epoch() > x.start + market_turn) // the epoch was not known when it was noted
      continue;
    WEIR_AWAIT_RESULT(const auto theirs, chain_.ask(chain::get_deal{x.id}));
    if (!theirs && theirs.error().code != errc::not_found)
      settle_later(x);
    if (theirs && theirs->sector_start == no_epoch && same_deal(x, *theirs, {})) {
      locked.push_back(x);
      ids.push_back(x.id);
    }
  }
  if (locked.empty())
    co_return nothing{};
  WEIR_AWAIT_RESULT(const auto sent, sender_.send(settlement_order(client, ids)));
  if (sent)
    co_return nothing{};
  spdlog::warn("cannot unlock the escrow of {} failed deals of {} yet: {}", locked.size(), filecoin::to_text(client),
               to_string(sent.error()));
  if (fate_in(sent.error()) == message_fate::unheard)
    for (const auto& x : locked)
      settle_later(x);
  co_return nothing{};
}

/// Retries the deal with the next tick.
void deal_settler::settle_later(const deal& x) {
  auto& s = clients_[x.client];
  s.timed_out[x.id] = x;
  s.is_paused = true;
}

} // namespace weir
