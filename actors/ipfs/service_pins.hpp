#pragma once
// The pin objects of the Pinning Service API. Each is a fetch (fetches.hpp) that ends as a public content, and all
// three have one id. The pin object keeps only what the client sent; its status follows from the other two records.
#include "actors/catalog/clock_reading.hpp"
#include "actors/ipfs/records/tables.hpp"
#include "actors/support/committer.hpp"

namespace weir {

struct service_pin {
  struct meta_entry {
    std::string key, value;

    friend bool operator==(const meta_entry&, const meta_entry&) = default;
    template <class Self, class V>
    static void fields(Self& s, V& v) {
      v("key", s.key);
      v("value", s.value);
    }
  };

  static constexpr std::uint32_t version = 1;
  static constexpr std::size_t max_meta_entries = 1000;
  owner_id owner;
  unix_ms created; ///< unique for the owner, because clients page by it
  std::string id;
  weir::cid cid;
  std::string name;
  std::vector<std::string> origins; ///< also those that the fetch cannot use
  std::vector<meta_entry> meta;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("created", s.created);
    v("id", s.id);
    v("cid", s.cid);
    v("name", s.name);
    v("origins", s.origins);
    v("meta", s.meta);
  }
};

/// The content of a pin object that was replaced. It stays until its successor is a content, so that the blocks they
/// share are not fetched again and a replacement that fails loses nothing.
struct replaced_content {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  content_id content;
  content_id successor; ///< empty once that has been deleted

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("content", s.content);
    v("successor", s.successor);
  }
};

namespace records {

template <>
struct table_of<service_pin> {
  static constexpr table_id id = table_id::service_pins;
  using key_type = std::tuple<owner_id, std::uint64_t>; ///< sorts the newest first
  static key_type key(const owner_id& owner, unix_ms created) {
    return {owner, ~static_cast<std::uint64_t>(created.value)};
  }
  static key_type key(const service_pin& r) { return key(r.owner, r.created); }
  static std::string encoded_key(const service_pin& r) { return encode_key(key(r)); }
};

template <>
struct table_of<replaced_content> {
  static constexpr table_id id = table_id::replaced_contents;
  using key_type = std::tuple<owner_id, content_id>;
  static key_type key(const replaced_content& r) { return {r.owner, r.content}; }
  static std::string encoded_key(const replaced_content& r) { return encode_key(key(r)); }
};

} // namespace records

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
