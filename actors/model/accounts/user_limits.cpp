#include "actors/model/accounts/user_limits.hpp"

#include "actors/model/accounts/limits.hpp"

namespace weir::accounts {

namespace {

/// Not even the operator can end a lock in compliance mode. A year's retention fits, with the margin that backup tools
/// add to it.
constexpr std::uint64_t default_max_lock_s = 400ULL * 86'400;

std::uint64_t effective_max_lock(std::uint64_t seconds) {
  return seconds == 0 ? default_max_lock_s : seconds;
}

error beyond_user_limit(const std::string& rule, std::string value = {}, std::string limit = {}) {
  return fail(errc::forbidden, "This user " + rule + ". The operator can change that with `weir user set`.",
              std::move(value), std::move(limit));
}

} // namespace

std::string max_lock_text(std::uint64_t seconds) {
  constexpr std::uint64_t day = 86'400;
  seconds = effective_max_lock(seconds);
  return seconds % day == 0 ? std::to_string(seconds / day) + "d" : std::to_string(seconds) + "s";
}

result<user_limits> limits_of(const records::reader& state, const owner_id& owner) {
  if (is_operator(owner))
    return user_limits{.max_lock_s = max_lock_s};
  WEIR_TRY(const auto account, state.find<user>(owner));
  return account ? account->value.limits : user_limits{};
}

status check_placement(const user_limits& limits, std::uint32_t copies, storage_choice storage) {
  if (limits.cap(copies) != copies)
    return beyond_user_limit("may not have so many copies", std::to_string(copies), std::to_string(limits.max_copies));
  if (storage != storage_choice::inherit && first_choice(limits.storage, storage) != storage)
    return beyond_user_limit(storage == storage_choice::warm ? "may not use warm storage" : "may not use market deals");
  return {};
}

status check_placement(const records::reader& state, const owner_id& owner, std::uint32_t copies,
                       storage_choice storage) {
  WEIR_TRY(const auto limits, limits_of(state, owner));
  return check_placement(limits, copies, storage);
}

status check_retention(const user_limits& limits, lock_mode mode, std::uint64_t seconds) {
  if (mode == lock_mode::none)
    return {};
  if (seconds > max_lock_s)
    return fail(errc::invalid_argument, "A retention lasts at most 100 years.");
  const bool is_compliance = mode == lock_mode::compliance;
  if ((limits.denied_locks & (is_compliance ? user_limits::compliance : user_limits::governance)) != 0)
    return beyond_user_limit(is_compliance ? "may not lock in compliance mode" : "may not lock in governance mode");
  if (seconds > effective_max_lock(limits.max_lock_s))
    return beyond_user_limit("may not lock for longer than " + max_lock_text(limits.max_lock_s));
  return {};
}

status check_legal_hold(const user_limits& limits) {
  return (limits.denied_locks & user_limits::legal_hold) == 0 ? status{} : beyond_user_limit("may not set legal holds");
}

} // namespace weir::accounts
