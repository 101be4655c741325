#pragma once
// Limits failed logins and registrations with three token buckets: for the client's address and the name together, for
// the address, and for the name. The first is the tightest, so one client cannot lock a user out. HTTP thread only.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

#include <map>
#include <string>

namespace weir::api {

class login_limiter {
public:
  static constexpr std::size_t max_buckets = 100'000;

  /// Counts an attempt before its outcome is known. errc::rate_limited has the seconds to wait as its `limit`.
  status begin(const std::string& address, const std::string& name, unix_ms now);
  /// Takes back an attempt that succeeded.
  void refund(const std::string& address, const std::string& name);

private:
  std::map<std::string, std::int64_t> full_at_; ///< when each bucket will have all its tokens again
};

} // namespace weir::api
