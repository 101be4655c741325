#include "actors/model/accounts/limits.hpp"

namespace weir::accounts {

status check_count(const owner_id& owner, std::uint64_t count, std::uint64_t max, std::string_view things) {
  if (count <= max || is_operator(owner))
    return {};
  return fail(errc::too_large,
              "An owner can have at most " + std::to_string(max) + " " + std::string{things} + ". Remove some first.",
              std::to_string(count), std::to_string(max));
}

status check_new_collection(const records::reader& state, const owner_id& owner) {
  WEIR_TRY(const auto used, records::read_usage(state, owner));
  return check_count(owner, used.collections + 1, max_collections, "collections");
}

status check_new_bucket(const records::reader& state, const owner_id& owner) {
  WEIR_TRY(const auto used, records::read_usage(state, owner));
  return check_count(owner, used.open_buckets + 1, max_open_buckets, "open buckets");
}

status check_place(const owner_id& owner, std::size_t own, std::size_t all, const place_limits& limits,
                   const char* message) {
  if (own >= limits.per_owner)
    return fail(errc::overloaded, message, {}, std::to_string(limits.per_owner));
  if (all < limits.shared || is_operator(owner) || (own < guaranteed_places && all < max_overcommit * limits.shared))
    return {};
  return fail(errc::overloaded, message, {}, std::to_string(limits.shared));
}

} // namespace weir::accounts
