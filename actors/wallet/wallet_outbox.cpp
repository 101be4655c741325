// Making chain messages: one of an address at a time, committed before it is pushed.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr unsigned most_overtaken = 5;

} // namespace

void wallet_state::send(order_ptr o) {
  auto from = o->what.from;
  senders[from].orders.push_back(std::move(o));
  go_on(from);
}

/// Whoever asked gives up soon, and asks again: one that has not begun must not be paid later.
void wallet_state::drop(const order_ptr& o) {
  if (std::erase(senders[o->what.from].orders, o) > 0)
    o->made(
        fail(errc::overloaded, "Another message from " + filecoin::to_text(o->what.from)
                                   + " is still pending, so nothing was sent. Try again when it has been executed."));
}

/// An order waits until the message before it is known to have landed or failed. What the escrow lacks goes first:
/// deals wait for it.
void wallet_state::go_on(const address& of) {
  auto& s = senders[of];
  if (s.busy)
    return;
  if (can_settle(of)) { // it may free what a need lacks
    s.busy = true;
    settle(of, {});
  } else if (!s.needs.empty() && !s.waits) {
    s.busy = true;
    auto n = s.needs.front();
    s.needs.pop_front();
    check(n);
  } else if (!s.orders.empty() && !is_held(of)) {
    s.busy = true;
    auto o = s.orders.front();
    s.orders.pop_front();
    is_withdrawal(o->what) ? take_out(o) : make_message(o);
  }
}

void wallet_state::released(const address& of) {
  senders[of].busy = false;
  go_on(of);
}

void wallet_state::make_message(order_ptr o) {
  auto fails = [this, o](const caf::error& e) { finish_order(o, from_caf(e)); };
  self->request(chain, chain_time, chain::get_nonce{o->what.from})
      .then(
          [this, o, fails](std::uint64_t nonce) {
            if (taken_back(o->what.from, nonce)) {
              finish_order(o, fail(errc::overloaded,
                                   "A chain reorganization reverted an earlier message from "
                                       + filecoin::to_text(o->what.from)
                                       + ", which must be executed first, so nothing was sent. Try again after that."));
              return;
            }
            chain_call call{o->what.from, o->what.to, o->what.value, nonce, o->what.method, o->what.params, 0, {}, {}};
            self->request(chain, chain_time, chain::estimate_gas{call})
                .then(
                    [this, o, nonce](chain_call priced) {
                      priced.nonce = nonce;
                      auto capped = within_max_fee(priced);
                      if (capped.gas_fee_cap < priced.gas_fee_cap)
                        spdlog::warn(
                            "the gas fee of a message from {} is capped by --max-fee ({}), so it may be executed late",
                            filecoin::to_text(priced.from), options.max_fee.fil());
                      sign_message(o, capped);
                    },
                    fails);
          },
          fails);
}

void wallet_state::sign_message(order_ptr o, const chain_call& call) {
  sign(message_of(call), [this, o](const result<filecoin::signed_message>& made) {
    made ? intend_and_push(o, *made) : finish_order(o, made.error());
  });
}

void wallet_state::intend_and_push(order_ptr o, const filecoin::signed_message& signed_one) {
  auto m = record_order(o->what, signed_one, o->what.id.empty() ? d.world.uuid() : o->what.id, d.clock->now());
  auto build = [m](const records::reader& newest) { return intend(newest, m); };
  auto push_it = [this, o, m](const status& s) {
    if (!s) {
      finish_order(o, s.error());
      return;
    }
    crash_point("message.intended");
    open[m.id] = {.message = m, .known = false};
    push(m.id, false, [this, o, m](const status& out) { out ? finish_order(o, m) : not_taken(o, out.error()); });
  };
  d.commits.commit(self, build, push_it, {.patient = false}); // whoever waits hears of a full disk, nothing is sent
}

/// Another program may use the same key: what was ordered is made anew with the next nonce, under the next name that
/// whoever repeats the order will look for.
void wallet_state::not_taken(const order_ptr& o, const error& why) {
  if (!is_overtaken(fate_in(why)) || ++o->overtaken == most_overtaken)
    return finish_order(o, why);
  o->what.id = o->id;
  auto sent = sent_before(o->what);
  sent && sent->empty() ? make_message(o) : finish_order(o, why);
}

void wallet_state::finish_order(const order_ptr& o, const result<chain_message>& r) {
  senders[o->what.from].busy = false;
  o->made(r);
  go_on(o->what.from);
}

} // namespace weir
