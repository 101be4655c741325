#include "actors/filecoin/wallet/outbox.hpp"

#include "actors/store/holdings/quota.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"
#include "storage/filecoin/rle_plus.hpp"
#include "storage/records/groups/belongings.hpp"

#include <set>

namespace weir {

using records::fact;

namespace {

/// Whoever gets first funds hears of them, but not of what else the node sends.
result<owner_id> owner_of(const records::reader& state, const chain_message& m) {
  return records::owner_of(state, m.purpose == first_funds ? m.to : m.from);
}

records::facts facts_of_message(const chain_message& m) {
  records::facts all{fact("purpose", m.purpose), fact("from", filecoin::to_text(m.from)), fact("value", m.value),
                     fact("cid", m.cid)};
  if (auto out = withdrawn_by(m); !out.zero())
    all.push_back(fact("withdrawn", out));
  return all;
}

template <class Change>
result<transaction_builder> change_open(const records::reader& state, const std::string& id, event_kind kind,
                                        Change change) {
  transaction_builder made;
  WEIR_TRY(auto found, state.get<chain_message>(id));
  auto after = found.value;
  if (after.state == message_state::failed || waits_for_signature(after) || !change(after))
    return made;
  bool again = after.state == message_state::failed && after.purpose == first_funds;
  made.update(found, again ? order_first_funds(instance_id{id}, after.to, after.value, after.created_at) : after);
  WEIR_TRY(auto owner, owner_of(state, after));
  auto told = facts_of_message(after);
  told.push_back(fact("exitCode", after.exit_code));
  told.push_back(fact("message", after.problem.message));
  made.say(kind, id, std::move(owner), std::move(told));
  return made;
}

} // namespace

chain_message order_first_funds(const instance_id& of, const address& to, const token_amount& sum, epoch now) {
  chain_message order;
  order.id = of.value;
  order.purpose = first_funds;
  order.to = to;
  order.value = sum;
  order.created_at = now;
  return order;
}

filecoin::message message_of(const chain_call& call) {
  return {0,           call.to,        call.from,        call.nonce,
          call.value,  call.gas_limit, call.gas_fee_cap, call.gas_premium,
          call.method, call.params};
}

chain_message record_order(const message_order& order, const filecoin::signed_message& m, std::string id, epoch now) {
  chain_message record;
  record.id = std::move(id);
  record.purpose = order.purpose;
  record.from = order.from;
  record.to = order.to;
  record.value = order.value;
  record.method = order.method;
  record.params = order.params;
  record.nonce = m.msg.nonce;
  record.signed_message = filecoin::encode(m);
  record.cid = filecoin::signed_message_cid(m);
  record.created_at = now;
  return record;
}

result<transaction_builder> intend(const records::reader& state, const chain_message& m) {
  transaction_builder made;
  WEIR_TRY(auto found, state.find<chain_message>(m.id));
  if (found && !waits_for_signature(found->value))
    return found->value.cid == m.cid ? result<transaction_builder>{std::move(made)}
                                     : fail(errc::precondition, "The message was already sent.", m.id);
  WEIR_CHECK(quotas::take_spend(state, m, made));
  found ? made.update(*found, m) : made.create(m);
  WEIR_TRY(auto owner, owner_of(state, m));
  auto told = facts_of_message(m);
  told.push_back(fact("nonce", m.nonce));
  made.say(event_kind::message_intended, m.id, std::move(owner), std::move(told));
  return made;
}

result<transaction_builder> mark_sent(const records::reader& state, const std::string& id) {
  return change_open(state, id, event_kind::message_sent, [](chain_message& m) {
    if (m.state == message_state::landed)
      return false;
    auto accepted = signed_cid_of(m);
    bool replaced = std::exchange(m.cid, accepted) != accepted;
    return std::exchange(m.state, message_state::sent) == message_state::intended || replaced;
  });
}

result<transaction_builder> mark_replaced(const records::reader& state, const std::string& id,
                                          const bytes& replacement) {
  return change_open(state, id, event_kind::message_replaced, [&](chain_message& m) {
    return m.state != message_state::landed && std::exchange(m.signed_message, replacement) != replacement;
  });
}

cid signed_cid_of(const chain_message& m) {
  auto decoded = filecoin::decode_signed_message(m.signed_message);
  return decoded ? filecoin::signed_message_cid(*decoded) : m.cid;
}

result<transaction_builder> mark_landed(const records::reader& state, const std::string& id,
                                        const message_receipt& receipt) {
  bool good = receipt.exit_code == 0;
  auto kind = good ? event_kind::message_landed : event_kind::message_failed;
  return change_open(state, id, kind, [&](chain_message& m) {
    if (good && m.state == message_state::landed)
      return false;
    m.state = good ? message_state::landed : message_state::failed;
    m.cid = receipt.message.empty() ? m.cid : receipt.message;
    m.exit_code = receipt.exit_code;
    m.landed_at = receipt.height;
    m.problem = {};
    if (!good)
      m.problem = {errc::chain_error,
                   "The message failed on chain with exit code " + std::to_string(receipt.exit_code) + "."};
    return true;
  });
}

result<transaction_builder> mark_taken_back(const records::reader& state, const std::string& id) {
  return change_open(state, id, event_kind::message_intended, [](chain_message& m) {
    m.landed_at = no_epoch;
    return std::exchange(m.state, message_state::intended) == message_state::landed;
  });
}

result<transaction_builder> mark_lost(const records::reader& state, const std::string& id, const std::string& why) {
  return change_open(state, id, event_kind::message_failed, [&](chain_message& m) {
    if (m.state == message_state::landed)
      return false;
    m.state = message_state::failed;
    m.problem = {errc::chain_error, why};
    return true;
  });
}

result<transaction_builder> mark_settled(const records::reader& state, const std::string& id) {
  return change_open(state, id, event_kind::message_sent, [](chain_message& m) {
    if (m.state == message_state::landed || is_settled_message(m))
      return false;
    m.state = message_state::sent;
    m.problem = {errc::outcome_unknown, "The message's nonce is used, so it has probably landed. The chain node does "
                                        "not look back far enough to find its receipt."};
    return true;
  });
}

result<std::vector<chain_message>> open_messages(const records::reader& state, epoch finalized) {
  std::vector<chain_message> open;
  WEIR_CHECK(state.each<chain_message>([&](const stored<chain_message>& m) {
    bool lasts = m.value.state == message_state::failed
                 || (m.value.state == message_state::landed && m.value.landed_at <= finalized);
    if (!lasts)
      open.push_back(m.value);
  }));
  return open;
}

/// The words are those of Lotus, and then of Forest. Of another message with the same nonce Lotus says that this one is
/// "already in mpool, increase GasPremium …".
message_fate fate_in(const error& e) {
  // wording of Lotus and Forest
  auto says = [&](std::string_view words) { return e.message.find(words) != std::string::npos; };
  if (e.code != errc::chain_error && e.code != errc::not_found)
    return message_fate::unheard;
  if (says("replace by fee") || says("increase GasPremium") || says("lower than min gas price"))
    return message_fate::taken;
  if (says("already in mpool") || says("sequence already in mempool"))
    return message_fate::pooled;
  if (says("nonce too low") || says("sequence too low"))
    return message_fate::used;
  return says("NOT a valid replacement") ? message_fate::replaced : message_fate::refused;
}

message_order escrow_order(const address& wallet, const token_amount& amount) {
  return {"add-escrow",
          wallet,
          address::from_id(filecoin::market::actor_id),
          amount,
          filecoin::market::add_balance,
          filecoin::market::encode_add_balance(wallet)};
}

message_order settlement_order(const address& wallet, const std::vector<deal_id>& deals) {
  constexpr std::uint64_t settle_deal_payments = 1900091594; // FRC-42
  std::set<std::uint64_t> ids;
  for (auto id : deals)
    ids.insert(id.value);
  filecoin::cbor_writer params;
  params.byte_string(filecoin::encode_rle_plus({ids.begin(), ids.end()}));
  return {"settle-deals",       wallet,       address::from_id(filecoin::market::actor_id), {},
          settle_deal_payments, params.take()};
}

message_order withdrawal_order(const address& wallet, const std::optional<token_amount>& amount) {
  return {"withdraw-escrow",
          wallet,
          address::from_id(filecoin::market::actor_id),
          {},
          filecoin::market::withdraw_balance,
          amount ? encode(filecoin::market::withdrawal{wallet, *amount}) : bytes{}};
}

token_amount withdrawn_by(const chain_message& m) {
  if (m.method != filecoin::market::withdraw_balance || m.to != address::from_id(filecoin::market::actor_id))
    return {};
  auto what = filecoin::market::decode_withdrawal(m.params);
  return what ? what->amount : token_amount{};
}

} // namespace weir
