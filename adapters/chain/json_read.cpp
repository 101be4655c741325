#include "adapters/chain/json_read.hpp"

#include "messages/types/base64.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::lotus {

namespace {

/// The value, or `bad_json` with the reason and the offending JSON.
template <class T>
T need(result<T> r, const json::value& from) {
  if (!r)
    throw bad_json{"cannot parse " + printable(from.dump(), 100) + ": " + r.error().message};
  return *std::move(r);
}

[[noreturn]] void expected(const char* what, const json::value& got) {
  throw bad_json{std::string{"expected "} + what + ", got " + printable(got.dump(), 100)};
}

} // namespace

const json::value& member(const json::value& object, const char* name) {
  if (!object.is_object())
    expected("an object", object);
  const auto* found = json::find_member(object, name);
  if (!found)
    throw bad_json{std::string{"the field "} + name + " is missing"};
  return *found;
}

const json::value* optional_member(const json::value& object, const char* name) {
  if (!object.is_object())
    expected("an object", object);
  const auto& found = object[name];
  return found.is_null() ? nullptr : &found;
}

void for_each(const json::value& array, const std::function<void(const json::value&)>& what) {
  if (array.is_null())
    return;
  if (!array.is_array())
    expected("an array", array);
  for (auto& element : array.items)
    what(element);
}

std::string read_text(const json::value& j) {
  if (!j.is_string())
    expected("a string", j);
  return j.text;
}

std::uint64_t read_uint(const json::value& j) {
  auto number = json::strict_u64(j);
  if (!number)
    expected("a non-negative integer", j);
  return *number;
}

std::int64_t read_int(const json::value& j) {
  auto number = json::strict_i64(j);
  if (!number)
    expected("a 64-bit integer", j);
  return *number;
}

bool read_bool(const json::value& j) {
  if (!json::is_boolean(j))
    expected("true or false", j);
  return j.flag;
}

epoch read_epoch(const json::value& j) {
  return epoch{read_int(j)};
}

token_amount read_amount(const json::value& j) {
  return need(token_amount::parse(read_text(j)), j);
}

address read_address(const json::value& j) {
  return need(filecoin::parse_address(read_text(j)), j);
}

cid read_cid(const json::value& j) {
  return need(cid::parse(read_text(member(j, "/"))), j);
}

bytes read_base64(const json::value& j) {
  if (j.is_null())
    return {};
  return need(base64_decode(read_text(j)), j);
}

std::string printable(std::string_view text, std::size_t limit) {
  std::string out{text.substr(0, limit)};
  for (auto& c : out)
    if (static_cast<unsigned char>(c) < ' ' || c == '\x7f')
      c = ' ';
  return text.size() > limit ? out + "…" : out;
}

error bad_answer(const std::string& why) {
  return fail(errc::protocol, "The chain node's response is invalid: " + why);
}

} // namespace weir::lotus
