#include "actors/filecoin/wallet/wallet_signer.hpp"

#include "actors/model/warm/payer.hpp"
#include "actors/support/service/ask_warm.hpp"
#include "messages/actors/signing.hpp"
#include "storage/ethereum/transaction.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

task<bytes> wallet_signer::sign(address signer, bytes message) {
  if (!is_kept_elsewhere(signer)) {
    WEIR_CO_TRY(const auto key, keys_->load(signer));
    co_return filecoin::signature_bytes(key.sign(message));
  }
  const std::string rule = "Only the Lotus node of --chain can sign for a BLS address, and ";
  if (!chain_)
    co_return fail(errc::no_network, rule + "no chain is configured.", filecoin::to_text(signer));
  WEIR_AWAIT_RESULT(auto made, chain_.ask(chain::sign{signer, message}));
  if (!made)
    co_return fail(made.error().code, rule + "its signing request failed: " + made.error().message,
                   filecoin::to_text(signer));
  co_return made;
}

task<filecoin::signed_message> wallet_signer::sign_message(filecoin::message m) {
  if (m.from.kind() != address::protocol::delegated) {
    WEIR_AWAIT(const auto made, sign(m.from, to_bytes(filecoin::message_cid(m).data())));
    WEIR_CO_TRY(const auto signature, filecoin::signature_from_bytes(made));
    co_return filecoin::signed_message{m, signature};
  }
  WEIR_AWAIT(const auto contracts,
             ask_warm(host_.self(), chain_.actor(), warm::get_contracts{.needs = warm::contract_parts::none}));
  WEIR_CO_TRY(const auto key, warm::payer_key(keys_.get(), m.from));
  co_return ethereum::sign_message(key, m, contracts.chain_id);
}

status wallet_signer::may_sign(const address& addr) const {
  if (is_kept_elsewhere(addr))
    return {};
  auto key = keys_->load(addr);
  return key ? status{} : key.error();
}

} // namespace weir
