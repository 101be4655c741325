// DataCap of clients: enough for every verified deal that is promised and not yet published.
#include "actors/wallet/wallet_state.hpp"
#include "storage/filecoin/address_text.hpp"

#include <caf/actor_cast.hpp>

namespace weir {

namespace {

constexpr std::uint64_t least_allocation = 1 << 20; ///< of the network, bytes

} // namespace

/// The deals of the answer before this one are in the records by now, or never will be.
task<nothing> wallet_service::want_datacap(const request_context&, const datacap_need& n) {
  WEIR_CO_CHECK(require_chain());
  if (n.padded_size < least_allocation)
    co_return fail(errc::no_providers, "A verified deal requires a piece of at least 1 MiB.",
                   std::to_string(n.padded_size), std::to_string(least_allocation));
  WEIR_AWAIT(const auto held,
             ask(chain_time, caf::actor_cast<datacap_chain_actor>(chain), chain::get_datacap{n.wallet}));
  auto& s = senders[n.wallet];
  for (const auto& id : std::exchange(s.verified, {}))
    look_at_deal(id);
  WEIR_CO_CHECK(enough_datacap(n, held));
  s.verified = n.deals;
  co_return nothing{};
}

status wallet_service::enough_datacap(const datacap_need& n, const token_amount& held) const {
  token_amount taken;
  for (auto& [uuid, lock] : unpublished)
    if (lock.client == n.wallet)
      taken = taken + token_amount{lock.datacap};
  auto wanted = token_amount{n.padded_size} * token_amount{n.deals.size()};
  if (held >= taken + wanted)
    return {};
  auto who = filecoin::to_text(n.wallet);
  if (held >= wanted) // until the chain has taken it for those deals, or they came to nothing
    return fail(errc::overloaded,
                "Of the " + held.decimal() + " bytes of DataCap that " + who + " holds, " + taken.decimal()
                    + " are reserved for deals that are not published yet. The new deals wait for those.",
                wanted.decimal(), held.decimal());
  auto missing = (wanted - held).decimal() + " bytes of DataCap are missing";
  if (held.zero())
    return fail(errc::insufficient_funds,
                "The address " + who + " is not a verified client: " + missing + ". Request DataCap from a notary.",
                "0", wanted.decimal());
  return fail(errc::insufficient_funds,
              "The DataCap of the address " + who + " is insufficient: it has " + held.decimal()
                  + " bytes, and these deals need " + wanted.decimal() + "; " + missing + ".",
              held.decimal(), wanted.decimal());
}

} // namespace weir
