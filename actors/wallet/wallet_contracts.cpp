// Messages from the Ethereum account of the seed. They share the outbox with all others, and differ in their signature.
#include "actors/model/warm/payer.hpp"
#include "actors/support/service/ask_warm.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "storage/ethereum/transaction.hpp"

namespace weir {

task<cid> wallet_service::call(const request_context&, const call_contract& q) {
  return pay({q.purpose, q.from, q.to, {}, ethereum::invoke_contract_method, ethereum::invoke_params(q.data), q.id});
}

task<filecoin::signed_message> wallet_service::sign_message(filecoin::message m) {
  if (m.from.kind() != address::protocol::delegated) {
    WEIR_AWAIT(const auto made, sign(m.from, to_bytes(filecoin::message_cid(m).data())));
    WEIR_CO_TRY(const auto signature, filecoin::signature_from_bytes(made));
    co_return filecoin::signed_message{m, signature};
  }
  WEIR_AWAIT(const auto contracts, ask_warm(self(), chain, warm::get_contracts{.needs = warm::contract_parts::none}));
  WEIR_CO_TRY(const auto key, warm::payer_key(keys.get(), m.from));
  co_return ethereum::sign_message(key, m, contracts.chain_id);
}

} // namespace weir
