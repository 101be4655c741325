#pragma once
// What a client signs when it asks a provider for a deal's state.
#include "messages/types/bytes.hpp"
#include "messages/types/ids.hpp"

namespace weir {

/// The 16 bytes that the text of a UUID stands for; none when it is not one.
inline bytes uuid_bytes(const deal_uuid& id) {
  std::string digits;
  for (char c : id.value)
    if (c != '-')
      digits.push_back(c);
  return from_hex(digits).value_or(bytes{});
}

} // namespace weir
