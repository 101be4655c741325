#pragma once
// Limits failed logins and registrations with three token buckets: for the client's address and the name together, for
// the address, and for the name. The first is the tightest, so one client cannot lock a user out.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

#include <array>
#include <map>
#include <span>
#include <string>

namespace weir::accounts {

class login_limiter {
public:
  static constexpr std::size_t max_buckets = 100'000;

  /// Counts a request for its address, before its body is read. errc::rate_limited has the seconds to wait as its
  /// `limit`.
  status begin_request(const std::string& address, unix_ms now);
  /// Then counts the attempt for its name, before its outcome is known.
  status begin(const std::string& address, const std::string& name, unix_ms now);
  /// Takes back both counts of an attempt that succeeded.
  void refund(const std::string& address, const std::string& name);

private:
  struct bucket {
    std::string key;
    std::int64_t burst, interval_ms;
  };
  /// The first is that of the address.
  static std::array<bucket, 3> buckets_of(const std::string& address, const std::string& name);
  status take(std::span<const bucket> buckets, unix_ms now);

  std::map<std::string, std::int64_t> full_at_; ///< when each bucket will have all its tokens again
};

} // namespace weir::accounts
