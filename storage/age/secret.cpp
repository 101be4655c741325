#include "storage/age/secret.hpp"

#include <openssl/crypto.h>

namespace weir::age {

void wipe(std::span<std::uint8_t> memory) {
  if (!memory.empty())
    OPENSSL_cleanse(memory.data(), memory.size());
}

void wipe(std::string& text) {
  OPENSSL_cleanse(text.data(), text.size());
  text.clear();
}

} // namespace weir::age
