#pragma once
// What the node's wallet is asked to pay by whoever may ask again, because the
// answer can get lost; and FIL that it takes back from the market.
#include "messages/actors/wallets.hpp"

#include <optional>

namespace weir {

/// Paid once, however often it is asked for with the same `id`; then the answer is the same, too.
struct send_once {
  std::string id; ///< of this order; empty: it is not asked for again
  send_fil what;
};
/// The same for FIL that goes into the market's escrow.
struct escrow_once {
  std::string id;
  escrow_request what;
};
/// Moves FIL that no deal needs from the market's escrow back to the address, by a chain message.
struct withdraw_escrow {
  address wallet;
  std::optional<token_amount> amount; ///< attoFIL, more than nothing; without: all that is free
  std::string id = {};                ///< as of `send_once`
};
/// Calls a contract from the Ethereum account of the node's seed.
struct call_contract {
  std::string id; ///< as of `send_once`
  std::string purpose;
  address from, to;
  bytes data;
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_payments, WEIR_TYPE_IDS(25))
WEIR_OWN_MESSAGE(weir_payments, (weir::send_once))
WEIR_OWN_MESSAGE(weir_payments, (weir::escrow_once))
WEIR_OWN_MESSAGE(weir_payments, (weir::withdraw_escrow))
WEIR_OWN_MESSAGE(weir_payments, (weir::call_contract))
CAF_END_TYPE_ID_BLOCK(weir_payments)

namespace weir {

/// CID of the message once it is in the pool. Errors as of `tenant_wallet_actor`; errc::insufficient_funds of a
/// withdrawal: what of the escrow is free, and how much is missing.
using payment_wallet_actor =
    caf::typed_actor<caf::replies_to<send_once>::with<cid>, caf::replies_to<escrow_once>::with<cid>,
                     caf::replies_to<withdraw_escrow>::with<cid>, caf::replies_to<call_contract>::with<cid>>;

} // namespace weir
