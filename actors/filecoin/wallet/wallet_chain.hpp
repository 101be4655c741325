#pragma once
// The wallet's connection to the chain, which a node may lack.
#include "actors/support/service/service.hpp"
#include "messages/actors/deals.hpp"

namespace weir {

class wallet_chain {
public:
  static constexpr std::chrono::seconds timeout{30};

  wallet_chain(const service& host, chain_actor actor) : host_{host}, actor_{std::move(actor)} {}

  explicit operator bool() const { return static_cast<bool>(actor_); }
  const chain_actor& actor() const { return actor_; }

  /// Fails with errc::no_network if no chain is configured.
  status require() const {
    if (!actor_)
      return fail(errc::no_network, "No chain is configured. Start the node with --devnet or --chain URL.");
    return {};
  }

  template <class Request>
  auto ask(Request request) const {
    return host_.ask(timeout, actor_, std::move(request));
  }

private:
  const service& host_;
  chain_actor actor_;
};

} // namespace weir
