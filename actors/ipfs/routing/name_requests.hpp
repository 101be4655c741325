#pragma once
// The requests of the `names` service, and the views that it answers with.
#include "actors/support/schema/type.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/routing.hpp"

namespace weir::service_ids {
inline constexpr service_id names{"names"};
} // namespace weir::service_ids

namespace weir::routing {

/// Each member has its own key `self`. Through `weir proxy` the shared key with this label takes its place.
inline constexpr const char* cluster_key_label = "cluster-self";

/// A list that is short enough to need no pages.
template <class T>
struct routing_list {
  std::vector<T> items;
  void describe(schema::builder& f) { f("items", items); }
};

struct name_view {
  std::string name, value; ///< "k51…" and "/ipfs/…"
  std::uint64_t sequence = 0;
  unix_ms expires;
  std::uint32_t ttl_s = 0;
  bool renewed = false;
  schema::binary record;
  std::optional<std::uint32_t> peers; ///< that accepted a record that was just published; 0 without a network

  static name_view of(const ipns_record& r);
  void describe(schema::builder& f);
};

struct key_view {
  std::string label, name;
  void describe(schema::builder& f);
};

struct publish_name_request {
  static constexpr auto service = service_ids::names;
  using response = name_view;
  std::string path;         ///< a CID, "/ipfs/…" or "/ipns/…"
  std::string key = "self"; ///< the label or the name of a key
  std::uint32_t lifetime_s = 48 * 3600, ttl_s = 300;
  bool balanced = false; ///< it came through `weir proxy`; the operation sets it
  std::optional<std::uint64_t> sequence{};
  void describe(schema::builder& f);
};

struct name_reference {
  std::string name; ///< in any encoding, with or without "/ipns/"
  void describe(schema::builder& f) { f("name", name, "An IPNS name (k51…) or a peer id.").required(); }
};

/// Validates and stores a record that was signed elsewhere, and publishes it if there is a network.
struct put_name_request : name_reference {
  static constexpr auto service = service_ids::names;
  using response = name_view;
  schema::binary record;
  void describe(schema::builder& f);
};

struct remove_name_request : name_reference {
  static constexpr auto service = service_ids::names;
  using response = nothing;
};

/// Creates the key `self` if there is none.
struct list_name_keys_request {
  static constexpr auto service = service_ids::names;
  using response = routing_list<key_view>;
  bool balanced = false; ///< it came through `weir proxy`
};

struct key_reference {
  std::string label;
  void describe(schema::builder& f) { f("label", label, "The label of the key.").required(); }
};

struct create_name_key_request : key_reference {
  static constexpr auto service = service_ids::names;
  using response = key_view;
};

/// Importing the same key under the same label again restores its file.
struct import_name_key_request : key_reference {
  static constexpr auto service = service_ids::names;
  using response = key_view;
  schema::binary secret;
  void describe(schema::builder& f);
};

struct exported_name_key : key_view {
  schema::binary secret;
  void describe(schema::builder& f);
};

struct export_name_key_request : key_reference {
  static constexpr auto service = service_ids::names;
  using response = exported_name_key;
};

struct remove_name_key_request : key_reference {
  static constexpr auto service = service_ids::names;
  using response = nothing;
};

} // namespace weir::routing
