// Remembers the results of OpenSSL's PBKDF2. The node derives its payer's key from the seed words for each use, which
// would take a tenth of a run.
#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include <dlfcn.h>
#include <openssl/evp.h>

extern "C" int PKCS5_PBKDF2_HMAC(const char* password, int password_size, const unsigned char* salt, int salt_size,
                                 int rounds, const EVP_MD* digest, int key_size, unsigned char* key) {
  using bytes = std::vector<unsigned char>;
  static std::map<std::tuple<std::string, bytes, int, int, int>, bytes> known;
  static const auto derive = reinterpret_cast<decltype(&PKCS5_PBKDF2_HMAC)>(::dlsym(RTLD_NEXT, "PKCS5_PBKDF2_HMAC"));
  auto& derived = known[{
      {password, password + password_size}, {salt, salt + salt_size}, rounds, EVP_MD_get_type(digest), key_size}];
  if (derived.empty()) {
    if (derive(password, password_size, salt, salt_size, rounds, digest, key_size, key) != 1)
      return 0;
    derived.assign(key, key + key_size);
  }
  std::ranges::copy(derived, key);
  return 1;
}
