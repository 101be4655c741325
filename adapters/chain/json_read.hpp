#pragma once
// Strict reading of Lotus' JSON shapes: amounts are decimal
// strings, CIDs {"/": "…"}, bytes padded base64, absent lists null. What does
// not fit throws `bad_json`, which `decoding` turns into errc::protocol, so
// that it never leaves this room.
#include "adapters/json/external.hpp"
#include "messages/types/address.hpp"
#include "messages/types/cid.hpp"
#include "messages/types/ids.hpp"
#include "messages/types/token_amount.hpp"

#include <functional>
#include <memory>
#include <string>

namespace weir::lotus {

/// A parsed answer that several may look at.
using json_ptr = std::shared_ptr<const json::value>;

struct bad_json {
  std::string why;
};

const json::value& member(const json::value& object, const char* name);
/// Null when the member is missing or null.
const json::value* optional_member(const json::value& object, const char* name);
/// Of an array; nothing to do for null.
void for_each(const json::value& array, const std::function<void(const json::value&)>& what);

std::string read_text(const json::value& j);
std::uint64_t read_uint(const json::value& j);
std::int64_t read_int(const json::value& j);
bool read_bool(const json::value& j);
epoch read_epoch(const json::value& j);
token_amount read_amount(const json::value& j);
address read_address(const json::value& j);
cid read_cid(const json::value& j);
/// Null is empty.
bytes read_base64(const json::value& j);

/// At most so many characters, nothing but printable ones: for words of a
/// stranger in our errors.
std::string printable(std::string_view text, std::size_t limit = 500);

error bad_answer(const std::string& why);

/// Calls `read` and turns `bad_json` into errc::protocol.
template <class Read>
auto decoding(Read read) -> result<decltype(read())> {
  try {
    return read();
  } catch (const bad_json& e) {
    return bad_answer(e.why);
  }
}

} // namespace weir::lotus
