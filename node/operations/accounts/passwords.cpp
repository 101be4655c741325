#include "node/operations/accounts/passwords.hpp"

#include "adapters/loop/aside.hpp"
#include "node/runtime/startup/first_start.hpp"

#include <array>
#include <cstdlib>
#include <optional>
#include <set>

#include <argon2.h>
#include <utf8proc.h>

namespace weir::api {

namespace {

/// Each hash records these parameters, so they can be raised without breaking stored passwords.
constexpr std::uint32_t argon2_passes = 2, argon2_memory_kib = 19 * 1024, argon2_lanes = 1;

result<std::string> argon2id(const std::string& password) {
  constexpr std::size_t digest_size = 32;
  std::array<std::uint8_t, 16> salt{};
  fill_random(salt);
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

} // namespace

status check_password(const std::string& password) {
  if (password.size() < 8 || password.size() > 1024)
    return fail(errc::invalid_argument, "`password` must have 8 to 1024 bytes.", {}, "8 to 1024");
  return {};
}

template <class T, class Work>
status password_hasher::enqueue(const reply<T>& done, Work work) {
  if (jobs_.size() >= max_waiting)
    return fail(errc::overloaded, "Too many passwords are waiting to be checked. Retry later.");
  auto outcome = std::make_shared<std::optional<result<T>>>();
  jobs_.push_back({[outcome, work] { outcome->emplace(work()); }, [outcome, done] { done(**outcome); }});
  if (jobs_.size() == 1)
    run_first();
  return {};
}

void password_hasher::run_first() {
  loop::aside(loop_, jobs_.front().work, [self = shared_from_this()] {
    const auto then = std::move(self->jobs_.front().then);
    self->jobs_.pop_front();
    if (!self->jobs_.empty())
      self->run_first();
    then();
  });
}

status password_hasher::hash(const std::string& password, const reply<std::string>& done) {
  WEIR_CHECK(check_password(password));
  return enqueue(done, [password] { return argon2id(normalized_password(password, UTF8PROC_COMPOSE)); });
}

status password_hasher::verify(const std::string& password, const std::string& hash, const reply<bool>& done) {
  return enqueue(done, [password, hash]() -> result<bool> {
    for (const auto& form : std::set{password, normalized_password(password, UTF8PROC_COMPOSE),
                                     normalized_password(password, UTF8PROC_DECOMPOSE)}) {
      if (hash.empty())
        WEIR_CHECK(argon2id(form));
      else if (argon2id_verify(hash.c_str(), form.data(), form.size()) == ARGON2_OK)
        return true;
    }
    return false;
  });
}

} // namespace weir::api
