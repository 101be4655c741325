// Messages from the Ethereum account of the seed. They share the outbox with all others, and differ in their signature.
#include "actors/support/service/ask_warm.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "actors/warm/records/payer.hpp"
#include "storage/ethereum/transaction.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

caf::typed_response_promise<cid> wallet_state::call(const call_contract& r) {
  return pay({r.purpose, r.from, r.to, {}, ethereum::invoke_contract_method, ethereum::invoke_params(r.data), r.id});
}

void wallet_state::sign(const filecoin::message& m,
                        const std::function<void(const result<filecoin::signed_message>&)>& then) {
  if (m.from.kind() != address::protocol::delegated) {
    sign(signature_request{m.from, to_bytes(filecoin::message_cid(m).data())}, [m, then](const result<bytes>& made) {
      const auto read = made ? filecoin::signature_from_bytes(*made) : result<filecoin::signature>{made.error()};
      read ? then(filecoin::signed_message{m, *read}) : then(read.error());
    });
    return;
  }
  ask_warm(self, chain, warm::get_contracts{}).then([this, m, then](const result<warm::contracts>& at) {
    if (!at)
      return then(at.error());
    const auto key = warm::payer_key(keys.get(), m.from);
    key ? then(ethereum::sign_message(*key, m, at->chain_id)) : then(key.error());
  });
}

} // namespace weir
