#include "adapters/http/stream_framing.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  for (const char* format : {"tar", "car", "records"}) {
    auto whole = http::stream_framing::of(format);
    if (!whole)
      __builtin_trap();
    auto split = *whole;
    whole->advance({data, size});
    for (std::size_t at = 0; at < size; ++at)
      split.advance({data + at, 1});
    fuzz::require(whole->is_cut() == split.is_cut() && whole->is_between_entries() == split.is_between_entries());
    (void)whole->failure_suffix();
  }
  return 0;
}
