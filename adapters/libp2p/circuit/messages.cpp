#include "adapters/libp2p/circuit/messages.hpp"

#include "adapters/libp2p/core/protobuf.hpp"

namespace weir::libp2p::circuit {

namespace {

/// Hop and stop number the same things differently. Field 0 does not exist in protobuf.
struct relay_layout {
  std::uint64_t first_action; ///< the `relay_action` that has the number 0
  std::uint32_t reservation_field, status_field;
};
constexpr relay_layout hop_layout{0, 3, 5}, stop_layout{1, 0, 4};
constexpr std::uint64_t punch_connect = 100, punch_sync = 300;

void add_readable_address(std::vector<multiaddr>& addresses, bytes_view encoded) {
  if (addresses.size() < max_peer_addresses && encoded.size() <= max_wire_address_size)
    if (auto address = multiaddr::from_bytes(encoded))
      addresses.push_back(*std::move(address));
}

bytes encode_relay_message(const relay_message& message, const relay_layout& layout) {
  bytes out, peer, reservation;
  pb::put_uint(out, 1, static_cast<std::uint64_t>(message.action) - layout.first_action);
  if (!message.peer.empty()) {
    pb::put_bytes(peer, 1, message.peer.data());
    pb::put_bytes(out, 2, peer);
  }
  if (layout.reservation_field != 0 && (message.expiry != 0 || !message.relay_addresses.empty())) {
    pb::put_uint(reservation, 1, message.expiry);
    for (const auto& address : message.relay_addresses)
      pb::put_bytes(reservation, 2, address.data());
    pb::put_bytes(out, layout.reservation_field, reservation);
  }
  if (message.code != 0)
    pb::put_uint(out, layout.status_field, message.code);
  return out;
}

result<relay_message> decode_relay_message(bytes_view encoded, const relay_layout& layout) {
  relay_message out;
  std::uint64_t type = 0;
  const auto read_peer = [&](const pb::field& field) -> status {
    if (field.number == 1) {
      WEIR_TRY(out.peer, peer_id::from_bytes(field.data));
    }
    return {};
  };
  const auto read_reservation = [&](const pb::field& field) {
    if (field.number == 1)
      out.expiry = field.value;
    else if (field.number == 2)
      add_readable_address(out.relay_addresses, field.data);
    return status{};
  };
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      type = field.value;
    else if (field.number == layout.status_field)
      out.code = field.value;
    else if (field.number == 2)
      return pb::read(field.data, read_peer);
    else if (field.number == layout.reservation_field)
      return pb::read(field.data, read_reservation);
    return status{};
  }));
  if (type > static_cast<std::uint64_t>(relay_action::answer) - layout.first_action)
    return fail(errc::malformed, "The relay message has an unknown type.", std::to_string(type));
  out.action = static_cast<relay_action>(type + layout.first_action);
  if (out.action == relay_action::connect && out.peer.empty())
    return fail(errc::malformed, "The request for a circuit names no peer.");
  return out;
}

} // namespace

bytes encode_hop(const relay_message& message) {
  return encode_relay_message(message, hop_layout);
}

result<relay_message> decode_hop(bytes_view encoded) {
  return decode_relay_message(encoded, hop_layout);
}

bytes encode_stop(const relay_message& message) {
  return encode_relay_message(message, stop_layout);
}

result<relay_message> decode_stop(bytes_view encoded) {
  return decode_relay_message(encoded, stop_layout);
}

result<relay_message> accepted_answer(const result<std::optional<bytes>>& read) {
  if (!read)
    return read.error();
  auto answer = decode_hop(*read ? bytes_view{**read} : bytes_view{});
  if (!answer || answer->action != relay_action::answer)
    return fail(errc::protocol, "The relay sent no valid answer.");
  switch (answer->code) {
  case relay_status::ok:
    return answer;
  case relay_status::no_reservation:
    return fail(errc::unreachable, "The peer has no reservation at the relay.");
  case relay_status::connection_failed:
    return fail(errc::unreachable, "The relay cannot reach the peer.");
  default:
    return fail(errc::unreachable, "The relay refused the request.", std::to_string(answer->code));
  }
}

bytes encode_punch(const punch_message& message) {
  bytes out;
  pb::put_uint(out, 1, message.is_sync ? punch_sync : punch_connect);
  for (const auto& address : message.addresses)
    pb::put_bytes(out, 2, address.data());
  return out;
}

result<punch_message> decode_punch(bytes_view encoded) {
  punch_message out;
  std::uint64_t type = 0;
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      type = field.value;
    else if (field.number == 2)
      add_readable_address(out.addresses, field.data);
    return status{};
  }));
  if (type != punch_connect && type != punch_sync)
    return fail(errc::malformed, "The hole punching message has an unknown type.", std::to_string(type));
  out.is_sync = type == punch_sync;
  return out;
}

} // namespace weir::libp2p::circuit
