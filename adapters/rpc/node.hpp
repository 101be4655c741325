#pragma once
// The operator's capabilities of the node itself.
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

inline constexpr std::size_t operator_capabilities = 3;

/// Of somebody else they refuse every call: errc::forbidden.
void fill_operator(wire::Operator::Builder to, const session_ptr& s);

/// As `NodeWallets.list` and `InstanceWallets.list` show it; empty is what the chain did not tell.
void fill_wallet(wire::Wallet::Builder to, const wallet_address& a);
void fill_wallet(wire::Wallet::Builder to, const node_wallet& w);

wire::NodeWallets::Client make_node_wallets(session_ptr s);
wire::Devnet::Client make_devnet(session_ptr s);

} // namespace weir::rpc
