#include "actors/accounts/users/passwords.hpp"

#include <array>
#include <cstdlib>
#include <set>

#include <argon2.h>
#include <utf8proc.h>

namespace weir::accounts {

namespace {

/// Each hash records these parameters, so they can be raised without breaking stored passwords.
constexpr std::uint32_t argon2_passes = 2, argon2_memory_kib = 19 * 1024, argon2_lanes = 1;

using password_salt = std::array<std::uint8_t, 16>;

result<std::string> argon2id(const std::string& password, const password_salt& salt) {
  constexpr std::size_t digest_size = 32;
  std::array<char, 128> encoded{};
  const int code =
      argon2id_hash_encoded(argon2_passes, argon2_memory_kib, argon2_lanes, password.data(), password.size(),
                            salt.data(), salt.size(), digest_size, encoded.data(), encoded.size());
  if (code != ARGON2_OK)
    return fail(errc::internal, std::string{"The password cannot be hashed: "} + argon2_error_message(code) + ".");
  return std::string{encoded.data()};
}

/// `form` is UTF8PROC_COMPOSE or UTF8PROC_DECOMPOSE. Text that is not UTF-8 stays as it is.
std::string normalized_password(const std::string& password, utf8proc_option_t form) {
  utf8proc_uint8_t* mapped = nullptr;
  const auto size = utf8proc_map(as_bytes(password).data(), static_cast<utf8proc_ssize_t>(password.size()), &mapped,
                                 static_cast<utf8proc_option_t>(form | UTF8PROC_STABLE));
  const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owned{mapped, &std::free};
  return size < 0 ? password : std::string{as_text(bytes_view{mapped, static_cast<std::size_t>(size)})};
}

template <class T>
task<T> run_on_password_lane(const request_context& c, std::function<result<T>()> work) {
  WEIR_AWAIT_RESULT(auto outcome, c.run_blocking(pool_lane::password, std::move(work)));
  if (!outcome && outcome.error().code == errc::overloaded)
    co_return fail(errc::overloaded, "Too many passwords are waiting to be checked. Retry later.");
  co_return outcome;
}

} // namespace

status check_password(const std::string& password) {
  if (password.size() < 8 || password.size() > 1024)
    return fail(errc::invalid_argument, "`password` must have 8 to 1024 bytes.", {}, "8 to 1024");
  return {};
}

task<std::string> hash_password(const request_context& c, const std::string& password) {
  WEIR_CHECK(check_password(password));
  password_salt salt{};
  c.env().world.random(salt);
  return run_on_password_lane<std::string>(
      c, [password, salt] { return argon2id(normalized_password(password, UTF8PROC_COMPOSE), salt); });
}

task<bool> verify_password(const request_context& c, const std::string& password, const std::string& hash) {
  return run_on_password_lane<bool>(c, [password, hash]() -> result<bool> {
    for (const auto& form : std::set{password, normalized_password(password, UTF8PROC_COMPOSE),
                                     normalized_password(password, UTF8PROC_DECOMPOSE)}) {
      if (hash.empty())
        WEIR_CHECK(argon2id(form, {}));
      else if (argon2id_verify(hash.c_str(), form.data(), form.size()) == ARGON2_OK)
        return true;
    }
    return false;
  });
}

} // namespace weir::accounts
