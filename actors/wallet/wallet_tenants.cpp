// Addresses of FFS instances, and FIL that is sent or moved into escrow on request.
#include "actors/wallet/wallet_state.hpp"
#include "messages/types/ffs.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

using records::fact;

namespace {

const token_amount gas_of_a_message{1'000'000'000'000'000ull}; ///< attoFIL that have to stay (0.001 FIL)

} // namespace

/// Its key is derived only when the name is free: after many that nobody uses, a seed that is restored looks no
/// further.
task<wallet_address> wallet_service::create_for(const request_context&, const create_address& q) {
  WEIR_AWAIT_CHECK(await_fresh_key());
  wallet_address made{{}, q.name, false, now(), q.instance};
  auto build = [this, &made](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto all, state.list<wallet_address>());
    for (auto& w : all) {
      if (w.value.addr == made.addr && w.value.instance == made.instance)
        return t;
      if (w.value.instance == made.instance && w.value.name == made.name)
        return fail(errc::already_exists, "The instance already has an address with this name.", made.name);
    }
    if (made.addr.empty()) {
      WEIR_TRY(auto key, keys->make(env().world.random));
      made.addr = key.address();
    }
    t.create(made);
    t.say(event_kind::wallet_created, filecoin::to_text(made.addr), ffs::owner_of(made.instance),
          {fact("name", made.name)});
    return t;
  };
  WEIR_AWAIT_CHECK(commit(build, {.patient = false}));
  co_return made;
}

task<cid> wallet_service::transfer(const request_context&, const send_once& q) {
  auto from = q.what.from;
  if (from.empty()) {
    WEIR_TRY(const auto own, find_default());
    from = own.addr;
  }
  return pay({q.what.purpose, from, q.what.to, q.what.amount, 0, {}, q.id});
}

/// The message that this very order became, before whoever gives it again lost the answer. One that failed paid
/// nothing: the next try has a record of its own.
result<cid> wallet_service::sent_before(message_order& what) const {
  auto state = newest();
  for (auto [first, tries] = std::pair{what.id, 1}; !first.empty(); what.id = first + "." + std::to_string(++tries)) {
    WEIR_TRY(auto m, state->find<chain_message>(what.id));
    if (!m || waits_for_signature(m->value))
      break;
    if (m->value.state != message_state::failed)
      return m->value.cid;
  }
  return cid{};
}

/// What is lacking is said before anything is signed.
task<cid> wallet_service::pay(message_order what) {
  WEIR_CO_CHECK(require_chain());
  auto o = std::make_shared<order>();
  o->id = what.id;
  WEIR_CO_TRY(auto earlier, sent_before(what));
  if (!earlier.empty())
    co_return earlier;
  o->what = what;
  run_after(self(), env().commits.timer, turn_time, [this, weak = std::weak_ptr{o}] { expire_order(weak.lock()); });
  WEIR_AWAIT(const auto balance, ask(chain_time, chain, chain::get_balance{what.from}));
  const auto needed = what.value + gas_of_a_message;
  if (balance < needed)
    co_return fail(errc::insufficient_funds,
                   "The address " + filecoin::to_text(what.from) + " lacks " + (needed - balance).fil()
                       + " for the amount and its gas.",
                   balance.fil(), needed.fil());
  mark_sender(what.from);
  WEIR_AWAIT(auto sent, senders[what.from].orders.emplace_back(std::move(o))->answer.get_task());
  co_return sent;
}

} // namespace weir
