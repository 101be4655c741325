#include "adapters/chain/lotus_calls.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/base64.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"
#include "storage/filecoin/message.hpp"

namespace weir::lotus {

namespace {

using filecoin::to_text;

const json::value at_head = json::array(); ///< the tipset key of "now"
constexpr int cbor_codec = 0x51;

struct event_name {
  const char* name;
  market_event::kind what;
};
constexpr event_name event_names[] = {{"deal-published", market_event::kind::published},
                                      {"deal-activated", market_event::kind::activated},
                                      {"deal-terminated", market_event::kind::terminated},
                                      {"deal-completed", market_event::kind::completed}};

rpc_call made(const char* method, const json::value& params, call_kind kind = call_kind::read) {
  return {method, params.dump(), kind};
}

json::value link(const cid& c) {
  return json::object({{"/", c.text()}});
}

json::value message_json(const filecoin::message& m) {
  return json::object({{"Version", m.version},
                       {"To", to_text(m.to)},
                       {"From", to_text(m.from)},
                       {"Nonce", m.nonce},
                       {"Value", m.value.decimal()},
                       {"GasLimit", m.gas_limit},
                       {"GasFeeCap", m.gas_fee_cap.decimal()},
                       {"GasPremium", m.gas_premium.decimal()},
                       {"Method", m.method},
                       {"Params", m.params.empty() ? json::value{} : json::scalar(base64_encode(m.params))}});
}

json::value market_event_filter(const chain::get_market_events& r) {
  auto types = json::array();
  for (auto& e : event_names)
    types.items.push_back(json::object({{"codec", cbor_codec}, {"value", base64_encode(filecoin::cbor_text(e.name))}}));
  auto clients = json::array();
  for (auto client : r.clients)
    clients.items.push_back(
        json::object({{"codec", cbor_codec}, {"value", base64_encode(filecoin::cbor_uint(client))}}));
  auto fields = json::object({{"$type", std::move(types)}});
  if (!r.clients.empty())
    fields.members.emplace_back("client", std::move(clients));
  return json::object({{"addresses", json::array({to_text(address::from_id(filecoin::market::actor_id))})},
                       {"fields", std::move(fields)},
                       {"fromHeight", r.from.value},
                       {"toHeight", r.to.value}});
}

} // namespace

rpc_call network_name_call() {
  return made("StateNetworkName", json::array());
}

rpc_call network_version_call() {
  return made("StateNetworkVersion", json::array({at_head}));
}

rpc_call version_call() {
  return made("Version", json::array());
}

rpc_call genesis_call() {
  return made("ChainGetGenesis", json::array());
}

rpc_call tipset_call(epoch height) {
  return made("ChainGetTipSetByHeight", json::array({height.value, json::array()}));
}

rpc_call actor_call(const address& of, const tipset& at) {
  auto key = json::array();
  for (const auto& block : at.cids)
    key.items.push_back(link(block));
  return made("StateGetActor", json::array({to_text(of), std::move(key)}));
}

rpc_call call_of(const chain::get_head&) {
  return made("ChainHead", json::array());
}

rpc_call call_of(const chain::get_finalized&) {
  return made("ChainGetFinalizedTipSet", json::array());
}

rpc_call call_of(const chain::list_miners&) {
  return made("StateListMiners", json::array({at_head}), call_kind::slow_read);
}

rpc_call call_of(const chain::get_miner& r) {
  return made("StateMinerInfo", json::array({to_text(r.miner), at_head}));
}

rpc_call call_of(const chain::get_power& r) {
  return made("StateMinerPower", json::array({to_text(r.miner), at_head}));
}

rpc_call call_of(const chain::get_sectors& r) {
  return made("StateMinerSectorCount", json::array({to_text(r.miner), at_head}));
}

rpc_call call_of(const chain::get_balance& r) {
  return made("WalletBalance", json::array({to_text(r.of)}));
}

rpc_call call_of(const chain::get_market_balance& r) {
  return made("StateMarketBalance", json::array({to_text(r.of), at_head}));
}

rpc_call call_of(const chain::lookup_id& r) {
  return made("StateLookupID", json::array({to_text(r.of), at_head}));
}

rpc_call call_of(const chain::get_deal& r) {
  return made("StateMarketStorageDeal", json::array({r.id.value, at_head}));
}

rpc_call call_of(const chain::get_collateral& r) {
  return made("StateDealProviderCollateralBounds", json::array({r.padded_size, r.verified, at_head}));
}

rpc_call call_of(const chain::get_datacap& r) {
  return made("StateVerifiedClientStatus", json::array({to_text(r.of), at_head}));
}

rpc_call call_of(const chain::get_nonce& r) {
  return made("MpoolGetNonce", json::array({to_text(r.of)}));
}

rpc_call call_of(const chain::get_account_key& r) {
  return made("StateAccountKey", json::array({to_text(r.of), at_head}));
}

rpc_call call_of(const chain::verify& r) {
  auto signature =
      json::object({{"Type", int{r.signature.front()}}, {"Data", base64_encode(bytes_view{r.signature}.subspan(1))}});
  return made("WalletVerify", json::array({to_text(r.by), base64_encode(r.data), signature}));
}

rpc_call call_of(const chain::sign& r) {
  return made("WalletSign", json::array({to_text(r.by), base64_encode(r.data)}));
}

rpc_call call_of(const chain::estimate_gas& r) {
  auto& c = r.call;
  filecoin::message m{0, c.to, c.from, c.nonce, c.value, c.gas_limit, c.gas_fee_cap, c.gas_premium, c.method, c.params};
  json::value defaults; // Forest takes a whole specification or none
  return made("GasEstimateMessageGas", json::array({message_json(m), defaults, at_head}));
}

rpc_call call_of(const chain::search_message& r) {
  constexpr int no_limit = -1;
  return made("StateSearchMsg", json::array({at_head, link(r.message), no_limit, true}), call_kind::slow_read);
}

rpc_call call_of(const chain::get_market_events& r) {
  return made("GetActorEventsRaw", json::array({market_event_filter(r)}), call_kind::slow_read);
}

result<rpc_call> call_of(const chain::push_message& r) {
  WEIR_TRY(auto m, filecoin::decode_signed_message(r.signed_message));
  auto signature = json::object({{"Type", static_cast<int>(m.sig.kind)}, {"Data", base64_encode(m.sig.data)}});
  return made("MpoolPush", json::array({json::object({{"Message", message_json(m.msg)}, {"Signature", signature}})}),
              call_kind::push);
}

std::string read_network_name(const json::value& j) {
  auto name = read_text(j);
  if (name.empty() || printable(name, 64) != name)
    throw bad_json{"the network name must be 1 to 64 printable characters"};
  return name;
}

std::uint32_t read_network_version(const json::value& j) {
  return static_cast<std::uint32_t>(read_uint(j));
}

std::int64_t read_block_delay(const json::value& j) {
  auto delay = read_int(member(j, "BlockDelay"));
  if (delay < 1 || delay > 3600)
    throw bad_json{"the block delay must be 1 to 3600 seconds, got " + std::to_string(delay)};
  return delay;
}

tipset read_tipset(const json::value& j) {
  tipset out;
  out.height = read_epoch(member(j, "Height"));
  for_each(member(j, "Cids"), [&](const json::value& c) { out.cids.push_back(read_cid(c)); });
  auto& blocks = member(j, "Blocks");
  if (out.cids.empty() || out.height.value < 0 || blocks.items.empty())
    throw bad_json{"a tipset has no blocks or a negative height"};
  out.timestamp = read_int(member(blocks.items[0], "Timestamp"));
  return out;
}

std::vector<head_change> read_head_changes(const json::value& j) {
  std::vector<head_change> out;
  for_each(j, [&](const json::value& change) {
    auto type = read_text(member(change, "Type"));
    auto at = read_tipset(member(change, "Val"));
    using kind = head_change::kind;
    if (type != "current" && type != "apply" && type != "revert")
      throw bad_json{"unknown head change type " + printable(type, 20)};
    out.push_back({type == "current" ? kind::current : type == "apply" ? kind::apply : kind::revert, std::move(at)});
  });
  return out;
}

token_amount read_datacap(const json::value& j) {
  return j.is_null() ? token_amount{} : read_amount(j);
}

bytes read_signature(const json::value& j) {
  auto type = read_uint(member(j, "Type"));
  auto made = read_base64(member(j, "Data"));
  made.insert(made.begin(), static_cast<std::uint8_t>(type));
  if (type > 0xff || !filecoin::signature_from_bytes(made))
    throw bad_json{"the signature is malformed"};
  return made;
}

std::vector<address> read_addresses(const json::value& j) {
  std::vector<address> out;
  for_each(j, [&](const json::value& a) { out.push_back(read_address(a)); });
  return out;
}

miner_info read_miner_info(const json::value& j, const address& miner) {
  miner_info out;
  out.miner = miner;
  out.worker = read_address(member(j, "Worker"));
  out.owner = read_address(member(j, "Owner"));
  if (auto peer = optional_member(j, "PeerId"))
    out.peer_id = read_text(*peer);
  if (auto list = optional_member(j, "Multiaddrs"))
    for_each(*list, [&](const json::value& a) { out.multiaddrs.push_back(read_base64(a)); });
  out.sector_size = read_uint(member(j, "SectorSize"));
  return out;
}

miner_power read_miner_power(const json::value& j) {
  auto of = [&](const char* whose) { return read_amount(member(member(j, whose), "QualityAdjPower")); };
  return {of("MinerPower"), of("TotalPower")};
}

sector_counts read_sector_counts(const json::value& j) {
  return {read_uint(member(j, "Live")), read_uint(member(j, "Active")), read_uint(member(j, "Faulty"))};
}

market_balance read_market_balance(const json::value& j) {
  return {read_amount(member(j, "Escrow")), read_amount(member(j, "Locked"))};
}

chain_deal read_deal(const json::value& j, deal_id id) {
  auto& p = member(j, "Proposal");
  auto& s = member(j, "State");
  chain_deal out;
  out.id = id;
  out.piece = read_cid(member(p, "PieceCID"));
  out.padded_size = read_uint(member(p, "PieceSize"));
  out.verified = read_bool(member(p, "VerifiedDeal"));
  out.client = read_address(member(p, "Client"));
  out.provider = read_address(member(p, "Provider"));
  if (auto label = optional_member(p, "Label"); label && label->is_string())
    out.label = read_text(*label);
  out.start = read_epoch(member(p, "StartEpoch"));
  out.end = read_epoch(member(p, "EndEpoch"));
  out.price_per_epoch = read_amount(member(p, "StoragePricePerEpoch"));
  out.provider_collateral = read_amount(member(p, "ProviderCollateral"));
  out.client_collateral = read_amount(member(p, "ClientCollateral"));
  if (auto sector = optional_member(s, "SectorNumber"))
    out.sector = read_uint(*sector);
  out.sector_start = read_epoch(member(s, "SectorStartEpoch"));
  out.last_updated = read_epoch(member(s, "LastUpdatedEpoch"));
  out.slashed = read_epoch(member(s, "SlashEpoch"));
  return out;
}

collateral_bounds read_collateral(const json::value& j) {
  return {read_amount(member(j, "Min")), read_amount(member(j, "Max"))};
}

chain_call read_estimate(const json::value& j, chain_call asked) {
  asked.gas_limit = read_int(member(j, "GasLimit"));
  asked.gas_fee_cap = read_amount(member(j, "GasFeeCap"));
  asked.gas_premium = read_amount(member(j, "GasPremium"));
  if (asked.gas_limit <= 0 || asked.gas_fee_cap.negative() || asked.gas_premium.negative())
    throw bad_json{"the gas limit must be positive and the fees must not be negative"};
  return asked;
}

std::optional<message_receipt> read_receipt(const json::value& j) {
  if (j.is_null())
    return std::nullopt;
  auto& receipt = member(j, "Receipt");
  message_receipt out;
  out.message = read_cid(member(j, "Message"));
  out.exit_code = read_int(member(receipt, "ExitCode"));
  if (auto returned = optional_member(receipt, "Return"))
    out.returned = read_base64(*returned);
  out.height = read_epoch(member(j, "Height"));
  return out;
}

namespace {

/// Entries of an event have CBOR values.
struct event_entries {
  std::string type;
  std::optional<std::uint64_t> id, client, provider;
};

event_entries read_entries(const json::value& list) {
  event_entries out;
  for_each(list, [&](const json::value& entry) {
    auto key = read_text(member(entry, "Key"));
    auto data = read_base64(member(entry, "Value"));
    filecoin::cbor_reader in{data};
    if (key == "$type")
      out.type = in.text();
    else if (key == "id" || key == "client" || key == "provider")
      (key == "id" ? out.id : key == "client" ? out.client : out.provider) = in.uint();
    else
      return;
    if (!in.finish())
      throw bad_json{"an event entry is not valid CBOR"};
  });
  return out;
}

} // namespace

std::vector<market_event> read_market_events(const json::value& j) {
  std::vector<market_event> out;
  for_each(j, [&](const json::value& e) {
    auto entries = read_entries(member(e, "entries"));
    auto reverted = optional_member(e, "reverted");
    if ((reverted && read_bool(*reverted)) || !entries.id)
      return;
    for (auto& known : event_names)
      if (entries.type == known.name)
        out.push_back({known.what, deal_id{*entries.id}, entries.client.value_or(0), entries.provider.value_or(0),
                       read_epoch(member(e, "height")), read_cid(member(e, "msgCid"))});
  });
  return out;
}

} // namespace weir::lotus
