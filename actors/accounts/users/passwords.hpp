#pragma once
// Hashes and verifies passwords with Argon2id. One hash takes 19 MiB and tens of milliseconds, so the work runs on the
// pool's lane for passwords. errc::overloaded when too many wait there.
//
// A password is hashed in Unicode's composed form (NFC), as RFC 8265 recommends.
#include "actors/support/service/service.hpp"

namespace weir::accounts {

/// errc::invalid_argument unless the password has 8 to 1024 bytes. The error does not repeat it.
status check_password(const std::string& password);

task<std::string> hash_password(const request_context& c, const std::string& password);
/// An empty `hash` matches nothing, and takes as long as any other. A hash of an earlier release is of the bytes that
/// were sent, so those and the decomposed form (NFD) are tried too.
task<bool> verify_password(const request_context& c, const std::string& password, const std::string& hash);

} // namespace weir::accounts
