#include "actors/store/checks/probe.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto length = static_cast<std::uint32_t>(size);
  const bool is_window = verify_probe({.length = length, .car_window = true}, false, {data, size});
  const bool is_frames = verify_probe({.length = length}, false, {data, size});
  fuzz::require(is_window || !is_frames || size == 0);
  return 0;
}
