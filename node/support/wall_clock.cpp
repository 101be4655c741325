#include "node/support/wall_clock.hpp"

#include "messages/types/units.hpp"

#include <chrono>
#include <cstdlib>

namespace weir {

namespace {

std::int64_t devnet_clock_error_ms() {
  const char* variable = std::getenv("WEIR_DEVNET_CLOCK_ERROR");
  auto text = std::string_view{variable != nullptr ? variable : "0"};
  const std::int64_t sign = text.starts_with('-') ? -1 : 1;
  text.remove_prefix(text.starts_with('-') || text.starts_with('+') ? 1 : 0);
  return sign * static_cast<std::int64_t>(parse_seconds(text).value_or(0)) * 1000;
}

} // namespace

unix_ms wall_clock() {
  auto now = std::chrono::system_clock::now().time_since_epoch();
  return unix_ms{std::chrono::duration_cast<std::chrono::milliseconds>(now).count()};
}

std::int64_t devnet_clock_offset_ms() {
  const char* text = std::getenv("WEIR_DEVNET_CLOCK_OFFSET");
  return static_cast<std::int64_t>(text != nullptr ? parse_seconds(text).value_or(0) : 0) * 1000;
}

std::function<unix_ms()> devnet_clock() {
  return [offset = devnet_clock_offset_ms() + devnet_clock_error_ms()] { return unix_ms{wall_clock().value + offset}; };
}

epoch wall_epoch() {
  return epoch{(wall_clock().value / 1000 - mainnet_genesis) / epoch_seconds};
}

} // namespace weir
