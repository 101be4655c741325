#pragma once
// Chain messages of the wallet, intent before effect: a message is signed
// with its nonce and committed before it is pushed; after a crash the same
// bytes are pushed again, which the chain knows to be the same message.
// One message of an address is under way at a time, so no nonce is skipped.
// Plain logic of records: the wallet actor does the talking.
#include "actors/model/wallet/message_outcome.hpp"
#include "actors/support/committer.hpp"
#include "messages/actors/deals.hpp"
#include "storage/filecoin/keystore.hpp"

namespace weir {

/// The purpose of what the node sends to the address of a new instance, once whatever happens: its record is made with
/// the instance, under the instance's id and not yet signed; to sign it changes that record, and a message that failed
/// becomes such an order again.
inline constexpr const char* first_funds = "first-funds";
chain_message order_first_funds(const instance_id& of, const address& to, const token_amount& sum, epoch now);
inline bool waits_for_signature(const chain_message& m) {
  return m.signed_message.empty();
}

/// What is to be sent.
struct message_order {
  std::string purpose; ///< "add-escrow"
  address from;
  address to;
  token_amount value;
  std::uint64_t method = 0;
  bytes params;
  std::string id = {}; ///< of the record; empty: a new one
};

filecoin::message message_of(const chain_call& call);
/// The record of an order with its signed message.
chain_message record_order(const message_order& order, const filecoin::signed_message& m, std::string id, epoch now);

result<transaction_builder> intend(const records::reader& state, const chain_message& m);
result<transaction_builder> mark_sent(const records::reader& state, const std::string& id);
result<transaction_builder> mark_landed(const records::reader& state, const std::string& id,
                                        const message_receipt& receipt);
/// The same call with a higher fee takes the place of the signed message. `cid` follows when a chain node has accepted
/// it, because a node can only search for a message that it has; it then finds whichever of the two was executed.
result<transaction_builder> mark_replaced(const records::reader& state, const std::string& id,
                                          const bytes& replacement);
/// The CID of the message that the record holds now.
cid signed_cid_of(const chain_message& m);
/// After a reorganisation it has not landed any more: it goes to the chain again.
result<transaction_builder> mark_taken_back(const records::reader& state, const std::string& id);
/// It can never land: no chain node has it, or another message took its nonce.
result<transaction_builder> mark_lost(const records::reader& state, const std::string& id, const std::string& why);
/// Its nonce is used for good, but the chain node does not find the message. It is never pushed again.
result<transaction_builder> mark_settled(const records::reader& state, const std::string& id);

/// Messages that are not known to have landed for good or failed, and what waits to be signed.
result<std::vector<chain_message>> open_messages(const records::reader& state, epoch finalized);

/// What an error of the chain node, asked to take or to find a message, says of it.
enum class message_fate : std::uint8_t {
  unheard,  ///< nothing: the question or the answer may have got lost
  pooled,   ///< the very same message waits in the pool
  used,     ///< a message with its nonce was executed, maybe this one
  replaced, ///< another message with its nonce was executed
  taken,    ///< another message with its nonce waits in the pool
  refused,  ///< it is not taken, or not known
};
message_fate fate_in(const error& e);
/// Whether it says of a message that nobody had before that another one has its nonce.
inline bool is_overtaken(message_fate f) {
  return f == message_fate::used || f == message_fate::taken;
}

message_order escrow_order(const address& wallet, const token_amount& amount);
/// SettleDealPayments, which unlocks the funds of deals that missed their start.
message_order settlement_order(const address& wallet, const std::vector<deal_id>& deals);

/// Takes FIL out of the market's escrow, back to the wallet. How much it may be is known when it is its turn: without
/// an amount the parameters are still missing.
message_order withdrawal_order(const address& wallet, const std::optional<token_amount>& amount);
inline bool is_withdrawal(const message_order& o) {
  return o.purpose == "withdraw-escrow";
}
/// What the message takes out of the escrow; nothing for all others.
token_amount withdrawn_by(const chain_message& m);

} // namespace weir
