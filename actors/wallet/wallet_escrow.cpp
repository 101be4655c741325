// The market escrow: enough for every deal that is promised and not yet
// locked by the chain, filled by message when it runs low.
#include "actors/deals/records/plan.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/belongings.hpp"

namespace weir {

using records::fact;

namespace {

error no_chain() {
  return fail(errc::no_network, "No chain is configured. Start the node with --devnet or --chain URL.");
}

} // namespace

void wallet_state::hear(const event& e) {
  if (e.kind == event_kind::chain_reorg)
    return look_for_landed();
  if (e.kind != event_kind::instance_created)
    return look_at_deal(deal_uuid{e.subject});
  look_at_funds(e.subject);
  fund_next();
}

void wallet_state::look_at_deal(const deal_uuid& id) {
  auto found = d.look()->find<deal>(id);
  if (!found || !*found)
    return;
  look_at((*found)->value);
}

void wallet_state::look_at(const deal& deal_now) {
  note_timed_out(deal_now);
  // Of an unknown deal the chain has either locked the price already or never will.
  if (deal_now.state == deal_state::intended || (deal_now.state == deal_state::proposed && !deal_now.fate_unknown))
    unpublished[deal_now.uuid] = {deal_now.client, funds_of(deal_now), deal_now.verified ? deal_now.padded_size : 0};
  else
    unpublished.erase(deal_now.uuid);
}

token_amount wallet_state::reserved(const address& wallet) const {
  token_amount sum;
  for (auto& [uuid, lock] : unpublished)
    if (lock.client == wallet)
      sum = sum + lock.funds;
  return sum;
}

caf::typed_response_promise<nothing> wallet_state::want_escrow(const escrow_need& n) {
  auto promise = self->make_response_promise<nothing>();
  if (!chain) {
    promise.deliver(to_caf(no_chain()));
    return promise;
  }
  senders[n.wallet].needs.push_back(std::make_shared<need>(need{n.wallet, n.amount, n.deals, promise}));
  go_on(n.wallet);
  return promise;
}

/// One at a time of an address, in their order: each sees what the ones before made of the escrow.
void wallet_state::check(need_ptr n) {
  auto fails = [this, n](const caf::error& e) { refuse(*n, from_caf(e)); };
  self->request(chain, chain_time, chain::get_market_balance{n->wallet})
      .then(
          [this, n, fails, held = is_held(n->wallet), gone = leaving(n->wallet),
           funds_come = awaits_funds(n->wallet)](const market_balance& market) {
            auto& s = senders[n->wallet];
            for (auto& id : std::exchange(s.promised, {}))
              look_at_deal(id);
            auto wanted = n->amount + reserved(n->wallet) + gone;
            if (market.available() >= wanted)
              return wanted.zero() && market.escrow.zero() ? look_up(n) : grant(n);
            if (held || can_settle(n->wallet)) {
              ask_again(n);
              return;
            }
            auto missing = wanted - market.available();
            self->request(chain, chain_time, chain::get_balance{n->wallet})
                .then([this, n, missing, funds_come](const token_amount& b) { refill(n, missing, b, funds_come); },
                      fails);
          },
          fails);
}

void wallet_state::grant(need_ptr n) {
  auto& s = senders[n->wallet];
  low.erase(n->wallet);
  s.promised = n->deals;
  s.promised_funds = n->amount;
  s.promised_at = d.clock->now();
  n->answer.deliver(nothing{});
  released(n->wallet);
}

/// Deals that cost nothing: a provider asks the chain for their client all the same, and refuses one that never had
/// anything.
void wallet_state::look_up(need_ptr n) {
  self->request(chain, chain_time, chain::lookup_id{n->wallet})
      .then([this, n](const address&) { grant(n); },
            [this, n](const caf::error& e) {
              auto why = from_caf(e);
              if (why.code != errc::not_found)
                return refuse(*n, why);
              if (awaits_funds(n->wallet))
                return refuse(*n, no_funds_yet(n->wallet));
              auto words = "The wallet " + filecoin::to_text(n->wallet)
                           + " does not exist on chain yet, so providers reject its deals. Send it any amount of FIL.";
              say_low(n->wallet, words);
              refuse(*n, fail(errc::insufficient_funds, words));
            });
}

/// `funds_come`: they did before the balance was asked for, so it may not have them.
void wallet_state::refill(need_ptr n, const token_amount& missing, const token_amount& balance, bool funds_come) {
  auto spendable = balance > options.gas_reserve ? balance - options.gas_reserve : token_amount{};
  if (spendable < missing && funds_come)
    return refuse(*n, no_funds_yet(n->wallet));
  if (spendable < missing) {
    auto needed = missing + options.gas_reserve;
    auto words = "The wallet " + filecoin::to_text(n->wallet) + " lacks " + (needed - balance).fil()
                 + ": the escrow needs " + missing.fil() + " more, and " + options.gas_reserve.fil()
                 + " must stay in the wallet for gas.";
    say_low(n->wallet, words);
    refuse(*n, fail(errc::insufficient_funds, words, balance.fil(), needed.fil()));
    return;
  }
  auto amount = missing < options.least_refill ? std::min(options.least_refill, spendable) : missing;
  make_message(
      std::make_shared<order>(order{escrow_order(n->wallet, amount), [this, n](const result<chain_message>& m) {
                                      m ? ask_again(n) : refuse(*n, m.error());
                                    }}));
}

/// When the message under way is over, whether it was meant for the escrow or not: what is missing is counted anew, so
/// that nothing is paid in twice.
void wallet_state::ask_again(need_ptr n) {
  auto& s = senders[n->wallet];
  s.needs.push_front(n);
  s.waits = is_held(n->wallet);
  released(n->wallet);
}

void wallet_state::refuse(const need& n, const error& e) {
  auto answer = n.answer;
  answer.deliver(to_caf(e));
  released(n.wallet);
}

void wallet_state::say_low(const address& wallet, const std::string& words) {
  if (!low.insert(wallet).second)
    return;
  auto said = std::make_shared<bool>(false);
  auto build = [wallet, words, said](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto owner, records::owner_of(state, wallet));
    if (!std::exchange(*said, true))
      t.say(event_kind::wallet_low, filecoin::to_text(wallet), std::move(owner), {fact("message", words)});
    return t;
  };
  d.commits.commit(self, build, [](const status&) {});
}

caf::typed_response_promise<cid> wallet_state::add_escrow(const escrow_request& r, const std::string& id) {
  if (!r.amount.zero() && !r.amount.negative()) {
    auto what = escrow_order(r.wallet, r.amount);
    what.id = id;
    return pay(std::move(what));
  }
  auto promise = self->make_response_promise<cid>();
  promise.deliver(to_caf(fail(errc::invalid_argument, "The amount must be greater than zero.", r.amount.decimal())));
  return promise;
}

} // namespace weir
