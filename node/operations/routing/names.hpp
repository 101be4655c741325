#pragma once
// The operations on IPNS names, for the compatibility APIs. They do not check the caller's role: resolving needs
// allow::reader, and publishing allow::admin.
#include "messages/actors/routing.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api::name_ops {

struct name_view {
  std::string name, value; ///< "k51…" and "/ipfs/…"
  std::uint64_t sequence = 0;
  unix_ms expires;
  std::uint32_t ttl_s = 0;
  bool renewed = false;
  schema::binary record;
  std::optional<std::uint32_t> peers; ///< that accepted a record that was just published; 0 without a network
  void describe(schema::builder& f);
};

/// Each member has its own key `self`. Through `weir proxy` the shared key with this label takes its place.
inline constexpr const char* cluster_key_label = "cluster-self";

struct publish_request {
  std::string path;         ///< a CID, "/ipfs/…" or "/ipns/…"
  std::string key = "self"; ///< the label or the name of a key
  std::uint32_t lifetime_s = 48 * 3600, ttl_s = 300;
  void describe(schema::builder& f);
};
status publish(const context& c, const publish_request& q, const reply<name_view>& done);

struct put_request {
  std::string name; ///< in any encoding, with or without "/ipns/"
  schema::binary record;
  void describe(schema::builder& f);
};
/// Validates and stores a record that was signed elsewhere, and publishes it if there is a network.
status put(const context& c, const put_request& q, const reply<name_view>& done);

struct get_request {
  std::string name;
  void describe(schema::builder& f);
};
status get(const context& c, const get_request& q, const reply<name_view>& done);

struct resolve_request {
  std::string path; ///< "NAME[/…]" or "/ipns/NAME[/…]". A path in /ipfs is returned as it is.
  bool one_step = false, no_cache = false;
  void describe(schema::builder& f);
};
struct resolution {
  std::string path; ///< "/ipfs/CID[/…]"; the path below the CID is not resolved
  std::uint32_t ttl_s = 0;
  void describe(schema::builder& f);
};
status resolve(const context& c, const resolve_request& q, const reply<resolution>& done);

} // namespace weir::api::name_ops
