#pragma once
// Hashes and verifies passwords with Argon2id. One hash takes 19 MiB and tens of milliseconds, so the work runs on
// libuv's pool, one password at a time. HTTP thread only.
//
// A password is hashed in Unicode's composed form (NFC), as RFC 8265 recommends.
#include "node/operations/core/reply.hpp"

#include <deque>

namespace weir::loop {
class uv_loop;
}

namespace weir::api {

/// errc::invalid_argument unless the password has 8 to 1024 bytes. The error does not repeat it.
status check_password(const std::string& password);

class password_hasher : public std::enable_shared_from_this<password_hasher> {
public:
  static constexpr std::size_t max_waiting = 64;

  explicit password_hasher(loop::uv_loop& loop) : loop_{loop} {}

  /// Both follow the rule of handlers, and return errc::overloaded when `max_waiting` passwords wait.
  status hash(const std::string& password, const reply<std::string>& done);
  /// An empty `hash` matches nothing, and takes as long as any other. A hash of an earlier release is of the bytes that
  /// were sent, so those and the decomposed form (NFD) are tried too.
  status verify(const std::string& password, const std::string& hash, const reply<bool>& done);

private:
  struct job {
    std::function<void()> work, then;
  };
  template <class T, class Work>
  status enqueue(const reply<T>& done, Work work);
  void run_first();

  loop::uv_loop& loop_;
  std::deque<job> jobs_; ///< the first one is running
};

} // namespace weir::api
