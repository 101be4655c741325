// Planning of the deal maker where it is about money: one plan at a time of each address that pays.
#include "actors/deals/maker/maker_state.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

namespace {

constexpr std::chrono::minutes money_is_slow{3};

/// The message that its address is waiting for.
std::optional<chain_message> message_under_way(const records::reader& state, const address& from) {
  std::optional<chain_message> found;
  auto seen = state.each<chain_message>([&](const stored<chain_message>& m) {
    bool open = m.value.state == message_state::intended || m.value.state == message_state::sent;
    if (open && m.value.from == from && (!found || m.value.nonce < found->nonce))
      found = m.value;
  });
  return seen ? found : std::nullopt;
}

} // namespace

/// Whoever has to wait is looked at anew when it is called.
void maker_state::take_turn(plan_ptr p) {
  if (!payers.enter(p->client, p->key)) {
    leave_work(p->key);
    return;
  }
  // What the same address paid for until now may be of the same piece.
  if (auto deals = deals_of_piece(*d.look(), p->key.piece))
    p->present = *std::move(deals);
  if (auto applied = apply_replication(*p); !applied)
    return give_up(p->key, applied.error());
  if (p->blocked.code != errc::none)
    return wait_for_room(p);
  p->plan.wanted == 0 ? nothing_wanted(p) : ask_selector(p);
}

void maker_state::planned(const promise_key& key) {
  reserved.erase(key);
  payers.leave(key);
  if (!restoring.contains(key.piece))
    release_room(key);
  // A CAR that found no room after all ends the round, which the next event or tick starts again.
  if (const auto turn = woken.extract(key); turn && !awaiting_room[turn.mapped()].contains(key))
    wake_for_room(turn.mapped());
  leave_work(key);
}

void maker_state::leave_work(const promise_key& key) {
  promises.done(key);
  while (auto next = payers.called())
    promises.mark(*next);
  work();
}

/// A message can be under way for an hour: whoever asks why there are no deals is told.
void maker_state::watch_money(plan_ptr p) {
  p->awaits_money = true;
  run_after(self, d.commits.timer, money_is_slow, [this, p] {
    auto m = p->awaits_money ? message_under_way(*d.look(), p->client) : std::nullopt;
    if (m)
      show_problem(p->key, fail(errc::overloaded, "The deals are waiting for a deposit into the market escrow: message "
                                                      + m->cid.text() + " from " + filecoin::to_text(p->client)
                                                      + " has not been executed yet."));
  });
}

void maker_state::show_problem(const promise_key& key, const error& why) {
  auto build = [key, why](const records::reader& newest) {
    return key.own.value.empty() ? show_piece_problem(newest, key.piece, {why.code, why.message})
                                 : show_content_problem(newest, key.own, why);
  };
  d.commits.commit(self, build, [](const status&) {});
}

} // namespace weir
