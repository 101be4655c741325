#include "tests/sim/system/entropy.hpp"

#include <random>

#include <openssl/rand.h>
#include <sys/random.h>

namespace {

constinit weir::sim::dice entropy_dice;

} // namespace

void weir::sim::seed_entropy(dice source) {
  entropy_dice = source;
}

// NOLINTNEXTLINE(bugprone-reserved-identifier,bugprone-std-namespace-modification): it replaces the library's
std::random_device::result_type std::random_device::_M_getval() {
  return static_cast<result_type>(entropy_dice.next());
}

extern "C" {

ssize_t getrandom(void* into, std::size_t size, unsigned) {
  entropy_dice.fill(into, size);
  return static_cast<ssize_t>(size);
}
int getentropy(void* into, std::size_t size) {
  entropy_dice.fill(into, size);
  return 0;
}
int RAND_bytes(unsigned char* into, int size) {
  entropy_dice.fill(into, static_cast<std::size_t>(size));
  return 1;
}
int RAND_priv_bytes(unsigned char* into, int size) {
  return RAND_bytes(into, size);
}
}
