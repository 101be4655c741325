#include "actors/filecoin/wallet/datacap_checker.hpp"

#include "messages/actors/wallets.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

namespace {

constexpr std::uint64_t min_allocation = 1 << 20; ///< of the network, bytes

} // namespace

/// The deals of the previous check are in the records by now, or never will be.
task<nothing> datacap_checker::check(const datacap_need& n) {
  WEIR_CO_CHECK(chain_.require());
  if (n.padded_size < min_allocation)
    co_return fail(errc::no_providers, "A verified deal requires a piece of at least 1 MiB.",
                   std::to_string(n.padded_size), std::to_string(min_allocation));
  WEIR_AWAIT(const auto held, chain_.ask(chain::get_datacap{n.wallet}));
  auto& granted = granted_[n.wallet];
  for (const auto& id : std::exchange(granted, {}))
    reservations_.refresh(id);
  WEIR_CO_CHECK(enough_datacap(n, held));
  granted = n.deals;
  co_return nothing{};
}

status datacap_checker::enough_datacap(const datacap_need& n, const token_amount& held) const {
  const auto taken = reservations_.reserved_datacap(n.wallet);
  auto wanted = token_amount{n.padded_size} * token_amount{n.deals.size()};
  if (held >= taken + wanted)
    return {};
  auto client = filecoin::to_text(n.wallet);
  if (held >= wanted) // until the chain has taken it for those deals, or they have failed
    return fail(errc::overloaded,
                "Of the " + held.decimal() + " bytes of DataCap that " + client + " holds, " + taken.decimal()
                    + " are reserved for deals that are not published yet. The new deals wait for those.",
                wanted.decimal(), held.decimal());
  auto missing = (wanted - held).decimal() + " bytes of DataCap are missing";
  if (held.zero())
    return fail(errc::insufficient_funds,
                "The address " + client + " is not a verified client: " + missing + ". Request DataCap from a notary.",
                "0", wanted.decimal());
  return fail(errc::insufficient_funds,
              "The DataCap of the address " + client + " is insufficient: it has " + held.decimal()
                  + " bytes, and these deals need " + wanted.decimal() + "; " + missing + ".",
              held.decimal(), wanted.decimal());
}

} // namespace weir
