#include "adapters/libp2p/host/identify.hpp"

#include "adapters/libp2p/core/protobuf.hpp"

namespace weir::libp2p {

bytes encode_identify(const identify_message& message, const public_key& key, const multiaddr& observed) {
  bytes out;
  pb::put_bytes(out, 1, key.encoded());
  for (const auto& address : message.addresses)
    pb::put_bytes(out, 2, address.data());
  for (const auto& protocol : message.protocols)
    pb::put_bytes(out, 3, as_bytes(protocol));
  pb::put_bytes(out, 4, observed.data());
  pb::put_bytes(out, 5, as_bytes("ipfs/0.1.0"));
  pb::put_bytes(out, 6, as_bytes(message.agent));
  return out;
}

status merge_identify(bytes_view encoded, identify_message& message) {
  peer_info sender{{}, std::move(message.addresses), std::move(message.opaque_addresses)};
  auto outcome = pb::read(encoded, [&](const pb::field& field) {
    auto text = as_text(field.data);
    if (field.number == 2) {
      sender.add_encoded(field.data);
    } else if (field.number == 4 && field.data.size() <= max_wire_address_size) {
      if (auto address = multiaddr::from_bytes(field.data))
        message.observed = *std::move(address);
    } else if (field.number == 3 && message.protocols.size() < identify_message::max_protocols) {
      if (text.size() <= identify_message::max_text_size)
        message.protocols.emplace_back(text);
    } else if (field.number == 6) {
      message.agent = text.substr(0, identify_message::max_text_size);
    }
    return status{};
  });
  message.addresses = std::move(sender.addresses);
  message.opaque_addresses = std::move(sender.opaque_addresses);
  return outcome;
}

} // namespace weir::libp2p
