// AutoNAT's messages, and what a host derives from the addresses that peers send. The first byte selects a parser.
#include "adapters/libp2p/host/identify.hpp"
#include "adapters/libp2p/host/own_addresses.hpp"
#include "adapters/libp2p/reachability/autonat_message.hpp"
#include "adapters/libp2p/routing/dht_addresses.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;
using namespace weir::libp2p;

namespace {

void fuzz_autonat(bytes_view in) {
  auto message = autonat_message::decode(in);
  if (!message)
    return;
  fuzz::require(message->addresses.size() <= autonat_message::max_addresses);
  const auto encoded = message->encode();
  fuzz::require(autonat_message::decode(encoded)->encode() == encoded);
}

void fuzz_reported_addresses(bytes_view in) {
  identify_message message;
  if (!merge_identify(in, message))
    return;
  const auto shown = with_addresses_in({{}, message.addresses, message.opaque_addresses}, address_scope::public_only);
  for (const auto& address : shown.addresses)
    std::ignore = network_of(address);
  if (!message.observed)
    return;
  own_addresses book{announce_rules{}};
  book.add_listener(*multiaddr::parse("/ip4/10.0.0.1/tcp/4001"));
  const auto before = book.current();
  book.on_observed({}, *multiaddr::parse("/ip4/45.0.0.1/tcp/1"), *message.observed, false);
  fuzz::require(book.current().announced == before.announced);
  for (const auto& address : book.current().candidates)
    fuzz::require(subscriber_of(address) && in_scope(address, address_scope::public_only));
  book.on_disconnected({});
  fuzz::require(book.current() == before);
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0)
    return 0;
  const bytes_view in{data + 1, size - 1};
  switch (data[0] % 4) {
  case 0:
    fuzz_autonat(in);
    break;
  case 1:
    if (const auto nonce = decode_dial_back(in))
      fuzz::require(*decode_dial_back(encode_dial_back(*nonce)) == *nonce);
    break;
  case 2:
    fuzz_reported_addresses(in);
    break;
  default:
    if (const auto range = ip_range::parse(as_text(in)))
      fuzz::require(range->contains(*multiaddr::parse(as_text(in).substr(0, as_text(in).find("/ipcidr/")))));
  }
  return 0;
}
