#pragma once
// UTF-8 as RFC 3629 has it: no overlong forms, no surrogates, at most U+10FFFF.
#include "messages/types/text.hpp"

#include <cstdint>
#include <string_view>

namespace weir::ipld {

inline bool valid_utf8(std::string_view text) {
  return is_utf8(text);
}

} // namespace weir::ipld
