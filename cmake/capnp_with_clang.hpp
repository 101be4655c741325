#pragma once
// Cap'n Proto 0.9 relies on a reversed operator== that GCC 12 finds and Clang does not. The fuzzers' build and
// clang-tidy include this file before any other.
#include <kj/string.h>

namespace kj {

inline bool operator==(const char* a, const StringPtr& b) {
  return b.operator==(StringPtr{a});
}

} // namespace kj
