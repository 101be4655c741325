// The record of a pin in Kubo's datastore.
#include "storage/kubo/repository.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (const auto pin = kubo::decode_pin({data, size}))
    fuzz::require(cid::parse(pin->root.text()).value_or({}) == pin->root && pin->name.size() < size);
  return 0;
}
