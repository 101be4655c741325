#include "storage/filecoin/cbor.hpp"

#include "storage/ipld/cbor.hpp"
#include "storage/ipld/utf8.hpp"

#include <limits>

namespace weir::filecoin {

namespace {

constexpr std::uint64_t simple_false = 20, simple_true = 21, simple_null = 22;
constexpr int max_depth = 32;

} // namespace

void cbor_writer::head(unsigned major, std::uint64_t value) {
  cbor::put_head(out_, major, value);
}

void cbor_writer::integer(std::int64_t value) {
  if (value < 0)
    head(cbor::negative_int, static_cast<std::uint64_t>(-(value + 1)));
  else
    head(cbor::unsigned_int, static_cast<std::uint64_t>(value));
}

void cbor_writer::byte_string(bytes_view data) {
  cbor::put_string(out_, cbor::byte_string, data);
}

void cbor_writer::text(std::string_view value) {
  cbor::put_string(out_, cbor::text_string, as_bytes(value));
}

void cbor_writer::link(const cid& target) {
  cbor::put_link(out_, target);
}

void cbor_writer::link_or_null(const cid& target) {
  if (target.empty())
    null();
  else
    link(target);
}

void cbor_reader::refuse(std::string_view why) {
  refuse(fail(errc::malformed, "Invalid CBOR: " + std::string{why} + "."));
}

void cbor_reader::refuse(error why) {
  if (ok())
    error_ = std::move(why);
  rest_ = {};
}

status cbor_reader::finish() {
  if (ok() && !rest_.empty())
    refuse("it has trailing bytes");
  if (!ok())
    return error_;
  return {};
}

cbor_reader::header cbor_reader::head() {
  const auto h = cbor::take_head(rest_);
  if (h.problem == nullptr && cbor::is_shortest(h))
    return {h.kind, h.argument};
  refuse(h.problem != nullptr ? h.problem : "a number is not in its shortest form");
  return {cbor::simple, 0};
}

std::uint64_t cbor_reader::expect(unsigned major, const char* what) {
  auto h = head();
  if (ok() && h.major != major)
    refuse(std::string{what} + " was expected");
  return ok() ? h.value : 0;
}

std::size_t cbor_reader::count(unsigned major, const char* what) {
  auto n = expect(major, what);
  if (n > cbor_max_elements)
    refuse(fail(errc::too_large, std::string{what} + " has too many elements", std::to_string(n),
                std::to_string(cbor_max_elements)));
  return ok() ? n : 0;
}

bytes_view cbor_reader::string(unsigned major, const char* what, std::size_t max) {
  auto size = expect(major, what);
  if (size > max)
    refuse(fail(errc::too_large, std::string{what} + " is too long", std::to_string(size), std::to_string(max)));
  else if (size > rest_.size())
    refuse("it is truncated");
  if (!ok())
    return {};
  auto out = rest_.first(size);
  rest_ = rest_.subspan(size);
  return out;
}

std::size_t cbor_reader::array() {
  return count(cbor::array, "an array");
}

void cbor_reader::array(std::size_t elements) {
  if (array() != elements && ok())
    refuse("an array of " + std::to_string(elements) + " elements was expected");
}

std::size_t cbor_reader::map() {
  return count(cbor::table, "a map");
}

std::uint64_t cbor_reader::uint() {
  return expect(cbor::unsigned_int, "a non-negative integer");
}

std::int64_t cbor_reader::integer() {
  auto h = head();
  if (ok() && (h.major > cbor::negative_int || h.value > std::numeric_limits<std::int64_t>::max()))
    refuse("a 64-bit integer was expected");
  if (!ok())
    return 0;
  auto value = static_cast<std::int64_t>(h.value);
  return h.major == cbor::negative_int ? -1 - value : value;
}

bool cbor_reader::boolean() {
  auto value = expect(cbor::simple, "true or false");
  if (ok() && value != simple_false && value != simple_true)
    refuse("true or false was expected");
  return ok() && value == simple_true;
}

bytes_view cbor_reader::byte_string(std::size_t max) {
  return string(cbor::byte_string, "a byte string", max);
}

std::string_view cbor_reader::text(std::size_t max) {
  auto out = string(cbor::text_string, "a text string", max);
  if (!ipld::valid_utf8(as_text(out))) {
    refuse("a text string is not valid UTF-8");
    return {};
  }
  return as_text(out);
}

cid cbor_reader::link() {
  if (expect(cbor::tag, "a link") != cbor::link_tag && ok())
    refuse("a link was expected");
  auto data = byte_string(max_digest_size + 64);
  if (ok() && (data.empty() || data[0] != 0))
    refuse("a link does not start with a zero byte");
  if (!ok())
    return {};
  auto parsed = cid::from_bytes(data.subspan(1));
  if (!parsed)
    refuse(parsed.error());
  return parsed ? *parsed : cid{};
}

cid cbor_reader::link_or_null() {
  return take_null() ? cid{} : link();
}

address cbor_reader::addr() {
  auto data = byte_string(64);
  if (!ok())
    return {};
  auto parsed = address::from_bytes(data);
  if (!parsed)
    refuse(parsed.error());
  return parsed ? *parsed : address{};
}

token_amount cbor_reader::amount() {
  auto data = byte_string(128);
  if (!ok())
    return {};
  auto parsed = token_amount::from_chain(data);
  if (!parsed)
    refuse(parsed.error());
  return parsed ? *parsed : token_amount{};
}

bool cbor_reader::take_null() {
  if (rest_.empty() || rest_[0] != (cbor::simple << 5 | simple_null))
    return false;
  rest_ = rest_.subspan(1);
  return true;
}

bytes_view cbor_reader::item() {
  auto before = rest_;
  skip();
  return ok() ? before.first(before.size() - rest_.size()) : bytes_view{};
}

void cbor_reader::skip() {
  skip(max_depth);
}

void cbor_reader::skip(int depth) {
  if (depth == 0)
    return refuse("it is nested too deeply");
  auto before = rest_;
  auto h = head();
  if (!ok())
    return;
  std::uint64_t inner = 0;
  switch (h.major) {
  case cbor::byte_string:
  case cbor::text_string:
    rest_ = before;
    string(h.major, "a string", cbor_max_bytes);
    return;
  case cbor::array:
    inner = h.value;
    break;
  case cbor::table:
    inner = h.value > cbor_max_elements ? h.value : h.value * 2;
    break;
  case cbor::tag:
    inner = 1;
    break;
  case cbor::simple:
    if (h.value < simple_false || h.value > simple_null)
      refuse("a simple value is unknown");
    return;
  default:
    return;
  }
  if (inner > 2 * cbor_max_elements)
    return refuse("it has too many elements");
  for (std::uint64_t i = 0; i < inner && ok(); ++i)
    skip(depth - 1);
}

bytes cbor_text(std::string_view text) {
  cbor_writer out;
  out.text(text);
  return out.take();
}

bytes cbor_uint(std::uint64_t value) {
  cbor_writer out;
  out.uint(value);
  return out.take();
}

} // namespace weir::filecoin
