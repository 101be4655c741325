#include "adapters/libp2p/reachability/autonat_message.hpp"

#include "adapters/libp2p/core/protobuf.hpp"

namespace weir::libp2p {

namespace {

void read_autonat_field(autonat_message& out, const pb::field& field) {
  using kind = autonat_message::kind;
  switch (out.type) {
  case kind::dial_request:
    if (field.number == 1 && out.addresses.size() < autonat_message::max_addresses)
      out.addresses.push_back(to_bytes(field.data));
    else if (field.number == 2)
      out.nonce = field.fixed;
    break;
  case kind::dial_response:
    if (field.number == 1)
      out.response_status = field.value;
    else if (field.number == 2)
      out.address_index = field.value;
    else if (field.number == 3)
      out.dial_status = field.value;
    break;
  case kind::data_request:
    if (field.number == 1)
      out.address_index = field.value;
    else if (field.number == 2)
      out.data_size = field.value;
    break;
  case kind::data_response:
    if (field.number == 1)
      out.data_size = field.data.size();
  }
}

} // namespace

bytes autonat_message::encode() const {
  bytes body;
  switch (type) {
  case kind::dial_request:
    for (const auto& address : addresses)
      pb::put_bytes(body, 1, address);
    pb::put_fixed64(body, 2, nonce);
    break;
  case kind::dial_response:
    pb::put_uint(body, 1, response_status);
    pb::put_uint(body, 2, address_index);
    pb::put_uint(body, 3, dial_status);
    break;
  case kind::data_request:
    pb::put_uint(body, 1, address_index);
    pb::put_uint(body, 2, data_size);
    break;
  case kind::data_response:
    pb::put_bytes(body, 1, bytes(data_size));
  }
  bytes out;
  pb::put_bytes(out, static_cast<std::uint32_t>(type), body);
  return out;
}

result<autonat_message> autonat_message::decode(bytes_view encoded) {
  std::optional<pb::field> body;
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number >= 1 && field.number <= static_cast<std::uint32_t>(kind::data_response))
      body = field;
    return status{};
  }));
  if (!body)
    return fail(errc::malformed, "The AutoNAT message has no known kind.");
  autonat_message out{static_cast<kind>(body->number)};
  WEIR_CHECK(pb::read(body->data, [&](const pb::field& field) {
    read_autonat_field(out, field);
    return status{};
  }));
  return out;
}

bytes encode_dial_back(std::uint64_t nonce) {
  bytes out;
  pb::put_fixed64(out, 1, nonce);
  return out;
}

result<std::uint64_t> decode_dial_back(bytes_view encoded) {
  std::uint64_t nonce = 0;
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      nonce = field.fixed;
    return status{};
  }));
  return nonce;
}

} // namespace weir::libp2p
