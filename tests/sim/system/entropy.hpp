#pragma once
// The random bytes of the kernel, of OpenSSL and of std::random_device, which become keys and identifiers.
#include "tests/sim/system/dice.hpp"

namespace weir::sim {

void seed_entropy(dice source);

} // namespace weir::sim
