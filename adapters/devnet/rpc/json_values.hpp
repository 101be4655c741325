#pragma once
// The shapes of Lotus' JSON, both ways. Reading throws
// `rpc_failure`, which never leaves the RPC server.
#include "adapters/devnet/chain/chain_state.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/external.hpp"

#include <string>

namespace weir::devnet::rpc {

/// An error as JSON-RPC has it.
struct rpc_failure {
  int code = 1;
  std::string message;
  std::string data = {}; ///< of a reverted call, as hexadecimal
};
inline constexpr int parse_error = -32700, invalid_request = -32600, method_not_found = -32601, invalid_params = -32602,
                     execution_reverted = 3, actor_not_found = 11;

bytes read_base64(const json::value& j);

json::value show(const cid& c); ///< {"/": "…"}, null when empty
json::value show_key(const tipset_data& t);
json::value show(const tipset_data& t);
json::value show_block(const tipset_data& t);
json::value show(const filecoin::message& m, const cid& id);
json::value show(const filecoin::signed_message& m);
json::value show(const receipt& r);
json::value show(const filecoin::signature& s);
json::value show(const market_deal& d);
json::value show(const actor_event& e, const tipset_data& at, bool reverted);
std::string show(const address& a);

/// The items of an array, and the members of an object. Null has none, as in Go.
const std::vector<json::value>& read_array(const json::value& j);
const std::vector<json::member>& read_object(const json::value& j);
/// A member that must be present. It may be null.
const json::value& member(const json::value& j, const char* name);

cid read_cid(const json::value& j);
address read_address(const json::value& j);
epoch read_epoch(const json::value& j);
std::uint64_t read_number(const json::value& j);
token_amount read_amount(const json::value& j);
filecoin::message read_message(const json::value& j);
filecoin::signature read_signature(const json::value& j);
filecoin::signed_message read_signed_message(const json::value& j);

} // namespace weir::devnet::rpc
