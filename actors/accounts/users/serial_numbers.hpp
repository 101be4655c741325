#pragma once
// Small numbers for contents, deals, buckets and users, for clients whose ids are integers. An object gets its number
// when it is first shown to such a client, and keeps it.
#include "actors/accounts/users/requests.hpp"
#include "actors/support/committer.hpp"

namespace weir::accounts {

/// Numbers those of `objects` that have no number, in order. Only their kinds and ids are used.
struct number_objects {
  static constexpr auto service = service_ids::accounts;
  using response = nothing;
  std::vector<serial_number> objects;
};

/// Returns 0 for an object that has no number yet.
result<std::uint64_t> number_of(const records::reader& state, const std::string& kind, const std::string& id);

} // namespace weir::accounts
