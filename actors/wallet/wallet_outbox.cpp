// Making chain messages: one of an address at a time, committed before it is pushed.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr unsigned most_overtaken = 5;

} // namespace

void wallet_service::mark_sender(const address& of) {
  mark(sender_items.try_emplace(filecoin::to_text(of), of).first->first);
}

/// A settlement goes first, because it may free what a need lacks, and then the needs, because deals wait for them. An
/// order waits until the previous message is known to have landed or failed.
task<nothing> wallet_service::run_next_job(address of) {
  auto& s = senders[of];
  if (can_settle(of))
    WEIR_AWAIT_CHECK(settle(of));
  else if (!s.needs.empty() && !s.waits)
    WEIR_AWAIT_CHECK(serve_need(s));
  else if (!s.orders.empty() && !is_held(of))
    WEIR_AWAIT_CHECK(serve_order(s));
  else
    co_return nothing{};
  mark_sender(of);
  co_return nothing{};
}

task<nothing> wallet_service::serve_order(sender& s) {
  const auto o = std::move(s.orders.front());
  s.orders.pop_front();
  WEIR_AWAIT_RESULT(const auto sent,
                    is_withdrawal(o->what) ? send_withdrawal(o->what, o->id) : send_message(o->what, o->id));
  o->answer(sent);
  co_return nothing{};
}

/// The caller will give up and repeat its request, so an order that has not begun must not be paid later.
void wallet_service::expire_order(const std::shared_ptr<order>& o) {
  if (o && std::erase(senders[o->what.from].orders, o) > 0)
    o->answer(
        fail(errc::overloaded, "Another message from " + filecoin::to_text(o->what.from)
                                   + " is still pending, so nothing was sent. Try again when it has been executed."));
}

/// Runs in the pass of the address. It fails only if the message can never land. If another program with the same key
/// takes the nonce, the message is made again, under the next id that a repeated order will look for.
task<cid> wallet_service::send_message(message_order what, std::string order_id) {
  for (unsigned attempt = 1;; ++attempt) {
    WEIR_AWAIT(const auto made, prepare_message(what));
    const auto m = record_order(what, made, what.id.empty() ? env().world.uuid() : what.id, current_epoch());
    WEIR_AWAIT_CHECK(commit([&m](const records::reader& state) { return intend(state, m); }, {.patient = false}));
    crash_point("message.intended");
    auto& entry = open[m.id];
    entry.message = m;
    entry.known = false;
    WEIR_AWAIT_RESULT(const auto pushed, push(entry, false));
    report_outcome(item_of(m.id), to_status(pushed));
    if (!pushed || !pushed->refusal)
      co_return m.cid;
    if (!is_overtaken(fate_in(*pushed->refusal)) || attempt == most_overtaken)
      co_return *pushed->refusal;
    what.id = order_id;
    if (const auto sent = sent_before(what); !sent || !sent->empty())
      co_return *pushed->refusal;
  }
}

/// Gets the nonce and the gas, and signs.
task<filecoin::signed_message> wallet_service::prepare_message(const message_order& what) {
  WEIR_AWAIT(const auto nonce, ask(chain_time, chain, chain::get_nonce{what.from}));
  if (taken_back(what.from, nonce))
    co_return fail(errc::overloaded,
                   "A chain reorganization reverted an earlier message from " + filecoin::to_text(what.from)
                       + ", which must be executed first, so nothing was sent. Try again after that.");
  const chain_call unpriced{what.from, what.to, what.value, nonce, what.method, what.params, 0, {}, {}};
  WEIR_AWAIT(auto priced, ask(chain_time, chain, chain::estimate_gas{unpriced}));
  priced.nonce = nonce;
  const auto capped = within_max_fee(priced);
  if (capped.gas_fee_cap < priced.gas_fee_cap)
    spdlog::warn("the gas fee of a message from {} is capped by --max-fee ({}), so it may be executed late",
                 filecoin::to_text(priced.from), options.max_fee.fil());
  WEIR_AWAIT(auto made, sign_message(message_of(capped)));
  co_return made;
}

} // namespace weir
