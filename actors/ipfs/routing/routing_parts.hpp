#pragma once
// What the routing services need from the node.
#include "messages/actors/routing.hpp"

#include <atomic>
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

/// The state of the root announcer, for the metrics. Any thread may read it.
struct announcer_gauges {
  std::atomic<std::uint64_t> waiting{0}, failed{0};
  std::atomic<std::int64_t> last_sweep_ms{0};
};

struct routing_parts {
  router_actor router;
  record_signer sign;
  name_functions names;
  std::shared_ptr<announcer_gauges> root_gauges = std::make_shared<announcer_gauges>();
  bool announces_roots = false;                ///< the node has a DHT
  bool announces_files = false;                ///< with the roots: the files and folders below them
  std::function<bool(const cid&)> is_denied{}; ///< optional: such a block is not announced. Any thread may call it.
  bool announces_names = false;                ///< it has a DHT or a delegated router
};

} // namespace weir::routing
