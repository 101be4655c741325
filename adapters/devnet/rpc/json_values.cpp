#include "adapters/devnet/rpc/json_values.hpp"

#include "messages/types/base64.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::devnet::rpc {

namespace {

constexpr int cbor_codec = 0x51;

/// CID of an empty list: what fields point to that the devnet has nothing for.
json::value empty_list() {
  return json::object({{"/", "bafy2bzacebc3bt6cedhoyw34drrmjvazhu4oj25er2ebk4u445pzycvq4ta4a"}});
}

template <class T>
T need(result<T> r, const char* what) {
  if (!r)
    throw rpc_failure{parse_error, std::string{what} + ": " + r.error().message};
  return *std::move(r);
}

std::string text_of(const json::value& j) {
  if (!j.is_string())
    throw rpc_failure{parse_error, "a string was expected, got " + j.dump()};
  return j.text;
}

/// Zero if the member is absent.
std::uint64_t optional_number(const json::value& j, const char* name) {
  return json::find_member(j, name) ? read_number(j[name]) : 0;
}

} // namespace

bytes read_base64(const json::value& j) {
  if (j.is_null())
    return {};
  return need(base64_decode(text_of(j)), "illegal base64 data");
}

json::value show(const cid& c) {
  return c.empty() ? json::value{} : json::object({{"/", c.text()}});
}

std::string show(const address& a) {
  return filecoin::to_text(a);
}

json::value show_key(const tipset_data& t) {
  return json::array({show(t.block_cid)});
}

json::value show_block(const tipset_data& t) {
  auto& b = t.block;
  auto parents = json::array();
  for (auto& p : b.parents)
    parents.items.push_back(show(p));
  return json::object({{"Miner", show(b.miner)},
                       {"Ticket", json::object({{"VRFProof", base64_encode(b.ticket)}})},
                       {"ElectionProof", json::object({{"WinCount", 1}, {"VRFProof", base64_encode(b.ticket)}})},
                       {"BeaconEntries", nullptr},
                       {"WinPoStProof", nullptr},
                       {"Parents", std::move(parents)},
                       {"ParentWeight", b.weight.decimal()},
                       {"Height", b.height.value},
                       {"ParentStateRoot", show(b.state_root)},
                       {"ParentMessageReceipts", show(b.receipts)},
                       {"Messages", show(b.messages)},
                       {"BLSAggregate", nullptr},
                       {"Timestamp", b.timestamp},
                       {"BlockSig", nullptr},
                       {"ForkSignaling", 0},
                       {"ParentBaseFee", "100"}});
}

json::value show(const tipset_data& t) {
  return json::object({{"Cids", show_key(t)}, {"Blocks", json::array({show_block(t)})}, {"Height", t.height().value}});
}

json::value show(const filecoin::message& m, const cid& id) {
  return json::object({{"Version", m.version},
                       {"To", show(m.to)},
                       {"From", show(m.from)},
                       {"Nonce", m.nonce},
                       {"Value", m.value.decimal()},
                       {"GasLimit", m.gas_limit},
                       {"GasFeeCap", m.gas_fee_cap.decimal()},
                       {"GasPremium", m.gas_premium.decimal()},
                       {"Method", m.method},
                       {"Params", m.params.empty() ? json::value{} : json::scalar(base64_encode(m.params))},
                       {"CID", show(id)}});
}

json::value show(const filecoin::signature& s) {
  return json::object({{"Type", static_cast<int>(s.kind)}, {"Data", base64_encode(s.data)}});
}

json::value show(const filecoin::signed_message& m) {
  return json::object({{"Message", show(m.msg, filecoin::message_cid(m.msg))},
                       {"Signature", show(m.sig)},
                       {"CID", show(filecoin::signed_message_cid(m))}});
}

json::value show(const receipt& r) {
  return json::object({{"ExitCode", r.exit_code},
                       {"Return", r.returned.empty() ? json::value{} : json::scalar(base64_encode(r.returned))},
                       {"GasUsed", r.gas_used},
                       {"EventsRoot", nullptr}});
}

json::value show(const market_deal& d) {
  auto& p = d.proposal;
  return json::object({{"Proposal", json::object({{"PieceCID", show(p.piece)},
                                                  {"PieceSize", p.padded_size},
                                                  {"VerifiedDeal", p.verified},
                                                  {"Client", show(p.client)},
                                                  {"Provider", show(p.provider)},
                                                  {"Label", p.label.is_text ? p.label.data : ""},
                                                  {"StartEpoch", p.start.value},
                                                  {"EndEpoch", p.end.value},
                                                  {"StoragePricePerEpoch", p.price_per_epoch.decimal()},
                                                  {"ProviderCollateral", p.provider_collateral.decimal()},
                                                  {"ClientCollateral", p.client_collateral.decimal()}})},
                       {"State", json::object({{"SectorNumber", d.sector},
                                               {"SectorStartEpoch", d.sector_start.value},
                                               {"LastUpdatedEpoch", d.last_updated.value},
                                               {"SlashEpoch", -1}})}});
}

json::value show(const actor_event& e, const tipset_data& at, bool reverted) {
  auto entries = json::array();
  for (auto& entry : e.entries)
    entries.items.push_back(
        json::object({{"Flags", 3}, {"Key", entry.key}, {"Codec", cbor_codec}, {"Value", base64_encode(entry.value)}}));
  return json::object({{"entries", std::move(entries)},
                       {"emitter", show(address::from_id(e.emitter))},
                       {"reverted", reverted},
                       {"height", at.height().value},
                       {"tipsetKey", show_key(at)},
                       {"msgCid", e.message.empty() ? empty_list() : show(e.message)}});
}

const std::vector<json::value>& read_array(const json::value& j) {
  if (!j.is_null() && !j.is_array())
    throw rpc_failure{parse_error, "an array was expected, got " + j.dump()};
  return j.items;
}

const std::vector<json::member>& read_object(const json::value& j) {
  if (!j.is_null() && !j.is_object())
    throw rpc_failure{parse_error, "an object was expected, got " + j.dump()};
  return j.members;
}

const json::value& member(const json::value& j, const char* name) {
  const auto* found = json::find_member(j, name);
  if (!found)
    throw rpc_failure{parse_error, std::string{"field '"} + name + "' is missing"};
  return *found;
}

cid read_cid(const json::value& j) {
  if (j.members.size() != 1)
    throw rpc_failure{parse_error, "a CID object {\"/\": …} was expected, got " + j.dump()};
  return need(cid::parse(text_of(member(j, "/"))), "invalid cid");
}

address read_address(const json::value& j) {
  return need(filecoin::parse_address(text_of(j)), "invalid address");
}

epoch read_epoch(const json::value& j) {
  auto number = json::strict_i64(j);
  if (!number)
    throw rpc_failure{parse_error, "an epoch was expected, got " + j.dump()};
  return epoch{*number};
}

std::uint64_t read_number(const json::value& j) {
  auto number = json::strict_u64(j);
  if (!number)
    throw rpc_failure{parse_error, "a number was expected, got " + j.dump()};
  return *number;
}

token_amount read_amount(const json::value& j) {
  return need(token_amount::parse(text_of(j)), "failed to parse bigint string");
}

filecoin::message read_message(const json::value& j) {
  if (!j.is_object())
    throw rpc_failure{parse_error, "a message was expected"};
  filecoin::message m;
  m.version = optional_number(j, "Version");
  m.to = read_address(member(j, "To"));
  m.from = read_address(member(j, "From"));
  m.nonce = optional_number(j, "Nonce");
  m.value = read_amount(member(j, "Value"));
  auto gas_limit = json::find_member(j, "GasLimit") ? json::strict_i64(j["GasLimit"]) : 0;
  if (!gas_limit)
    throw rpc_failure{parse_error, "a gas limit was expected, got " + j["GasLimit"].dump()};
  m.gas_limit = *gas_limit;
  m.gas_fee_cap = read_amount(member(j, "GasFeeCap"));
  m.gas_premium = read_amount(member(j, "GasPremium"));
  m.method = optional_number(j, "Method");
  m.params = read_base64(j["Params"]);
  return m;
}

filecoin::signature read_signature(const json::value& j) {
  auto kind = read_number(member(j, "Type"));
  if (kind < 1 || kind > 3)
    throw rpc_failure{parse_error, "unknown signature type " + std::to_string(kind)};
  return {static_cast<filecoin::signature::type>(kind), read_base64(member(j, "Data"))};
}

filecoin::signed_message read_signed_message(const json::value& j) {
  return {read_message(member(j, "Message")), read_signature(member(j, "Signature"))};
}

} // namespace weir::devnet::rpc
