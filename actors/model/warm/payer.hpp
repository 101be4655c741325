#pragma once
// The account that pays for Warm Storage: the first Ethereum account of the node's seed.
#include "actors/model/warm/tables.hpp"
#include "storage/filecoin/keystore.hpp"

namespace weir::warm {

/// errc::precondition without a seed, or if `expected` is given and is another account. It takes a few milliseconds.
result<filecoin::secret_key> payer_key(const filecoin::keystore* keys, const address& expected = {});

/// Whether the account has funds in Filecoin Pay or a set that is not settled.
result<bool> is_account_in_use(const records::reader& state);
/// errc::precondition if it is in use, because another seed could not remove its pieces or withdraw its funds.
status check_account_is_unused(const records::reader& state);

/// "2.5 USDFC", exact.
std::string usdfc_text(const token_amount& amount);
/// The same, rounded up to at most six places.
std::string rounded_usdfc_text(const token_amount& amount);
/// "2.5USDFC", or an integer of attoUSDFC. errc::invalid_argument, also for a negative amount.
result<token_amount> parse_usdfc(std::string_view text);

} // namespace weir::warm
