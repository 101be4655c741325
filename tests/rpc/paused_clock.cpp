#include "tests/rpc/paused_clock.hpp"

#include <atomic>

namespace weir::test {
namespace {

std::atomic<std::int64_t> paused_ms{0}; // 0 while the clock runs

} // namespace

// The linker's --wrap option, in tests/CMakeLists.txt, routes calls of wall_clock() through these.
unix_ms real_wall_clock() asm("__real__ZN4weir10wall_clockEv");
unix_ms wrapped_wall_clock() asm("__wrap__ZN4weir10wall_clockEv");

unix_ms wrapped_wall_clock() {
  const auto paused = paused_ms.load();
  return paused != 0 ? unix_ms{paused} : real_wall_clock();
}

paused_clock::paused_clock() {
  paused_ms = paused_at_.value;
}

void paused_clock::resume() {
  paused_ms = 0;
}

} // namespace weir::test
