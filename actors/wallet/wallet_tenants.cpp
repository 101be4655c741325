// Addresses of FFS instances, and FIL that is sent or moved into escrow on request.
#include "actors/wallet/wallet_state.hpp"
#include "messages/types/ffs.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

using records::fact;

namespace {

const token_amount gas_of_a_message{1'000'000'000'000'000ull}; ///< attoFIL that have to stay (0.001 FIL)

} // namespace

caf::typed_response_promise<wallet_address> wallet_state::create_for(const create_address& wanted) {
  auto promise = self->make_response_promise<wallet_address>();
  with_fresh_key([this, wanted, promise](const status& fresh) mutable {
    if (fresh)
      record_new_key(wanted, promise);
    else
      promise.deliver(to_caf(fresh.error()));
  });
  return promise;
}

/// Its key is derived only when the name is free: after many that nobody uses, a seed that is restored looks no
/// further.
void wallet_state::record_new_key(const create_address& wanted, caf::typed_response_promise<wallet_address> promise) {
  auto made = std::make_shared<wallet_address>(wallet_address{{}, wanted.name, false, d.world.wall(), wanted.instance});
  auto build = [this, made](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto all, newest.list<wallet_address>());
    for (auto& w : all) {
      if (w.value.addr == made->addr && w.value.instance == made->instance)
        return t;
      if (w.value.instance == made->instance && w.value.name == made->name)
        return fail(errc::already_exists, "The instance already has an address with this name.", made->name);
    }
    if (made->addr.empty()) {
      WEIR_TRY(auto key, keys->make(d.world.random));
      made->addr = key.address();
    }
    t.create(*made);
    t.say(event_kind::wallet_created, filecoin::to_text(made->addr), ffs::owner_of(made->instance),
          {fact("name", made->name)});
    return t;
  };
  d.commits.commit(
      self, build,
      [promise, made](const status& s) mutable { s ? promise.deliver(*made) : promise.deliver(to_caf(s.error())); },
      {.patient = false});
}

caf::typed_response_promise<cid> wallet_state::transfer(send_fil wanted, const std::string& id) {
  if (wanted.from.empty()) {
    auto own = find_default();
    if (!own) {
      auto promise = self->make_response_promise<cid>();
      promise.deliver(to_caf(own.error()));
      return promise;
    }
    wanted.from = own->addr;
  }
  return pay({wanted.purpose, wanted.from, wanted.to, wanted.amount, 0, {}, id});
}

caf::typed_response_promise<cid> wallet_state::pay(message_order what) {
  auto promise = self->make_response_promise<cid>();
  pay(std::move(what), [promise](const result<cid>& sent) mutable {
    sent ? promise.deliver(*sent) : promise.deliver(to_caf(sent.error()));
  });
  return promise;
}

/// The message that this very order became, before whoever gives it again lost the answer. One that failed paid
/// nothing: the next try has a record of its own.
result<cid> wallet_state::sent_before(message_order& what) const {
  auto state = d.look();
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
void wallet_state::pay(message_order what, std::function<void(const result<cid>&)> done) {
  if (!chain)
    return done(fail(errc::no_network, "No chain is configured. Start the node with --devnet or --chain URL."));
  const auto id = what.id;
  if (auto sent = sent_before(what); !sent || !sent->empty())
    return done(sent);
  auto told = [done](const result<chain_message>& sent) {
    done(sent ? result<cid>{sent->cid} : result<cid>{sent.error()});
  };
  auto o = std::make_shared<order>(order{what, told, id});
  run_after(self, d.commits.timer, turn_time, [this, o] { drop(o); });
  self->request(chain, chain_time, chain::get_balance{what.from})
      .then(
          [this, done, what, o](const token_amount& balance) {
            auto needed = what.value + gas_of_a_message;
            if (balance < needed) {
              auto words = "The address " + filecoin::to_text(what.from) + " lacks " + (needed - balance).fil()
                           + " for the amount and its gas.";
              return done(fail(errc::insufficient_funds, words, balance.fil(), needed.fil()));
            }
            send(o);
          },
          [done](const caf::error& e) { done(from_caf(e)); });
}

} // namespace weir
