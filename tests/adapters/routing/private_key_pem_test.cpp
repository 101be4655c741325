#include "adapters/routing/private_key_pem.hpp"

#include "adapters/routing/keyring.hpp"

#include <gtest/gtest.h>

namespace weir::routing {
namespace {

std::string as_pem(const std::string& base64) {
  const std::string label = "PRIVATE KEY-----\n";
  return "-----BEGIN " + label + base64 + "\n-----END " + label;
}

/// The example of RFC 8410, section 10.3.
TEST(private_key_pem, converts_an_ed25519_key_both_ways_and_refuses_others) {
  const auto pem = as_pem("MC4CAQAwBQYDK2VwBCIEINTuctv5E1hK1bbY8fdp+K06/nwoy/HU++CXqI9EdVhC");
  const auto key = private_key_from_pem(pem);
  ASSERT_TRUE(key);
  EXPECT_TRUE(name_of_private_key(*key));
  EXPECT_EQ(private_key_to_pem(*key).value_or(""), pem);
  std::string as_utf16 = "\xff\xfe"; // PowerShell's `>` saves it so.
  for (const char c : pem)
    as_utf16.append({c, '\0'});
  EXPECT_EQ(private_key_from_pem(as_utf16).value_or({}), *key);
  const auto x25519 = as_pem("MC4CAQAwBQYDK2VuBCIEINTuctv5E1hK1bbY8fdp+K06/nwoy/HU++CXqI9EdVhC");
  for (const auto& text : {x25519, pem.substr(0, 60), std::string{}})
    EXPECT_EQ(private_key_from_pem(text).error().code, errc::invalid_argument);
  EXPECT_FALSE(private_key_to_pem(as_bytes("short")));
}

} // namespace
} // namespace weir::routing
