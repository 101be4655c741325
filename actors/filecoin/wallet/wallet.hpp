#pragma once
// Holds the keys and the seed that new ones come from, signs, knows balances,
// and fills the market escrow.
//
// in:  signatures, balances, new and imported keys, a seed that is restored,
//      escrow that a deal needs, ticks (a message may have landed); events of
//      deals, reorganisations and new instances (log watch)
// out: chain requests; wallet.created, wallet.low, message.*
// Survives a restart: keys in the keystore, addresses and messages in records.
// A message that was committed but maybe not pushed is pushed again, the same
// bytes, and so is one that a reorganisation takes back; a key whose record
// was lost in a crash gets its record again.
#include "actors/filecoin/wallet/options.hpp"
#include "actors/model/wallet/requests.hpp"
#include "storage/filecoin/keystore.hpp"

namespace weir {

class service;

/// Without a chain (`chain` null) it keeps keys and signs; what needs the chain is errc::no_network.
std::shared_ptr<service> make_wallet(std::shared_ptr<filecoin::keystore> keys, chain_actor chain,
                                     wallet_options options);

} // namespace weir
