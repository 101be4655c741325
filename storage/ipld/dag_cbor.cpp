#include "storage/ipld/dag_cbor.hpp"

#include "storage/ipld/cbor.hpp"
#include "storage/ipld/utf8.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

namespace weir::ipld {

namespace {

bool key_before(std::string_view a, std::string_view b) {
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

/// Reads items off the front of the input.
class cbor_reader {
public:
  explicit cbor_reader(bytes_view data, bool lenient) : lenient_{lenient}, begin_{data}, rest_{data} {}

  error wrong(std::string what) const {
    return fail(errc::malformed, "Invalid DAG-CBOR: " + std::move(what) + ".",
                "offset " + std::to_string(begin_.size() - rest_.size()));
  }

  result<cbor::item_head> take_head() {
    auto h = cbor::take_head(rest_);
    if (h.problem != nullptr)
      return wrong(h.problem);
    if (!lenient_ && h.kind != cbor::simple && !cbor::is_shortest(h))
      return wrong("a number is not in its shortest form");
    return h;
  }

  result<bytes_view> take_bytes(std::uint64_t size) {
    if (size > rest_.size())
      return wrong("a length extends beyond the end of the input");
    auto out = rest_.first(size);
    rest_ = rest_.subspan(size);
    return out;
  }

  result<std::string_view> take_text(std::uint64_t size) {
    WEIR_TRY(auto raw, take_bytes(size));
    auto text = as_text(raw);
    if (!lenient_ && !valid_utf8(text))
      return wrong("a string is not valid UTF-8");
    return text;
  }

  result<cid> take_link() {
    WEIR_TRY(auto h, take_head());
    if (h.kind != cbor::byte_string)
      return wrong("a link is not a byte string");
    WEIR_TRY(auto raw, take_bytes(h.argument));
    if (raw.empty() || raw[0] != 0)
      return wrong("a link does not start with a zero byte");
    return cid::from_bytes(raw.subspan(1));
  }

  bool lenient() const { return lenient_; }
  bool done() const { return rest_.empty(); }
  std::size_t left() const { return rest_.size(); }

private:
  bool lenient_;
  bytes_view begin_;
  bytes_view rest_;
};

result<value> read_value(cbor_reader& in, std::size_t depth);

result<value> read_list(cbor_reader& in, std::uint64_t size, std::size_t depth) {
  if (size > in.left())
    return in.wrong("a list is longer than the input");
  list out;
  for (std::uint64_t i = 0; i < size; ++i) {
    WEIR_TRY(auto v, read_value(in, depth + 1));
    out.push_back(std::move(v));
  }
  return value{std::move(out)};
}

result<std::string> read_key(cbor_reader& in) {
  WEIR_TRY(auto h, in.take_head());
  if (h.kind != cbor::text_string)
    return in.wrong("a map key is not a string");
  WEIR_TRY(auto text, in.take_text(h.argument));
  return std::string{text};
}

result<value> read_map(cbor_reader& in, std::uint64_t size, std::size_t depth) {
  if (size > in.left() / 2)
    return in.wrong("a map is longer than the input");
  map out;
  for (std::uint64_t i = 0; i < size; ++i) {
    WEIR_TRY(auto key, read_key(in));
    if (!in.lenient() && !out.empty() && !key_before(out.back().first, key))
      return in.wrong("map keys are unsorted or duplicated");
    WEIR_TRY(auto v, read_value(in, depth + 1));
    out.emplace_back(std::move(key), std::move(v));
  }
  return value{std::move(out)};
}

/// Converts a float of 16 bits (RFC 8949, appendix D).
double half_float(std::uint64_t bits) {
  const auto exponent = static_cast<int>(bits >> 10 & 31);
  const auto fraction = static_cast<double>(bits & 1023);
  const double size = exponent == 31  ? HUGE_VAL
                      : exponent == 0 ? std::ldexp(fraction, -24)
                                      : std::ldexp(fraction + 1024, exponent - 25);
  return (bits & 0x8000) != 0 ? -size : size;
}

result<value> read_simple(cbor_reader& in, const cbor::item_head& h) {
  if (in.lenient() && h.info == 23) // undefined
    return value{};
  if (in.lenient() && h.info == 25)
    return value{half_float(h.argument)};
  if (in.lenient() && h.info == 26)
    return value{double{std::bit_cast<float>(static_cast<std::uint32_t>(h.argument))}};
  switch (h.info) {
  case 20:
    return value{false};
  case 21:
    return value{true};
  case 22:
    return value{};
  case 27: {
    auto number = std::bit_cast<double>(h.argument);
    if (!in.lenient() && !std::isfinite(number))
      return in.wrong("NaN and infinities are not allowed");
    return value{number};
  }
  default:
    return in.wrong("a simple value is not allowed");
  }
}

result<value> read_value(cbor_reader& in, std::size_t depth) {
  if (depth > max_depth)
    return fail(errc::too_large, "The value is nested too deeply.", {}, std::to_string(max_depth) + " levels");
  WEIR_TRY(auto h, in.take_head());
  switch (h.kind) {
  case cbor::unsigned_int:
    return value{integer{false, h.argument}};
  case cbor::negative_int:
    return value{integer{true, h.argument}};
  case cbor::byte_string: {
    WEIR_TRY(auto raw, in.take_bytes(h.argument));
    return value{to_bytes(raw)};
  }
  case cbor::text_string: {
    WEIR_TRY(auto text, in.take_text(h.argument));
    return value{std::string{text}};
  }
  case cbor::array:
    return read_list(in, h.argument, depth);
  case cbor::table:
    return read_map(in, h.argument, depth);
  case cbor::tag: {
    if (h.argument != cbor::link_tag)
      return in.wrong("only tag 42 is allowed");
    WEIR_TRY(auto link, in.take_link());
    return value{std::move(link)};
  }
  default:
    return read_simple(in, h);
  }
}

// ---------------------------------------------------------------- writing

status write_value(bytes& out, const value& v, std::size_t depth);

struct cbor_writer {
  bytes& out;
  std::size_t depth;

  status operator()(std::monostate) const { return constant(0xf6); }
  status operator()(bool b) const { return constant(b ? 0xf5 : 0xf4); }
  status operator()(const integer& n) const {
    cbor::put_head(out, n.negative ? cbor::negative_int : cbor::unsigned_int, n.magnitude);
    return {};
  }
  status operator()(double d) const {
    if (!std::isfinite(d))
      return fail(errc::invalid_argument, "DAG-CBOR does not allow NaN or infinities.");
    out.push_back(0xfb);
    auto bits = std::bit_cast<std::uint64_t>(d);
    for (int shift = 56; shift >= 0; shift -= 8)
      out.push_back(static_cast<std::uint8_t>(bits >> shift));
    return {};
  }
  status operator()(const std::string& s) const {
    if (!valid_utf8(s))
      return fail(errc::invalid_argument, "A DAG-CBOR string must be valid UTF-8.");
    cbor::put_string(out, cbor::text_string, as_bytes(s));
    return {};
  }
  status operator()(const bytes& b) const {
    cbor::put_string(out, cbor::byte_string, b);
    return {};
  }
  status operator()(const cid& c) const {
    cbor::put_link(out, c);
    return {};
  }
  status operator()(const list& l) const {
    cbor::put_head(out, cbor::array, l.size());
    for (const auto& item : l)
      WEIR_CHECK(write_value(out, item, depth + 1));
    return {};
  }
  status operator()(const map& m) const {
    std::vector<const map::value_type*> sorted;
    for (const auto& entry : m)
      sorted.push_back(&entry);
    std::sort(sorted.begin(), sorted.end(), [](auto* a, auto* b) { return key_before(a->first, b->first); });
    cbor::put_head(out, cbor::table, sorted.size());
    for (std::size_t i = 0; i < sorted.size(); ++i) {
      if (i > 0 && sorted[i]->first == sorted[i - 1]->first)
        return fail(errc::invalid_argument, "A map has a duplicate key.", sorted[i]->first);
      WEIR_CHECK((*this)(sorted[i]->first));
      WEIR_CHECK(write_value(out, sorted[i]->second, depth + 1));
    }
    return {};
  }

private:
  status constant(std::uint8_t byte) const {
    out.push_back(byte);
    return {};
  }
};

status write_value(bytes& out, const value& v, std::size_t depth) {
  if (depth > max_depth)
    return fail(errc::too_large, "The value is nested too deeply.", {}, std::to_string(max_depth) + " levels");
  return std::visit(cbor_writer{out, depth}, v.is);
}

result<value> decode(bytes_view data, bool lenient) {
  cbor_reader in{data, lenient};
  WEIR_TRY(auto v, read_value(in, 0));
  if (!in.done())
    return in.wrong("data follows the value");
  return v;
}

} // namespace

result<value> decode_dag_cbor(bytes_view data) {
  return decode(data, false);
}

result<value> decode_lenient_cbor(bytes_view data) {
  return decode(data, true);
}

result<bytes> encode_dag_cbor(const value& v) {
  bytes out;
  WEIR_CHECK(write_value(out, v, 0));
  return out;
}

status dag_cbor_links(bytes_view data, const std::function<void(const cid&)>& found) {
  WEIR_TRY(auto v, decode(data, true));
  for_each_link(v, found);
  return {};
}

} // namespace weir::ipld
