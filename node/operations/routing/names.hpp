#pragma once
// The requests on IPNS names that the router answers. Those of the `names` service are in name_requests.hpp.
#include "actors/ipfs/routing/name_requests.hpp"

namespace weir::api::name_ops {

struct get_request : routing::name_reference {
  using response = routing::name_view;
};

struct list_keys_request {
  using response = routing::routing_list<routing::key_view>;
  static void describe(schema::builder& /* f */) {}
};

struct resolution : routing::resolved_path {
  void describe(schema::builder& f);
};

/// The answer is "/ipfs/CID[/…]". The path below the CID is not resolved.
struct resolve_request {
  using response = resolution;
  std::string path; ///< "NAME[/…]" or "/ipns/NAME[/…]". A path in /ipfs is returned as it is.
  bool one_step = false, no_cache = false;
  void describe(schema::builder& f);
};

} // namespace weir::api::name_ops
