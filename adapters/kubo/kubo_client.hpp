#pragma once
// The HTTP RPC of a Kubo node (/api/v0, docs.ipfs.tech/reference/kubo/rpc), as
// far as a hot layer needs it. Answers are called once, on the loop thread; the
// object may go while calls are under way.
//
// Errors: unreachable (down, reset, restarted in the middle), timeout,
// protocol (not Kubo, or it refused in words of its own), forbidden and
// unauthenticated (API.Authorizations, allowed origins), not_found (not
// pinned; a block that is not there), disk_full, corrupt (bytes that are not what
// their CID says).
#include "adapters/clients/car_feed.hpp"
#include "adapters/clients/peer.hpp"

namespace weir::clients {

struct kubo_options {
  std::string url; ///< "http://host:5001"
  credentials who;
  loop::milliseconds connect_timeout{5'000};
  loop::milliseconds answer_timeout{30'000}; ///< for what is quick
  loop::milliseconds quiet{30'000};          ///< a stream that says nothing for so long is dead
  loop::milliseconds quiet_import{600'000};  ///< Kubo walks the whole DAG before it answers
};

struct kubo_import {
  cid root;
  std::uint64_t blocks = 0, bytes = 0;
};

class kubo_client {
public:
  kubo_client(http::client& client, kubo_options options) : client_{client}, options_{std::move(options)} {}

  /// Recursively. Kubo finds what it lacks; `progress` gets the blocks so far.
  http::call_ptr pin(const cid& id, const std::string& name, loop::milliseconds timeout,
                     std::function<void(std::uint64_t)> progress, then_status done);
  /// The name, perhaps an empty one, of its pin of this type ("recursive", "direct"); nothing without one.
  http::call_ptr pin_name(const cid& id, const std::string& type, then<std::optional<std::string>> done);
  /// Fine when it is not pinned.
  http::call_ptr unpin(const cid& id, then_status done);

  /// Bytes of the different blocks below it, all of which the node has.
  http::call_ptr dag_size(const cid& id, then<std::uint64_t> done);

  /// Takes in a CAR of one root and pins it.
  http::call_ptr import_car(const cid& root, car_feed_ptr feed, loop::milliseconds timeout, then<kubo_import> done);
  /// The DAG as a CAR; `done` has the error that Kubo met on the way.
  http::call_ptr export_car(const cid& root, bool offline, loop::milliseconds timeout,
                            std::function<void(bytes_view)> data, then_status done);

private:
  struct query;
  http::client_request request(const query& what) const;
  http::call_ptr ask(const query& what, then<json::value> done);

  http::client& client_;
  kubo_options options_;
};

} // namespace weir::clients
