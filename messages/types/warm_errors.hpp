#pragma once
#include "messages/types/result.hpp"

namespace weir::warm {

/// Whether a getter of the contracts has reverted or returned something else than expected, as after an upgrade. Unlike
/// a failure of the chain node, a retry does not help, and the other getters may still work. An unexpected reply has
/// the signature as its `value`.
inline bool is_broken_getter(const error& e) {
  return e.code == errc::precondition || (e.code == errc::protocol && e.value.ends_with(')'));
}

/// For an answer that the caller can do without. Any other error stays.
template <class T>
result<T> unless_broken(result<T> answer, T fallback = {}) {
  if (!answer && is_broken_getter(answer.error()))
    return fallback;
  return answer;
}

} // namespace weir::warm
