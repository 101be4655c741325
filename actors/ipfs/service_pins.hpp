#pragma once
// The pin objects of the Pinning Service API. Each is a fetch (fetches.hpp) that ends as a public content, and all
// three have one id. The pin object keeps only what the client sent; its status follows from the other two records.
#include "actors/model/contents/clock_reading.hpp"
#include "actors/model/ipfs/service_pin_tables.hpp"
#include "actors/support/committer.hpp"

namespace weir {

struct service_pin_status {
  fetch_state state = fetch_state::failed;
  std::string details; ///< why it failed
  std::uint64_t dag_size = 0;
};
result<service_pin_status> status_of(const records::reader& state, const service_pin& pin);
/// "queued", "pinning", "pinned" or "failed".
std::string_view status_name(fetch_state state);

/// The time of creation, which is the record's key, and the id.
std::string request_id_of(const service_pin& pin);
result<stored<service_pin>> find_service_pin(const records::reader& state, const owner_id& owner,
                                             const std::string& request_id);
status check_pin_name(std::string_view name);

/// Adds the pin object and its fetch to `t`. Moves `created` later if the owner has a pin object that is not older.
status add_service_pin(const records::reader& state, service_pin& pin, const dag_fetch& fetch, transaction_builder& t);

/// Deletes a pin object and cancels its fetch. Its content is removed too: at once, or if there is a `successor`, by
/// the pin queue when that has been fetched.
result<transaction_builder> remove_service_pin(const records::reader& state, const stored<service_pin>& pin,
                                               const content_id& successor, const clock_reading& when);

result<std::vector<stored<replaced_content>>> replaced_by(const records::reader& state, const owner_id& owner,
                                                          const content_id& successor);
/// Removes one replaced content of the owner whose successor has been fetched or deleted. The transaction is empty when
/// there is none.
result<transaction_builder> remove_next_replaced(const records::reader& state, const owner_id& owner,
                                                 const clock_reading& when);
/// Creates a fetched content and removes those that it replaces, so that its owner is charged the difference.
result<transaction_builder> create_fetched(const records::reader& state, const records::record_store& local,
                                           const content& made, const clock_reading& when);

/// Deletes up to 1,000 records of an owner who is being deleted. The transaction is empty when none are left.
result<transaction_builder> remove_service_pins_of(const records::reader& state, const owner_id& owner);

} // namespace weir
