#include "node/support/wall_clock.hpp"

#include "messages/types/units.hpp"

#include <chrono>
#include <cstdlib>

namespace weir {

unix_ms wall_clock() {
  auto now = std::chrono::system_clock::now().time_since_epoch();
  return unix_ms{std::chrono::duration_cast<std::chrono::milliseconds>(now).count()};
}

std::function<unix_ms()> devnet_clock() {
  const char* text = std::getenv("WEIR_DEVNET_CLOCK_OFFSET");
  const auto seconds = text != nullptr ? parse_seconds(text).value_or(0) : 0;
  return [offset = static_cast<std::int64_t>(seconds) * 1000] { return unix_ms{wall_clock().value + offset}; };
}

epoch wall_epoch() {
  return epoch{(wall_clock().value / 1000 - mainnet_genesis) / epoch_seconds};
}

} // namespace weir
