// The attributes that an entry records for a synced file.
#include "storage/import/extra_attributes.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (const auto parsed = extra_attributes::parse(as_text(bytes_view{data, size}))) {
    const auto again = extra_attributes::parse(parsed->text());
    fuzz::require(again && again->text() == parsed->text() && again->xattrs == parsed->xattrs);
  }
  return 0;
}
