#include "storage/car/car_skimmer.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const bytes_view car{data, size};
  for (car_skimmer skimmer{0, size}; !skimmer.done();) {
    const auto before = skimmer.offset();
    const auto found = skimmer.feed(car.subspan(before, skimmer.length()));
    if (!found)
      break;
    fuzz::require(skimmer.offset() > before);
    for (const auto& range : *found)
      fuzz::require(range.offset > before && range.offset + range.length <= skimmer.offset());
  }
  return 0;
}
