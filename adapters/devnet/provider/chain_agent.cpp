#include "adapters/devnet/provider/chain_agent.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/base64.hpp"
#include "storage/filecoin/address_text.hpp"

#include <future>

namespace weir::devnet {

namespace {

const json::value head_key = json::array();

json::value show(const filecoin::message& m) {
  return json::object({{"Version", m.version},
                       {"To", filecoin::to_text(m.to)},
                       {"From", filecoin::to_text(m.from)},
                       {"Nonce", m.nonce},
                       {"Value", m.value.decimal()},
                       {"GasLimit", m.gas_limit},
                       {"GasFeeCap", m.gas_fee_cap.decimal()},
                       {"GasPremium", m.gas_premium.decimal()},
                       {"Method", m.method},
                       {"Params", m.params.empty() ? json::value{} : json::scalar(base64_encode(m.params))}});
}

error garbage(const std::string& method) {
  return fail(errc::protocol, "The chain node's response is invalid.", method);
}

result<token_amount> amount_in(const json::value& object, const char* name) {
  return token_amount::parse(object[name].is_string() ? object[name].text : "");
}

result<json::value> parse_reply(const std::string& method, const std::string& text) {
  auto reply = json::parse_external(text);
  if (!reply || !reply->is_object())
    return garbage(method);
  if (const auto& e = (*reply)["error"]; e.is_object())
    return fail(errc::chain_error, e["message"].text, method);
  return (*reply)["result"];
}

} // namespace

chain_agent::chain_agent(loop::uv_loop& loop, http::client& client, std::string url, std::string token)
    : loop_{loop}, client_{client}, url_{std::move(url)}, token_{std::move(token)} {}

result<json::value> chain_agent::call(const std::string& method, json::value params) {
  http::client_request r;
  r.verb = "POST";
  r.url = url_;
  r.fields.add("Content-Type", "application/json");
  if (!token_.empty())
    r.fields.add("Authorization", "Bearer " + token_);
  auto body =
      json::object({{"jsonrpc", "2.0"}, {"method", "Filecoin." + method}, {"params", std::move(params)}, {"id", 1}});
  r.body = body.dump();
  r.timeout = loop::milliseconds{10'000};
  using answer = result<http::client_response>;
  auto promise = std::make_shared<std::promise<answer>>();
  auto future = promise->get_future();
  bool posted = loop_.post([this, r = std::move(r), promise]() mutable {
    client_.fetch(std::move(r), [promise](answer a) { promise->set_value(std::move(a)); });
  });
  promise.reset(); // a loop that stops before the call breaks it
  if (!posted)
    return fail(errc::shutting_down);
  try {
    WEIR_TRY(auto response, future.get());
    return parse_reply(method, response.body);
  } catch (const std::exception&) { // broken promise
    return garbage(method);
  }
}

result<epoch> chain_agent::head() {
  WEIR_TRY(auto r, call("ChainHead", json::array()));
  auto height = json::strict_i64(r["Height"]);
  if (!height)
    return garbage("ChainHead");
  return epoch{*height};
}

result<address> chain_agent::account_key(const address& of) {
  WEIR_TRY(auto r, call("StateAccountKey", json::array({filecoin::to_text(of), head_key})));
  return r.is_string() ? filecoin::parse_address(r.text) : garbage("StateAccountKey");
}

result<escrow_entry> chain_agent::market_balance(const address& of) {
  auto r = call("StateMarketBalance", json::array({filecoin::to_text(of), head_key}));
  if (!r)
    return r.error();
  if (!r->is_object())
    return garbage("StateMarketBalance");
  WEIR_TRY(auto escrow, amount_in(*r, "Escrow"));
  WEIR_TRY(auto locked, amount_in(*r, "Locked"));
  return escrow_entry{escrow, locked};
}

result<token_amount> chain_agent::datacap(const address& of) {
  WEIR_TRY(auto r, call("StateVerifiedClientStatus", json::array({filecoin::to_text(of), head_key})));
  if (r.is_null())
    return token_amount{};
  return r.is_string() ? token_amount::parse(r.text) : garbage("StateVerifiedClientStatus");
}

result<token_amount> chain_agent::least_collateral(std::uint64_t padded_size, bool verified) {
  WEIR_TRY(auto r, call("StateDealProviderCollateralBounds", json::array({padded_size, verified, head_key})));
  return r.is_object() ? amount_in(r, "Min") : garbage("StateDealProviderCollateralBounds");
}

result<chain_agent::miner_view> chain_agent::miner(const address& id) {
  WEIR_TRY(auto r, call("StateMinerInfo", json::array({filecoin::to_text(id), head_key})));
  miner_view view;
  if (!r.is_object())
    return garbage("StateMinerInfo");
  for (auto& a : r["Multiaddrs"].items) {
    if (!a.is_string())
      return garbage("StateMinerInfo");
    WEIR_TRY(auto data, base64_decode(a.text));
    view.multiaddrs.push_back(std::move(data));
  }
  WEIR_TRY(view.owner, filecoin::parse_address(r["Owner"].text));
  WEIR_TRY(view.worker, filecoin::parse_address(r["Worker"].text));
  if (const auto& peer = r["PeerId"]; peer.is_string())
    view.peer_id = peer.text;
  return view;
}

result<std::optional<landed_message>> chain_agent::search(const cid& message) {
  WEIR_TRY(auto r, call("StateSearchMsg", json::array({head_key, json::object({{"/", message.text()}}), -1, true})));
  if (r.is_null())
    return std::optional<landed_message>{};
  if (!r["Receipt"].is_object())
    return garbage("StateSearchMsg");
  landed_message m;
  m.height = epoch{json::strict_i64(r["Height"]).value_or(-1)};
  m.exit_code = json::strict_i64(r["Receipt"]["ExitCode"]).value_or(-1);
  if (auto& returned = r["Receipt"]["Return"]; returned.is_string()) {
    WEIR_TRY(m.returned, base64_decode(returned.text));
  }
  return std::optional{std::move(m)};
}

result<chain_agent::deal_view> chain_agent::deal(std::uint64_t id) {
  auto r = call("StateMarketStorageDeal", json::array({id, head_key}));
  // wording of Lotus
  if (!r && r.error().code == errc::chain_error && r.error().message.find("not found") != std::string::npos)
    return deal_view{};
  if (!r)
    return r.error();
  if (!(*r)["State"].is_object())
    return garbage("StateMarketStorageDeal");
  return deal_view{true, json::strict_i64((*r)["State"]["SectorStartEpoch"]).value_or(-1) >= 0};
}

result<filecoin::signed_message> chain_agent::prepare(const filecoin::secret_key& from, filecoin::message m) {
  m.from = from.address();
  WEIR_TRY(auto nonce, call("MpoolGetNonce", json::array({filecoin::to_text(m.from)})));
  WEIR_TRY(auto gas, call("GasEstimateMessageGas", json::array({show(m), json::object({{"MaxFee", "0"}}), head_key})));
  if (!json::strict_u64(nonce) || !gas.is_object())
    return garbage("GasEstimateMessageGas");
  m.nonce = *json::strict_u64(nonce);
  m.gas_limit = json::strict_i64(gas["GasLimit"]).value_or(0);
  WEIR_TRY(m.gas_fee_cap, amount_in(gas, "GasFeeCap"));
  WEIR_TRY(m.gas_premium, amount_in(gas, "GasPremium"));
  return filecoin::sign(from, std::move(m));
}

status chain_agent::push(const filecoin::signed_message& m) {
  auto signature = json::object({{"Type", static_cast<int>(m.sig.kind)}, {"Data", base64_encode(m.sig.data)}});
  auto r =
      call("MpoolPush", json::array({json::object({{"Message", show(m.msg)}, {"Signature", std::move(signature)}})}));
  // wording of Lotus
  if (r || r.error().message.find("already in mpool") != std::string::npos)
    return {};
  return r.error();
}

} // namespace weir::devnet
