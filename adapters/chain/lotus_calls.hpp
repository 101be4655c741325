#pragma once
// Every request of `chain_actor` as a Lotus call, and its answer as our type.
// Pure: no I/O. `chain::get_info` takes several
// calls and is put together by its user.
#include "adapters/chain/rpc_envelope.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/signing.hpp"
#include "messages/actors/wallets.hpp"

namespace weir::lotus {

rpc_call network_name_call();
rpc_call network_version_call();
rpc_call version_call(); ///< of the node; has the block delay
rpc_call genesis_call(); ///< the first tipset
rpc_call tipset_call(epoch height);
rpc_call actor_call(const address& of, const tipset& at);
/// The `value` of the error where a node does not have the call, as some gateways do not have every one.
inline constexpr std::string_view no_such_method = "-32601";

rpc_call call_of(const chain::get_head& r);
rpc_call call_of(const chain::get_finalized& r);
rpc_call call_of(const chain::list_miners& r);
rpc_call call_of(const chain::get_miner& r);
rpc_call call_of(const chain::get_power& r);
rpc_call call_of(const chain::get_sectors& r);
rpc_call call_of(const chain::get_balance& r);
rpc_call call_of(const chain::get_market_balance& r);
rpc_call call_of(const chain::lookup_id& r);
rpc_call call_of(const chain::get_deal& r);
rpc_call call_of(const chain::get_collateral& r);
rpc_call call_of(const chain::get_datacap& r);
rpc_call call_of(const chain::get_nonce& r);
rpc_call call_of(const chain::sign& r);
rpc_call call_of(const chain::get_account_key& r);
rpc_call call_of(const chain::verify& r);
rpc_call call_of(const chain::estimate_gas& r);
rpc_call call_of(const chain::search_message& r);
rpc_call call_of(const chain::get_market_events& r);
/// errc::malformed when the bytes are no signed message.
result<rpc_call> call_of(const chain::push_message& r);

// Each throws `bad_json`; use inside `decoding`.
std::string read_network_name(const json::value& j);
std::uint32_t read_network_version(const json::value& j);
std::int64_t read_block_delay(const json::value& j);
tipset read_tipset(const json::value& j);
std::vector<head_change> read_head_changes(const json::value& j);
std::vector<address> read_addresses(const json::value& j);
miner_info read_miner_info(const json::value& j, const address& miner);
miner_power read_miner_power(const json::value& j);
sector_counts read_sector_counts(const json::value& j);
market_balance read_market_balance(const json::value& j);
chain_deal read_deal(const json::value& j, deal_id id);
collateral_bounds read_collateral(const json::value& j);
token_amount read_datacap(const json::value& j);
/// Type byte and data.
bytes read_signature(const json::value& j);
chain_call read_estimate(const json::value& j, chain_call asked);
std::optional<message_receipt> read_receipt(const json::value& j);
std::vector<market_event> read_market_events(const json::value& j);

} // namespace weir::lotus
