// The messages of relays and of hole punching, and the addresses in them. The first byte selects a protocol.
#include "adapters/libp2p/circuit/messages.hpp"
#include "adapters/libp2p/core/transport_address.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;
using namespace weir::libp2p;

namespace {

void check_addresses(const std::vector<multiaddr>& addresses) {
  fuzz::require(addresses.size() <= max_peer_addresses);
  for (const auto& address : addresses) {
    const auto kind = transport_of(address);
    // A multiaddr may hold a multihash that is no peer id.
    const bool has_relay = kind == transport_kind::circuit && peer_id::parse(address.parts().rbegin()[1].value);
    fuzz::require(relay_of(address).ok() == has_relay);
    if (const auto endpoint = endpoint_of(address))
      fuzz::require(address_at(*endpoint, kind).value_or({}) == address);
  }
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0 || size > circuit::max_message_size)
    return 0;
  const bytes_view in{data + 1, size - 1};
  if (data[0] % 3 == 2) {
    if (const auto message = circuit::decode_punch(in)) {
      check_addresses(message->addresses);
      fuzz::require(*circuit::decode_punch(circuit::encode_punch(*message)) == *message);
    }
    return 0;
  }
  const auto decode = data[0] % 3 == 0 ? circuit::decode_hop : circuit::decode_stop;
  const auto encode = data[0] % 3 == 0 ? circuit::encode_hop : circuit::encode_stop;
  if (const auto message = decode(in)) {
    check_addresses(message->relay_addresses);
    fuzz::require(*decode(encode(*message)) == *message);
  }
  return 0;
}
