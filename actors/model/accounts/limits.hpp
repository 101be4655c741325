#pragma once
// The limits on the number of things that one owner has. The operator has none of them.
#include "storage/records/groups/usage.hpp"

namespace weir::accounts {

inline constexpr std::uint64_t max_collections = 1000;
inline constexpr std::uint64_t max_entries = 10'000'000;
inline constexpr std::uint64_t max_open_buckets = 1000;
inline constexpr std::uint64_t max_multipart_uploads = 1000;

inline bool is_operator(const owner_id& owner) {
  return owner.value == "local";
}

/// errc::too_large if `count` things, such as "collections", are more than the owner may have.
status check_count(const owner_id& owner, std::uint64_t count, std::uint64_t max, std::string_view things);
/// errc::too_large if the owner may not have one more.
status check_new_collection(const records::reader& state, const owner_id& owner);
status check_new_bucket(const records::reader& state, const owner_id& owner);

/// Places for running work, such as open uploads. When the shared ones are taken, each owner still gets
/// `guaranteed_places` and the operator `per_owner`, so that busy owners cannot lock the others out.
struct place_limits {
  std::size_t shared = 0, per_owner = 0;
};
inline constexpr std::size_t guaranteed_places = 4;
/// The guaranteed places of users end when this many times the shared places are taken.
inline constexpr std::size_t max_overcommit = 16;

/// errc::overloaded with `message` unless an owner who has `own` of `all` taken places may take another.
status check_place(const owner_id& owner, std::size_t own, std::size_t all, const place_limits& limits,
                   const char* message);

} // namespace weir::accounts
