#include "storage/ethereum/transaction.hpp"

#include "storage/ethereum/keccak.hpp"
#include "storage/ethereum/rlp.hpp"

#include <algorithm>
#include <limits>

namespace weir::ethereum {

namespace {

constexpr std::uint8_t eip1559_type = 2;

/// The fields of a signed transaction, in their order.
namespace tx_field {
enum : std::uint8_t { chain_id, nonce, premium, fee_cap, gas_limit, to, value, data, access_list, parity, r, s, count };
}

bytes unsigned_fields(const transaction& body) {
  bytes out;
  for (const auto& number : {uint256::of(body.chain_id), uint256::of(body.nonce), body.gas_premium, body.gas_fee_cap,
                             uint256::of(body.gas_limit)})
    put_rlp_string(out, number.significant_bytes());
  put_rlp_string(out, body.to.data);
  put_rlp_string(out, body.value.significant_bytes());
  put_rlp_string(out, body.data);
  put_rlp_list(out, {});
  return out;
}

bytes typed_envelope(bytes_view fields) {
  bytes out{eip1559_type};
  put_rlp_list(out, fields);
  return out;
}

error invalid_transaction(const char* reason) {
  return fail(errc::malformed, std::string{"Invalid transaction: "} + reason);
}

result<uint256> rlp_number(bytes_view digits, std::size_t max_size) {
  if (digits.size() > max_size || (!digits.empty() && digits[0] == 0))
    return invalid_transaction("a number is too large or has a leading zero.");
  return uint256::from_bytes(digits);
}

result<std::array<bytes_view, tx_field::count>> split_fields(bytes_view rest) {
  WEIR_TRY(auto list, take_rlp_item(rest));
  if (!list.is_list || !rest.empty())
    return invalid_transaction("it must be exactly one list.");
  std::array<bytes_view, tx_field::count> fields;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    WEIR_TRY(const auto item, take_rlp_item(list.content));
    if (item.is_list != (i == tx_field::access_list))
      return invalid_transaction("a field has the wrong type.");
    fields[i] = item.content;
  }
  if (!list.content.empty())
    return invalid_transaction("it has too many fields.");
  return fields;
}

result<transaction> transaction_of(const filecoin::message& message, std::uint64_t chain_id) {
  if (message.version != 0 || message.method != invoke_contract_method || message.gas_limit < 0)
    return fail(errc::invalid_argument, "A message from an f410 address must use the method InvokeContract.",
                std::to_string(message.method));
  transaction body;
  body.chain_id = chain_id;
  body.nonce = message.nonce;
  body.gas_limit = static_cast<std::uint64_t>(message.gas_limit);
  WEIR_TRY(body.gas_premium, uint256::from_amount(message.gas_premium));
  WEIR_TRY(body.gas_fee_cap, uint256::from_amount(message.gas_fee_cap));
  WEIR_TRY(body.value, uint256::from_amount(message.value));
  WEIR_TRY(body.to, eth_address::from_filecoin(message.to));
  if (!message.params.empty()) {
    filecoin::cbor_reader params{message.params};
    body.data = weir::to_bytes(params.byte_string());
    if (!params.finish() || body.data.empty())
      return fail(errc::invalid_argument, "The parameters of InvokeContract must be one non-empty CBOR byte string.");
  }
  return body;
}

/// Unlike a contract, the chain takes the parity as 0 or 1.
filecoin::signature delegated_signature(const ecdsa_signature& signature) {
  filecoin::signature out{filecoin::signature::type::delegated, signature.to_bytes()};
  out.data.back() = signature.parity;
  return out;
}

} // namespace

uint256 signing_digest(const transaction& body) {
  return keccak_256(typed_envelope(unsigned_fields(body)));
}

signed_transaction sign_transaction(const filecoin::secret_key& key, transaction body) {
  const auto signature = sign_digest(key, signing_digest(body));
  return {std::move(body), signature};
}

result<eth_address> sender_of(const signed_transaction& sent) {
  return recover_signer(signing_digest(sent.body), sent.signature);
}

bytes encode_transaction(const signed_transaction& sent) {
  auto fields = unsigned_fields(sent.body);
  for (const auto& number : {uint256::of(sent.signature.parity), sent.signature.r, sent.signature.s})
    put_rlp_string(fields, number.significant_bytes());
  return typed_envelope(fields);
}

result<signed_transaction> decode_transaction(bytes_view raw) {
  if (raw.empty())
    return invalid_transaction("it is empty.");
  if (raw[0] != eip1559_type)
    return fail(errc::unsupported, "Only EIP-1559 transactions are supported.");
  WEIR_TRY(const auto fields, split_fields(raw.subspan(1)));
  if (fields[tx_field::to].empty() || !fields[tx_field::access_list].empty())
    return fail(errc::unsupported, "Contract creations and access lists are not supported.");
  signed_transaction sent;
  if (fields[tx_field::to].size() != sent.body.to.data.size())
    return invalid_transaction("the recipient must have 20 bytes.");
  std::ranges::copy(fields[tx_field::to], sent.body.to.data.begin());
  sent.body.data = weir::to_bytes(fields[tx_field::data]);
  WEIR_TRY(const auto chain_id, rlp_number(fields[tx_field::chain_id], 8));
  WEIR_TRY(const auto nonce, rlp_number(fields[tx_field::nonce], 8));
  WEIR_TRY(const auto gas_limit, rlp_number(fields[tx_field::gas_limit], 8));
  WEIR_TRY(const auto parity, rlp_number(fields[tx_field::parity], 1));
  WEIR_TRY(sent.body.gas_premium, rlp_number(fields[tx_field::premium], 32));
  WEIR_TRY(sent.body.gas_fee_cap, rlp_number(fields[tx_field::fee_cap], 32));
  WEIR_TRY(sent.body.value, rlp_number(fields[tx_field::value], 32));
  WEIR_TRY(sent.signature.r, rlp_number(fields[tx_field::r], 32));
  WEIR_TRY(sent.signature.s, rlp_number(fields[tx_field::s], 32));
  sent.body.chain_id = *chain_id.u64();
  sent.body.nonce = *nonce.u64();
  sent.body.gas_limit = *gas_limit.u64();
  sent.signature.parity = parity.data.back();
  if (sent.signature.parity > 1)
    return invalid_transaction("the parity must be 0 or 1.");
  return sent;
}

bytes invoke_params(bytes_view call_data) {
  filecoin::cbor_writer out;
  if (!call_data.empty())
    out.byte_string(call_data);
  return out.take();
}

result<filecoin::signed_message> sign_message(const filecoin::secret_key& key, filecoin::message message,
                                              std::uint64_t chain_id) {
  if (message.from != address_of(key).to_filecoin())
    return fail(errc::invalid_argument, "The message is not from the key's f410 address.");
  WEIR_TRY(auto body, transaction_of(message, chain_id));
  return filecoin::signed_message{std::move(message),
                                  delegated_signature(sign_transaction(key, std::move(body)).signature)};
}

result<signed_transaction> verify_message(const filecoin::signed_message& message, std::uint64_t chain_id) {
  signed_transaction sent;
  WEIR_TRY(sent.body, transaction_of(message.msg, chain_id));
  WEIR_TRY(sent.signature, ecdsa_signature::from_bytes(message.sig.data));
  WEIR_TRY(const auto rebuilt, message_of(sent));
  if (rebuilt != message)
    return fail(errc::signature, "The signature does not match the message's sender.");
  return sent;
}

result<filecoin::signed_message> message_of(const signed_transaction& sent) {
  WEIR_TRY(const auto sender, sender_of(sent));
  if (sent.body.gas_limit > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max()))
    return fail(errc::invalid_argument, "The gas limit is too large.", std::to_string(sent.body.gas_limit));
  return filecoin::signed_message{{.to = sent.body.to.to_filecoin(),
                                   .from = sender.to_filecoin(),
                                   .nonce = sent.body.nonce,
                                   .value = sent.body.value.amount(),
                                   .gas_limit = static_cast<std::int64_t>(sent.body.gas_limit),
                                   .gas_fee_cap = sent.body.gas_fee_cap.amount(),
                                   .gas_premium = sent.body.gas_premium.amount(),
                                   .method = invoke_contract_method,
                                   .params = invoke_params(sent.body.data)},
                                  delegated_signature(sent.signature)};
}

} // namespace weir::ethereum
