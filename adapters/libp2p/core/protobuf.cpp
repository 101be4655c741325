#include "adapters/libp2p/core/protobuf.hpp"

#include "storage/ipld/protobuf.hpp"

namespace weir::libp2p::pb {

status read(bytes_view message, const std::function<status(const field&)>& visit) {
  using protobuf::wire;
  for (protobuf::reader in{message}; !in.done();) {
    const auto f = in.next_lenient();
    if (!f)
      return fail(errc::malformed, "The message is not valid protobuf.");
    const field next{f->number, f->type == wire::varint ? f->value : 0, f->data,
                     f->type == wire::fixed64 ? f->value : 0};
    WEIR_CHECK(visit(next));
  }
  return {};
}

void put_uint(bytes& out, std::uint32_t number, std::uint64_t value) {
  protobuf::put_varint_field(out, number, value);
}

void put_fixed64(bytes& out, std::uint32_t number, std::uint64_t value) {
  protobuf::put_fixed64_field(out, number, value);
}

void put_bytes(bytes& out, std::uint32_t number, bytes_view data) {
  put_bytes(out, number, data, {});
}

void put_bytes(bytes& out, std::uint32_t number, bytes_view head, bytes_view tail) {
  protobuf::put_joined_field(out, number, head, tail);
}

} // namespace weir::libp2p::pb
