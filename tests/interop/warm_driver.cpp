// warm_driver CHAIN_URL: the Warm Storage client and its formats for ethereum_test.py. Each line of the input is a JSON
// object with `op` and its arguments. Each line of the output is the result, or {"error": …}.
#include "adapters/chain/lotus_chain.hpp"
#include "adapters/json/writer.hpp"
#include "adapters/warm/warm_client.hpp"
#include "node/runtime/startup/ask.hpp"
#include "storage/ethereum/keccak.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/ethereum/transaction.hpp"
#include "storage/ethereum/warm_calls.hpp"
#include "storage/ethereum/warm_permissions.hpp"

#include <caf/actor_system_config.hpp>

#include <iostream>

using namespace weir;
namespace eth = weir::ethereum;

namespace {

template <class T>
T valid(result<T> outcome) {
  if (!outcome)
    throw std::runtime_error{to_string(outcome.error())};
  return *std::move(outcome);
}

// --- Output. A struct is an array of its members, in their order.

std::string show(const std::string& text) {
  return json::quoted(text);
}
std::string show(bool flag) {
  return flag ? "true" : "false";
}
std::string show(std::uint64_t number) {
  return std::to_string(number);
}
std::string show(std::int64_t number) {
  return std::to_string(number);
}
std::string show(epoch at) {
  return show(at.value);
}
std::string show(const token_amount& amount) {
  return amount.decimal();
}
std::string show(const uint256& word) {
  return show(word.amount());
}
std::string show(const eth_address& of) {
  return show(eth::address_text(of));
}
std::string show(const bytes& data) {
  return show(eth::data_text(data));
}
std::string show(const cid& id) {
  return show(id.empty() ? std::string{} : id.text());
}
std::string show(nothing) {
  return "null";
}
template <class T>
std::string show(const std::vector<T>& items);
template <class... Ts>
std::string row(const Ts&... members);

std::string show(const warm::metadata_entry& x) {
  return row(x.key, x.value);
}
std::string show(const warm::contracts& x) {
  return row(x.chain_id, x.service, x.view, x.verifier, x.payments, x.registry, x.token, x.version, x.is_known_version,
             x.proving_period, x.challenge_window);
}
std::string show(const warm::price_list& x) {
  return row(x.per_tib_month, x.per_set_month, x.create_fee, x.add_fee, x.add_fee_per_piece, x.removal_fee,
             x.termination_fee, x.reserve, x.reserve_threshold, x.lockup_epochs);
}
std::string show(const warm::provider_info& x) {
  return row(x.id, x.account, x.payee, x.name, x.location, x.url, x.active, x.approved, x.endorsed, x.indexes_ipfs,
             x.min_piece_size, x.max_piece_size);
}
std::string show(const warm::account& x) {
  return row(x.fil, x.tokens, x.funds, x.available, x.rent_per_epoch, x.funded_until, x.allowed.approved,
             x.allowed.rate, x.allowed.lockup, x.allowed.rate_used, x.allowed.lockup_used, x.allowed.max_lockup_epochs);
}
std::string show(const warm::data_set& x) {
  return row(x.id, x.client_id, x.rail, x.provider_id, x.payer, x.payee, x.provider_account, x.end);
}
std::string show(const warm::data_set_state& x) {
  return row(x.set, x.live, x.activation);
}
std::string show(const warm::nonce_use& x) {
  return row(x.set, x.next_piece_id);
}
std::string show(const warm::piece_state& x) {
  return row(x.live, x.challenged, x.removal_scheduled, x.piece);
}
std::string show(const warm::stored_piece& x) {
  return row(x.id, x.piece);
}
std::string show(const warm::stored_set& x) {
  return row(x.set, x.metadata, x.provider.url, x.pieces);
}
std::string show(const warm::rail_state& x) {
  return row(x.open, x.settled_until, x.end);
}
std::string show(const eth::contract_call& x) {
  return row(x.to, x.data);
}

template <class T>
std::string show(const std::vector<T>& items) {
  json::writer out;
  out.begin_array();
  for (const auto& item : items)
    out.raw(show(item));
  return out.end_array().take();
}
template <class... Ts>
std::string row(const Ts&... members) {
  json::writer out;
  out.begin_array();
  (out.raw(show(members)), ...);
  return out.end_array().take();
}

// --- Input. Numbers of more than 64 bits are decimal strings.

struct command {
  std::string text(std::string_view name) const { return given[name].string(); }
  std::uint64_t number(std::string_view name) const { return given[name].u64().value_or(0); }
  token_amount amount(std::string_view name) const { return valid(token_amount::parse(text(name))); }
  uint256 word(std::string_view name) const { return valid(uint256::from_amount(amount(name))); }
  eth_address account(std::string_view name) const { return valid(eth::parse_address(text(name))); }
  bytes data(std::string_view name) const { return valid(eth::parse_data(text(name))); }
  epoch at() const { return epoch{given["at"].i64().value_or(-1)}; }
  cid piece() const { return valid(cid::parse(text("piece"))); }
  filecoin::secret_key key() const { return valid(eth::account_key(text("words"))); }

  std::vector<cid> pieces() const {
    std::vector<cid> out;
    for (const auto& item : given["pieces"].items)
      out.push_back(valid(cid::parse(item.text)));
    return out;
  }
  std::vector<std::uint64_t> ids() const {
    std::vector<std::uint64_t> out;
    for (const auto& item : given["ids"].items)
      out.push_back(item.u64().value_or(0));
    return out;
  }
  warm::metadata metadata() const {
    warm::metadata out;
    for (const auto& item : given["metadata"].items)
      out.push_back({item.items.at(0).text, item.items.at(1).text});
    return out;
  }
  warm::allowance allowance() const {
    return {!given["revoke"].boolean(), amount("rate"), amount("lockup"), {}, {}, given["period"].i64().value_or(0)};
  }

  json::value given;
};

/// Takes the way of a node's own transactions: it signs a Filecoin message, and returns what Lotus makes of that.
bytes raw_transaction(const command& c) {
  const auto key = c.key();
  const filecoin::message message{.to = c.account("to").to_filecoin(),
                                  .from = eth::address_of(key).to_filecoin(),
                                  .nonce = c.number("nonce"),
                                  .value = c.amount("value"),
                                  .gas_limit = static_cast<std::int64_t>(c.number("gas")),
                                  .gas_fee_cap = c.amount("feeCap"),
                                  .gas_premium = c.amount("premium"),
                                  .method = eth::invoke_contract_method,
                                  .params = eth::invoke_params(c.data("data"))};
  const auto chain_id = c.number("chainId");
  return eth::encode_transaction(
      valid(eth::verify_message(valid(eth::sign_message(key, message, chain_id)), chain_id)));
}

std::string decoded_transaction(const command& c) {
  const auto sent = valid(eth::decode_transaction(c.data("raw")));
  const auto& x = sent.body;
  return row(valid(eth::sender_of(sent)), x.chain_id, x.nonce, x.gas_premium, x.gas_fee_cap, x.gas_limit, x.to, x.value,
             x.data);
}

class driver {
public:
  driver(caf::actor_system& system, warm_actor client) : system_{system}, client_{std::move(client)} {}

  std::string run(const command& c) {
    const auto op = c.text("op");
    for (const auto group : {&driver::sign, &driver::read, &driver::send})
      if (auto out = (this->*group)(op, c); !out.empty())
        return out;
    throw std::runtime_error{"Unknown op."};
  }

private:
  template <class Request>
  typename Request::response ask(Request request) {
    return warm::unpack<Request>(valid(ask_and_wait<warm::response_message>(
        system_, std::chrono::minutes{5}, client_, warm::request_message{std::move(request)})));
  }
  warm::contracts at() { return ask(warm::get_contracts{}); }

  std::string sign(const std::string& op, const command& c) {
    if (op == "address")
      return show(eth::address_of(c.key()));
    if (op == "keccak")
      return show(to_bytes(eth::keccak_256(c.data("data")).data));
    if (op == "transaction")
      return show(raw_transaction(c));
    if (op == "decode")
      return decoded_transaction(c);
    if (op == "permitCreation")
      return show(eth::permit_creation_and_addition(c.key(), at(), c.word("client"), c.account("payee"), c.metadata(),
                                                    c.word("nonce"), c.pieces()));
    if (op == "permitAddition")
      return show(eth::permit_addition(c.key(), at(), c.word("client"), c.word("nonce"), c.pieces()));
    if (op == "permitRemoval")
      return show(eth::permit_removal(c.key(), at(), c.word("client"), c.ids()));
    if (op == "permitTermination")
      return show(eth::permit_termination(c.key(), at(), c.number("set")));
    if (op == "deposit")
      return show(valid(eth::deposit_call(c.key(), at(), ask(warm::get_permit_terms{eth::address_of(c.key())}),
                                          c.amount("amount"), c.number("deadline"),
                                          c.given.has("rate") ? std::optional{c.allowance()} : std::nullopt)));
    if (op == "approve")
      return show(valid(eth::approval_call(at(), c.allowance())));
    if (op == "withdraw")
      return show(valid(eth::withdrawal_call(at(), c.amount("amount"))));
    if (op == "giveNotice")
      return show(eth::termination_call(at(), c.number("set")));
    if (op == "settle")
      return show(eth::settlement_call(at(), c.word("rail"), c.at()));
    return {};
  }

  std::string read(const std::string& op, const command& c) {
    const auto set = c.number("set");
    if (op == "contracts")
      return show(ask(warm::get_contracts{true}));
    if (op == "prices")
      return show(ask(warm::get_prices{}));
    if (op == "rent")
      return show(warm::set_rent_per_epoch(ask(warm::get_prices{}), c.number("size")));
    if (op == "providers")
      return show(ask(warm::list_providers{}));
    if (op == "provider")
      return show(ask(warm::get_provider{c.number("id")}));
    if (op == "account")
      return show(ask(warm::get_account{c.account("payer")}));
    if (op == "sets")
      return show(ask(warm::list_data_sets{c.account("payer")}));
    if (op == "set")
      return show(ask(warm::get_data_set{set, c.at()}));
    if (op == "nonce")
      return show(ask(warm::get_nonce_use{c.account("payer"), c.word("nonce"), c.at()}));
    if (op == "proven") {
      const auto closed = warm::closed_periods(ask(warm::get_data_set{set}).activation, at().proving_period, c.at());
      return show(ask(warm::get_proven_periods{set, 0, closed}));
    }
    if (op == "piece")
      return show(ask(warm::get_piece{set, c.number("id"), c.at()}));
    if (op == "pieces")
      return show(ask(warm::list_pieces{set, c.number("id")}).pieces);
    if (op == "removals")
      return show(ask(warm::get_scheduled_removals{set}));
    if (op == "rail")
      return show(ask(warm::get_rail{c.word("rail")}));
    if (op == "stored")
      return show(ask(warm::list_stored_sets{c.account("payer")}));
    return {};
  }

  std::string send(const std::string& op, const command& c) {
    const auto url = c.text("url");
    const auto set = c.number("set");
    if (op == "ping")
      return show(ask(warm::ping{url}));
    if (op == "upload")
      return show(ask(warm::upload_piece{url, c.piece(), c.text("path")}));
    if (op == "find")
      return show(ask(warm::find_piece{url, c.piece()}));
    if (op == "add")
      return show(ask(warm::add_pieces{url, set, c.pieces(), c.data("permission")}));
    if (op == "remove")
      return show(ask(warm::remove_pieces{url, set, c.ids(), c.data("permission")}));
    if (op == "terminate")
      return show(ask(warm::terminate_set{url, set, c.data("permission")}));
    return {};
  }

  caf::actor_system& system_;
  warm_actor client_;
};

void serve_commands(const char* chain_url) {
  caf::actor_system_config config;
  caf::actor_system system{config};
  loop::uv_loop net{"net"};
  net.start();
  http::client transport{net};
  loop::host host{system, net};
  lotus::chain_options options;
  options.url = chain_url;
  options.start_warm = warm::client_starter(net, {});
  driver commands{system, valid(lotus::spawn_lotus_chain(host, net, transport, options))};
  for (std::string line; std::getline(std::cin, line); std::cout.flush()) {
    try {
      std::cout << commands.run({valid(json::parse(line))}) << '\n';
    } catch (const std::runtime_error& e) {
      std::cout << R"({"error":)" << json::quoted(e.what()) << "}\n";
    }
  }
}

} // namespace

int main(int argc, char** argv) {
  try {
    serve_commands(argc > 1 ? argv[1] : "");
    return 0;
  } catch (const std::exception& e) {
    std::cerr << e.what() << '\n';
    return 1;
  }
}
