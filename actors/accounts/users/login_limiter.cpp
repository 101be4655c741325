#include "actors/accounts/users/login_limiter.hpp"

#include <algorithm>

namespace weir::accounts {

std::array<login_limiter::bucket, 3> login_limiter::buckets_of(const std::string& address, const std::string& name) {
  const auto from = address.substr(0, 64), user = name.substr(0, 64);
  return {{{from, 50, 2'000}, {from + '\n' + user, 5, 60'000}, {'\n' + user, 50, 10'000}}};
}

status login_limiter::begin_request(const std::string& address, unix_ms now) {
  const auto buckets = buckets_of(address, {});
  return take(std::span{buckets}.first(1), now);
}

status login_limiter::begin(const std::string& address, const std::string& name, unix_ms now) {
  const auto buckets = buckets_of(address, name);
  return take(std::span{buckets}.subspan(1), now);
}

status login_limiter::take(std::span<const bucket> buckets, unix_ms now) {
  std::int64_t wait = 0;
  for (const auto& b : buckets)
    if (const auto found = full_at_.find(b.key); found != full_at_.end())
      wait = std::max(wait, found->second - (b.burst - 1) * b.interval_ms - now.value);
  if (wait == 0 && full_at_.size() >= max_buckets) {
    std::erase_if(full_at_, [now](const auto& entry) { return entry.second <= now.value; });
    wait = full_at_.size() >= max_buckets ? buckets[0].interval_ms : 0;
  }
  if (wait > 0) {
    const auto seconds = std::to_string((wait + 999) / 1000);
    return fail(errc::rate_limited, "Too many attempts have failed. Try again in " + seconds + " seconds.", {},
                seconds);
  }
  for (const auto& b : buckets) {
    auto& full_at = full_at_[b.key];
    full_at = std::max(full_at, now.value) + b.interval_ms;
  }
  return {};
}

void login_limiter::refund(const std::string& address, const std::string& name) {
  for (const auto& b : buckets_of(address, name))
    if (const auto found = full_at_.find(b.key); found != full_at_.end())
      found->second -= b.interval_ms;
}

} // namespace weir::accounts
