#pragma once
// Cap'n Proto 0.9 relies on a reversed operator== that current compilers do not consider. Every target that
// links the schema includes this file before any other.
#include <kj/string.h>

namespace kj {

inline bool operator==(const char* a, const StringPtr& b) {
  return b.operator==(StringPtr{a});
}

} // namespace kj
