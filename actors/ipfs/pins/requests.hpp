#pragma once
// The requests of the `pins` service, and the views that it answers with.
#include "actors/ipfs/service_pins.hpp"
#include "actors/support/schema/records.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/ipfs.hpp"
#include "messages/types/collections.hpp"

namespace weir::service_ids {
inline constexpr service_id pins{"pins"};
} // namespace weir::service_ids

namespace weir {
struct network_read;
}

namespace weir::ipfs {

// Pins

struct pin_view : pin {
  std::string mode;
  bool direct = false;

  static pin_view of(const pin& p) { return {p, p.recursive ? "recursive" : "direct", !p.recursive}; }
  void describe(schema::builder& f);
};

/// Pins local blocks. A user can pin only what that user keeps already, or what is public.
struct add_pin_request {
  static constexpr auto service = service_ids::pins;
  using response = pin_view;
  weir::cid cid;
  std::string mode{}, name{};
  bool direct = false;
  void describe(schema::builder& f);
};

/// Also removes the unfinished and failed fetches that would pin the CID.
struct remove_pin_request {
  static constexpr auto service = service_ids::pins;
  using response = nothing;
  weir::cid cid;
  owner_id owner{};
  bool strict = false; ///< Cap'n Proto refuses `owner` from a user, whereas HTTP ignores it
  void describe(schema::builder& f);
};

// Fetches

struct fetch_view : dag_fetch {
  std::string mode, state_name;

  static fetch_view of(const dag_fetch& fetch);
  void describe(schema::builder& f);
};

/// Commits a fetch that `new_fetch` has made for the caller, and answers at once.
struct queue_fetch_request {
  static constexpr auto service = service_ids::pins;
  using response = fetch_view;
  dag_fetch fetch;
};

struct fetch_reference {
  std::string id;
  owner_id owner{};

  void describe(schema::builder& f);
  result<stored<dag_fetch>> find(const caller& who, const records::reader& state) const;
};

struct remove_fetch_request : fetch_reference {
  static constexpr auto service = service_ids::pins;
  using response = nothing;
};

/// Answers when the fetch is done or has failed. errc::cancelled if it is removed before that.
struct await_fetch_request : fetch_reference {
  static constexpr auto service = service_ids::pins;
  static constexpr std::chrono::milliseconds timeout{0}; ///< none, because the time grows with the DAG
  static constexpr std::size_t max_per_owner = 1024;
  using response = fetch_view;
  std::optional<std::uint64_t> blocks{};
  void describe(schema::builder& f);
};

/// Returns one block that the caller may read here, or else from the network. Nothing is stored.
/// Errors: those of `dag_fetcher`, and overloaded.
struct fetch_block_request {
  static constexpr auto service = service_ids::pins;
  using response = chunk;
  weir::cid cid;
  std::shared_ptr<network_read> read{}; ///< the same for all blocks of a request; optional
};

// Public roots

struct public_root_view : public_root {
  static public_root_view of(public_root root);
  void describe(schema::builder& f);
};

/// Answers when peers can get every block.
struct add_public_root_request {
  static constexpr auto service = service_ids::pins;
  using response = public_root_view;
  weir::cid cid;
  content_id content{};
  void describe(schema::builder& f);
};

struct remove_public_root_request {
  static constexpr auto service = service_ids::pins;
  using response = nothing;
  weir::cid cid;
  owner_id owner{};
  void describe(schema::builder& f);
};

// The pin objects of the Pinning Service API

struct pin_object_view {
  std::string request_id, status, details;
  weir::cid cid;
  std::string name;
  std::vector<std::string> origins;
  schema::map<std::string> meta;
  content_id content;
  std::uint64_t dag_size = 0;
  unix_ms created;

  static pin_object_view of(const service_pin& pin, const service_pin_status& state);
  void describe(schema::builder& f);
};

struct pin_object_fields {
  weir::cid cid;
  std::string name{};
  std::vector<std::string> origins{};
  schema::map<std::string> meta{};
  collection_id collection{};
  std::string path{};
  bool overwrite = false;
  void describe(schema::builder& f);
};

struct add_pin_object_request : pin_object_fields {
  static constexpr auto service = service_ids::pins;
  using response = pin_object_view;
};

struct replace_pin_object_request : pin_object_fields {
  static constexpr auto service = service_ids::pins;
  using response = pin_object_view;
  std::string request_id;
  void describe(schema::builder& f);
};

struct pin_object_reference {
  std::string request_id;
  void describe(schema::builder& f) { f("id", request_id, "The request id."); }
};

struct remove_pin_object_request : pin_object_reference {
  static constexpr auto service = service_ids::pins;
  using response = nothing;
};

} // namespace weir::ipfs
