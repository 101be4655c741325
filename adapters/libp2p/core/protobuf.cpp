#include "adapters/libp2p/core/protobuf.hpp"

#include "adapters/libp2p/core/buffer.hpp"

#include <protozero/basic_pbf_writer.hpp>
#include <protozero/pbf_reader.hpp>

/// Lets protozero write into `weir::bytes`.
template <>
struct protozero::buffer_customization<weir::bytes> {
  static std::size_t size(const weir::bytes* out) noexcept { return out->size(); }
  static void append(weir::bytes* out, const char* data, std::size_t count) {
    weir::libp2p::append(*out, weir::as_bytes({data, count}));
  }
  static void resize(weir::bytes* out, std::size_t size) { out->resize(size); }
  static void reserve_additional(weir::bytes*, std::size_t) {} // an exact reserve would defeat geometric growth
  static void erase_range(weir::bytes* out, std::size_t from, std::size_t to) {
    out->erase(out->begin() + static_cast<std::ptrdiff_t>(from), out->begin() + static_cast<std::ptrdiff_t>(to));
  }
  static char* at_pos(weir::bytes* out, std::size_t at) { return reinterpret_cast<char*>(out->data()) + at; }
  static void push_back(weir::bytes* out, char byte) { out->push_back(static_cast<std::uint8_t>(byte)); }
};

namespace weir::libp2p::pb {

status read(bytes_view message, const std::function<status(const field&)>& visit) {
  auto text = as_text(message);
  try {
    for (protozero::pbf_reader reader{text.data(), text.size()}; reader.next();) {
      field next{reader.tag()};
      if (reader.has_wire_type(protozero::pbf_wire_type::varint)) {
        next.value = reader.get_uint64();
      } else if (reader.has_wire_type(protozero::pbf_wire_type::length_delimited)) {
        auto view = reader.get_view();
        next.data = as_bytes({view.data(), view.size()});
      } else if (reader.has_wire_type(protozero::pbf_wire_type::fixed64)) {
        next.fixed = reader.get_fixed64();
      } else {
        reader.skip();
      }
      WEIR_CHECK(visit(next));
    }
  } catch (const protozero::exception& problem) {
    return fail(errc::malformed, "The message is not valid protobuf.", problem.what());
  }
  return {};
}

void put_uint(bytes& out, std::uint32_t number, std::uint64_t value) {
  protozero::basic_pbf_writer<bytes>{out}.add_uint64(number, value);
}

void put_fixed64(bytes& out, std::uint32_t number, std::uint64_t value) {
  protozero::basic_pbf_writer<bytes>{out}.add_fixed64(number, value);
}

void put_bytes(bytes& out, std::uint32_t number, bytes_view data) {
  put_bytes(out, number, data, {});
}

void put_bytes(bytes& out, std::uint32_t number, bytes_view head, bytes_view tail) {
  protozero::basic_pbf_writer<bytes>{out}.add_bytes_vectored(number, as_text(head), as_text(tail));
}

} // namespace weir::libp2p::pb
