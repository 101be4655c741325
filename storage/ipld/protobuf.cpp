#include "storage/ipld/protobuf.hpp"

#include <protozero/basic_pbf_writer.hpp>
#include <protozero/iterators.hpp>

#include <utility>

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

// protozero's `pbf_reader` refuses the reserved field numbers, which stored UnixFS nodes can have.
std::optional<field> reader::next_lenient() {
  constexpr std::uint64_t max_number = (1U << 29) - 1;
  const auto text = as_text(rest_);
  const char *at = text.data(), *end = at + text.size();
  const auto take = [&](std::uint64_t size) {
    if (size > static_cast<std::uint64_t>(end - at))
      throw protozero::end_of_buffer_exception{};
    return std::exchange(at, at + size);
  };
  try {
    const auto tag = protozero::decode_varint(&at, end);
    if (tag >> 3 == 0 || tag >> 3 > max_number)
      return std::nullopt;
    field f{static_cast<std::uint32_t>(tag >> 3), static_cast<wire>(tag & 7)};
    if (f.type == wire::varint || f.type == wire::bytes)
      f.value = protozero::decode_varint(&at, end);
    else if (f.type == wire::fixed64)
      f.value = *protozero::const_fixed_iterator<std::uint64_t>{take(8)};
    else if (f.type == wire::fixed32)
      f.value = *protozero::const_fixed_iterator<std::uint32_t>{take(4)};
    else
      return std::nullopt;
    if (f.type == wire::bytes)
      f.data = as_bytes({take(f.value), f.value});
    rest_ = rest_.last(static_cast<std::size_t>(end - at));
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
