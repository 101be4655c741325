#pragma once
// What the routing services need from the node.
#include "messages/actors/routing.hpp"

#include <functional>

namespace weir::routing {

/// Returns the record with a new signature. Any thread may call it.
using record_signer = std::function<result<ipns_record>(const ipns_record&)>;

/// The functions of adapters/routing/keyring.hpp and paths.hpp. Any thread may call them.
struct name_functions {
  // These use files.
  std::function<result<std::string>()> own_name, create_key;
  std::function<status(const std::string& name)> remove_key;
  std::function<status(const bytes& key)> import_key;
  std::function<result<bytes>(const std::string& name)> export_key;

  result<std::string> (*name_of_key)(const bytes& key) = nullptr;
  result<std::string> (*canonical_name)(std::string_view text) = nullptr;
  result<std::string> (*canonical_path)(std::string_view text) = nullptr; ///< a bare CID is in /ipfs
  result<ipns_record> (*read_record)(const std::string& name, const bytes& data, unix_ms now) = nullptr;
};

struct routing_parts {
  router_actor router;
  record_signer sign;
  name_functions names;
  bool announces_roots = false; ///< the node has a DHT
  bool announces_names = false; ///< it has a DHT or a delegated router
};

} // namespace weir::routing
