#pragma once
// A balance as the API has it: null for what no chain told, with the reason.
#include "adapters/json/writer.hpp"
#include "messages/actors/purse.hpp"
#include "messages/actors/wallets.hpp"
#include "node/api/core/call.hpp"

#include <caf/actor_cast.hpp>
#include <functional>
#include <map>
#include <memory>
#include <vector>

namespace weir::api {

/// Bytes of verified deals that each address may still publish; 0: it is no verified client. Those that the chain did
/// not tell of are not in it.
using datacaps = std::map<address, token_amount>;

/// Why the node knows no balances now.
inline error why_untold(const services& node) {
  auto known = node.figures().chain_problem;
  return known.code != errc::none ? known : fail(errc::unreachable, "The chain did not say what is there.");
}

/// Asks the chain for those of these addresses.
inline void with_datacap(const call& c, const std::vector<wallet_balance>& all,
                         std::function<void(const datacaps&)> then) {
  struct gathering {
    datacaps told;
    std::size_t left = 0;
    std::function<void(const datacaps&)> then;

    void one_done() {
      if (--left == 0)
        then(told);
    }
  };
  if (all.empty())
    return then({});
  auto g = std::make_shared<gathering>(gathering{{}, all.size(), std::move(then)});
  auto registry = caf::actor_cast<datacap_chain_actor>(c.node->wallet);
  for (const auto& b : all)
    c.node->self->request(registry, ask_time, chain::get_datacap{b.wallet.addr})
        .then(
            [g, addr = b.wallet.addr](const token_amount& bytes) {
              g->told[addr] = bytes;
              g->one_done();
            },
            [g](const caf::error&) { g->one_done(); });
}

/// The members balance, escrow, locked, available (attoFIL), datacap (bytes) and problem.
inline void write_balance(json::writer& w, const services& node, const wallet_balance& b, const datacaps& caps) {
  auto amount = [&w](std::string_view name, const token_amount& held, bool told) {
    told ? w.member(name, held.decimal()) : w.key(name).null();
  };
  bool market_told = is_told(b.market.escrow);
  amount("balance", b.balance, is_told(b.balance));
  amount("escrow", b.market.escrow, market_told);
  amount("locked", b.market.locked, market_told);
  amount("available", b.market.available(), market_told);
  auto cap = caps.find(b.wallet.addr);
  amount("datacap", cap == caps.end() ? token_amount{} : cap->second, cap != caps.end());
  w.key("problem");
  if (market_told && is_told(b.balance)) {
    w.null();
    return;
  }
  auto why = why_untold(node);
  w.begin_object().member("code", to_string(why.code)).member("message", why.message).end_object();
}

} // namespace weir::api
