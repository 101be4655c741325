#include "actors/wallet/wallet.hpp"

#include "actors/deals/records/plan.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"

namespace weir {

std::vector<event_kind> wallet_state::kinds() {
  using enum event_kind;
  return {deal_intended, deal_proposed, deal_published, deal_activated, deal_active,      deal_rejected,  deal_failed,
          deal_slashed,  deal_expired,  deal_reverted,  chain_reorg,    instance_created, deal_unresolved};
}

void wallet_state::start() {
  auto state = d.look();
  auto seen = state->each<deal>([&](const stored<deal>& found) {
    auto& deal_now = found.value;
    look_at(deal_now);
  });
  auto messages = open_messages(*state, d.clock->finalized());
  if (!seen || !messages)
    spdlog::error("wallet: cannot read the records: {}", to_string(seen ? messages.error() : seen.error()));
  else
    for (auto& m : *messages)
      if (waits_for_signature(m))
        awaiting[m.to] = m.id;
      else
        open[m.id].message = m;
  if (auto all = keys->list())
    for (auto& addr : *all)
      record_key(addr, "recovered", [](const result<wallet_address>&) {});
  follow_log(self, d, state->at(), kinds());
  self->request(d.ticker, std::chrono::seconds{30}, atom::subscribe_v, caf::actor_cast<tick_listener>(self))
      .then([this](const tick& t) { hear(t); }, [](const caf::error&) {});
}

namespace {

whole_wallet::behavior_type wallet(self_of<whole_wallet, wallet_state> self, domain d,
                                   std::shared_ptr<filecoin::keystore> keys, chain_actor chain,
                                   wallet_options options) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.keys = std::move(keys);
  state.chain = std::move(chain);
  state.options = std::move(options);
  state.start();
  return {
      log_handler(self, state.d, wallet_state::kinds(), [self](const event& e) { self->state.hear(e); }),
      [self](atom::get) { return self->state.default_address(); },
      [self](atom::list) {
        return self->state.balances([](const wallet_address& w) { return w.instance.value.empty(); });
      },
      [self](atom::create, const std::string& label) { return self->state.create(label); },
      [self](const import_key& key) { return self->state.import(key); },
      [self](const signature_request& r) { return self->state.sign(r); },
      [self](const escrow_request& r) { return self->state.add_escrow(r); },
      [self](const escrow_need& n) { return self->state.want_escrow(n); },
      [self](const tick& t) { self->state.hear(t); },
      [self](const create_address& wanted) { return self->state.create_for(wanted); },
      [self](const send_fil& wanted) { return self->state.transfer(wanted); },
      [self](const datacap_need& n) { return self->state.want_datacap(n); },
      [self](const show_seed& what) { return reply(self->state.seed(what.words)); },
      [self](const restore_seed& wish) { return self->state.restore(wish); },
      [self](const send_once& r) { return self->state.transfer(r.what, r.id); },
      [self](const escrow_once& r) { return self->state.add_escrow(r.what, r.id); },
      [self](const withdraw_escrow& r) { return self->state.withdraw(r); },
      [self](const call_contract& r) { return self->state.call(r); },
      [self](const export_key& which) { return reply(self->state.export_secret(which.addr)); },
      [self](atom::start, const address& payer) { return self->state.choose_default(payer); },
      [self](const std::vector<address>& of) {
        return self->state.balances(
            [&](const wallet_address& w) { return std::find(of.begin(), of.end(), w.addr) != of.end(); });
      },
      [self](const chain::get_datacap& of) -> caf::result<token_amount> {
        if (!self->state.chain)
          return to_caf(fail(errc::no_network, "No chain is configured. Start the node with --devnet or --chain URL."));
        return self->delegate(caf::actor_cast<datacap_chain_actor>(self->state.chain), of);
      },
  };
}

} // namespace

wallet_actor spawn_wallet(caf::actor_system& system, domain d, std::shared_ptr<filecoin::keystore> keys,
                          chain_actor chain, wallet_options options) {
  return system.spawn(wallet, std::move(d), std::move(keys), std::move(chain), std::move(options));
}

} // namespace weir
