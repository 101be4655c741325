// The eth_ methods that clients of Warm Storage use. There are no logs.
#include "adapters/devnet/chain/fevm.hpp"
#include "adapters/devnet/rpc/methods.hpp"
#include "storage/ethereum/block_hash.hpp"
#include "storage/ethereum/keccak.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/ethereum/transaction.hpp"

namespace weir::devnet::rpc {

namespace {

constexpr int null_round = 12;
constexpr std::uint64_t suggested_premium = 100'000, block_gas_limit = 10'000'000'000;
constexpr std::size_t bloom_size = 256;

template <class T>
T eth_parsed(result<T> parsed) {
  if (!parsed)
    throw rpc_failure{invalid_params, parsed.error().message};
  return *std::move(parsed);
}

eth_address read_eth_address(const json::value& j) {
  return eth_parsed(ethereum::parse_address(j.text));
}

std::string hex_number(std::int64_t number) {
  return ethereum::quantity_text(uint256::of(static_cast<std::uint64_t>(number)));
}

std::string hex_amount(const token_amount& amount) {
  return ethereum::quantity_text(uint256::from_amount(amount).value_or({}));
}

std::string block_hash_text(const cid& block) {
  return ethereum::data_text(block.empty() ? bytes(32) : ethereum::block_hash({&block, 1}));
}

tipset_ptr latest_tipset(context& c) {
  const auto head = c.node.head();
  return c.defers_execution && head->height() > epoch{0} ? c.node.chain().at_height(head->height() - 1) : head;
}

tipset_ptr tipset_of_hash(context& c, const std::string& hash) {
  constexpr int max_searched = 2000;
  auto at = c.node.head();
  for (int i = 0; at && i < max_searched; ++i, at = c.node.chain().at_height(at->height() - 1))
    if (block_hash_text(at->block_cid) == hash) {
      check_look_back(c, at->height());
      return at;
    }
  throw rpc_failure{1, "failed to get tipset by hash: ipld: could not find " + hash};
}

/// A number must be below the head, because Lotus has not executed the head's messages yet.
tipset_ptr tipset_of_block(context& c, const json::value& tag) {
  auto head = c.node.head();
  if (tag.is_object())
    return tipset_of_hash(c, tag["blockHash"].text);
  if (tag.is_null() || tag.text == "latest")
    return latest_tipset(c);
  if (tag.text == "pending")
    return head;
  if (tag.text == "finalized" || tag.text == "safe") {
    const auto depth = c.gateway.finalized_depth != 0 ? c.gateway.finalized_depth : c.node.chain().params().finality;
    return c.node.chain().at_height(std::max(epoch{0}, head->height() - depth));
  }
  const auto number = eth_parsed(ethereum::parse_quantity(tag.text)).u64().value_or(UINT64_MAX);
  if (number >= static_cast<std::uint64_t>(head->height().value))
    throw rpc_failure{1, "requested a future epoch (beyond 'latest')"};
  const epoch height{static_cast<std::int64_t>(number)};
  check_look_back(c, height);
  auto found = c.node.chain().at_height(height);
  if (found->height() != height)
    throw rpc_failure{null_round, "requested epoch was a null round (" + std::to_string(number) + ")"};
  return found;
}

const account* eth_account(context& c, const arguments& p) {
  const auto at = tipset_of_block(c, p[1]);
  return state_of(c, show_key(*at)).find_account(read_eth_address(p[0]).to_filecoin());
}

bytes call_input(const json::value& call) {
  const auto& input = call.has("input") ? call["input"] : call["data"];
  return input.is_null() ? bytes{} : eth_parsed(ethereum::parse_data(input.text));
}

eth_address known_sender(context& c, const json::value& call) {
  const auto from = call.has("from") ? read_eth_address(call["from"]) : eth_address{};
  if (!from.zero())
    need_actor(c.node.state(), from.to_filecoin());
  return from;
}

[[noreturn]] void throw_reverted(const contracts::revert& reverted) {
  throw rpc_failure{execution_reverted, revert_message(reverted), ethereum::data_text(reverted.data)};
}

json::value eth_call(context& c, const arguments& p) {
  const auto at = tipset_of_block(c, p[1]);
  const auto* kept = at == c.node.head() ? &c.node.state().evm : c.node.chain().contracts_at(at->height());
  if (kept == nullptr)
    throw rpc_failure{1, "failed to load state tree: ipld: could not find the state of that tipset"};
  auto state = *kept;
  auto block = block_at(c.node.chain().params(), at->height());
  block.provider_url = c.warm_provider_url;
  const auto done =
      contracts::invoke(state, block, known_sender(c, p[0]), read_eth_address(p[0]["to"]), call_input(p[0]));
  if (done.reverted)
    throw_reverted(*done.reverted);
  return json::scalar(ethereum::data_text(done.returned));
}

json::value eth_estimate_gas(context& c, const arguments& p) {
  filecoin::message m;
  m.from = known_sender(c, p[0]).to_filecoin();
  m.to = read_eth_address(p[0]["to"]).to_filecoin();
  m.method = ethereum::invoke_contract_method;
  m.params = ethereum::invoke_params(call_input(p[0]));
  if (p[0].has("value"))
    m.value = eth_parsed(ethereum::parse_quantity(p[0]["value"].text)).amount();
  if (auto reverted = predict_revert(c.node.chain(), m))
    throw_reverted(*reverted);
  return json::scalar(hex_number(gas_limit(m)));
}

json::value eth_send_raw(context& c, const arguments& p) {
  const auto raw = eth_parsed(ethereum::parse_data(p[0].text));
  const auto sent = eth_parsed(ethereum::decode_transaction(raw));
  if (sent.body.chain_id != contracts::chain_id)
    throw rpc_failure{1, "invalid chain id: " + std::to_string(sent.body.chain_id)};
  if (auto pushed = c.node.push(eth_parsed(ethereum::message_of(sent))); !pushed)
    throw rpc_failure{1, pushed.error().message};
  return json::scalar(ethereum::data_text(ethereum::keccak_256(raw).data));
}

json::value eth_nonce(context& c, const arguments& p) {
  const auto& chain = c.node.chain();
  if (p[1].text == "pending")
    return json::scalar(ethereum::quantity_text(
        uint256::of(chain.pool().next_nonce(chain.state(), read_eth_address(p[0]).to_filecoin()))));
  const auto* found = eth_account(c, p);
  return json::scalar(ethereum::quantity_text(uint256::of(found ? found->nonce : 0)));
}

cid message_of_hash(context& c, const json::value& hash) {
  return c.node.chain().message_of_transaction(eth_parsed(ethereum::parse_quantity(hash.text)));
}

std::optional<found_message> landed_transaction(context& c, const json::value& hash) {
  auto found = c.node.chain().find(message_of_hash(c, hash));
  return found && found->at->height() <= latest_tipset(c)->height() ? found : std::nullopt;
}

std::string eth_text_of(const address& of) {
  return ethereum::data_text(eth_address::from_filecoin(of).value_or({}).data);
}

json::value eth_receipt(context& c, const arguments& p) {
  const auto found = landed_transaction(c, p[0]);
  if (!found)
    return {};
  const auto& m = found->message->message.msg;
  const auto& done = found->message->outcome;
  return json::object(
      {{"transactionHash", p[0].text},
       {"transactionIndex", hex_number(found->message - found->at->messages.data())},
       {"blockHash", block_hash_text(found->at->block_cid)},
       {"blockNumber", hex_number(found->at->height().value)},
       {"from", eth_text_of(m.from)},
       {"to", eth_text_of(m.to)},
       {"status", done.exit_code == exit_code::ok ? "0x1" : "0x0"},
       {"contractAddress", nullptr},
       {"cumulativeGasUsed", "0x0"},
       {"gasUsed", hex_number(done.gas_used)},
       {"effectiveGasPrice", hex_amount(token_amount{c.node.chain().params().base_fee} + m.gas_premium)},
       {"logsBloom", ethereum::data_text(bytes(bloom_size))},
       {"logs", json::array()},
       {"type", "0x2"}});
}

json::value eth_transaction(context& c, const arguments& p) {
  const auto found = landed_transaction(c, p[0]);
  const auto* sent = found ? &found->message->message : c.node.chain().pool().find(message_of_hash(c, p[0]));
  if (sent == nullptr)
    return {};
  const auto& m = sent->msg;
  return json::object({{"hash", p[0].text},
                       {"chainId", hex_number(contracts::chain_id)},
                       {"nonce", ethereum::quantity_text(uint256::of(m.nonce))},
                       {"blockHash", found ? json::scalar(block_hash_text(found->at->block_cid)) : json::value{}},
                       {"blockNumber", found ? json::scalar(hex_number(found->at->height().value)) : json::value{}},
                       {"from", eth_text_of(m.from)},
                       {"to", eth_text_of(m.to)},
                       {"value", hex_amount(m.value)},
                       {"input", ethereum::data_text(unwrap_evm_bytes(m.params).value_or(bytes{}))},
                       {"gas", hex_number(m.gas_limit)},
                       {"maxFeePerGas", hex_amount(m.gas_fee_cap)},
                       {"maxPriorityFeePerGas", hex_amount(m.gas_premium)},
                       {"type", "0x2"}});
}

/// The header only: the list of transactions is always empty.
json::value eth_block(context& c, const arguments& p) {
  const bool is_head = p[0].text == hex_number(c.node.head()->height().value);
  const auto at = is_head ? c.node.head() : tipset_of_block(c, p[0]);
  return json::object({{"number", hex_number(at->height().value)},
                       {"hash", block_hash_text(at->block_cid)},
                       {"parentHash", block_hash_text(at->block.parents.empty() ? cid{} : at->block.parents.front())},
                       {"timestamp", hex_number(at->block.timestamp)},
                       {"baseFeePerGas", hex_amount(token_amount{c.node.chain().params().base_fee})},
                       {"gasLimit", hex_number(block_gas_limit)},
                       {"transactions", json::array()}});
}

} // namespace

void add_eth_methods(method_table& table) {
  auto constant = [&table](const char* name, const std::string& value) {
    table[name] = {0, [value](context&, const arguments&) { return json::scalar(value); }};
  };
  constant("eth_chainId", hex_number(contracts::chain_id));
  constant("net_version", std::to_string(contracts::chain_id));
  constant("eth_maxPriorityFeePerGas", hex_number(suggested_premium));
  table["eth_gasPrice"] = {0, [](context& c, const arguments&) {
                             return json::scalar(
                                 hex_amount(token_amount{c.node.chain().params().base_fee + suggested_premium}));
                           }};
  table["eth_blockNumber"] = {
      0, [](context& c, const arguments&) { return json::scalar(hex_number(latest_tipset(c)->height().value)); }};
  table["eth_getBalance"] = {2, [](context& c, const arguments& p) {
                               const auto* found = eth_account(c, p);
                               return json::scalar(hex_amount(found ? found->balance : token_amount{}));
                             }};
  table["eth_getTransactionCount"] = {2, eth_nonce};
  table["eth_getBlockByNumber"] = {2, eth_block};
  table["eth_call"] = {2, eth_call};
  table["eth_estimateGas"] = {1, eth_estimate_gas};
  table["eth_sendRawTransaction"] = {1, eth_send_raw};
  table["eth_getTransactionReceipt"] = {1, eth_receipt};
  table["eth_getTransactionByHash"] = {1, eth_transaction};
}

} // namespace weir::devnet::rpc
