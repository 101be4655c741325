#include "storage/ipld/protobuf.hpp"

#include <protozero/basic_pbf_writer.hpp>
#include <protozero/pbf_reader.hpp>

/// Lets protozero write into `weir::bytes`.
template <>
struct protozero::buffer_customization<weir::bytes> {
  static std::size_t size(const weir::bytes* out) noexcept { return out->size(); }
  static void append(weir::bytes* out, const char* data, std::size_t count) {
    const auto added = weir::as_bytes({data, count});
    out->insert(out->end(), added.begin(), added.end());
  }
  static void resize(weir::bytes* out, std::size_t size) { out->resize(size); }
  static void reserve_additional(weir::bytes*, std::size_t) {} // an exact reserve would defeat geometric growth
  static void erase_range(weir::bytes* out, std::size_t from, std::size_t to) {
    out->erase(out->begin() + static_cast<std::ptrdiff_t>(from), out->begin() + static_cast<std::ptrdiff_t>(to));
  }
  static char* at_pos(weir::bytes* out, std::size_t at) { return reinterpret_cast<char*>(out->data()) + at; }
  static void push_back(weir::bytes* out, char byte) { out->push_back(static_cast<std::uint8_t>(byte)); }
};

namespace weir::protobuf {

std::optional<field> reader::next_lenient() {
  protozero::pbf_reader in{as_text(rest_).data(), rest_.size()};
  try {
    if (!in.next())
      return std::nullopt;
    field f{in.tag(), static_cast<wire>(in.wire_type())};
    switch (f.type) {
    case wire::varint:
      f.value = in.get_uint64();
      break;
    case wire::fixed64:
      f.value = in.get_fixed64();
      break;
    case wire::fixed32:
      f.value = in.get_fixed32();
      break;
    case wire::bytes:
      const auto view = in.get_view();
      f.data = as_bytes({view.data(), view.size()});
      f.value = view.size();
    }
    rest_ = rest_.last(in.length());
    return f;
  } catch (const protozero::exception&) {
    return std::nullopt;
  }
}

std::optional<field> reader::next() {
  auto encoded = rest_;
  const auto f = next_lenient();
  // protozero accepts padded varints, and drops the bits that overflow.
  if (!f || take_varint(encoded) != (f->number << 3 | static_cast<unsigned>(f->type)))
    return std::nullopt;
  if ((f->type == wire::varint || f->type == wire::bytes) && take_varint(encoded) != f->value)
    return std::nullopt;
  return f;
}

void put_varint_field(bytes& out, std::uint32_t number, std::uint64_t value) {
  protozero::basic_pbf_writer<bytes>{out}.add_uint64(number, value);
}

void put_fixed64_field(bytes& out, std::uint32_t number, std::uint64_t value) {
  protozero::basic_pbf_writer<bytes>{out}.add_fixed64(number, value);
}

void put_bytes_field(bytes& out, std::uint32_t number, bytes_view data) {
  put_joined_field(out, number, data, {});
}

void put_joined_field(bytes& out, std::uint32_t number, bytes_view head, bytes_view tail) {
  protozero::basic_pbf_writer<bytes>{out}.add_bytes_vectored(number, as_text(head), as_text(tail));
}

} // namespace weir::protobuf
