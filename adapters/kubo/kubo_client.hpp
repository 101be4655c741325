#pragma once
// The HTTP RPC of a Kubo node (/api/v0, docs.ipfs.tech/reference/kubo/rpc). Each `done` is called once, on the loop
// thread. The client may be destroyed while calls are under way.
//
// Errors: unreachable (down, reset, restarted in the middle), timeout,
// protocol (not Kubo, or it refused in words of its own), forbidden and
// unauthenticated (API.Authorizations, allowed origins), not_found (not
// pinned; a block that is not there), disk_full, corrupt (bytes that are not what
// their CID says).
#include "adapters/clients/car_feed.hpp"
#include "adapters/clients/peer.hpp"
#include "adapters/http/blocking_client.hpp"

namespace weir::clients {

struct kubo_options {
  std::string url; ///< "http://host:5001"
  credentials who{};
  loop::milliseconds connect_timeout{5'000};
  loop::milliseconds answer_timeout{30'000}; ///< for what is quick
  loop::milliseconds quiet{30'000};          ///< a stream that says nothing for so long is dead
  loop::milliseconds quiet_import{600'000};  ///< Kubo walks the whole DAG before it answers
};

struct kubo_import {
  cid root;
  std::uint64_t blocks = 0, bytes = 0;
};

struct kubo_command {
  using argument_list = std::vector<std::pair<std::string, std::string>>;

  std::string name; ///< such as "pin/ls"
  argument_list arguments{};
  loop::milliseconds quiet{30'000}; ///< the longest time without a byte
  loop::milliseconds timeout{0};    ///< of the whole call; zero is none
  car_feed_ptr car{};               ///< is sent as the file of a form
};

/// Kubo fetches the blocks that it lacks, unless `offline` is set.
struct kubo_pin {
  cid root;
  std::string name{};
  loop::milliseconds timeout{0};
  bool recursive = true, offline = false;
  std::function<status(std::uint64_t)> progress{}; ///< gets the number of blocks so far, twice a second
};

class kubo_client {
public:
  kubo_client(http::client& client, kubo_options options) : client_{&client}, options_{std::move(options)} {}

  /// Passes the body to `receiver`, until that returns an error.
  http::call_ptr read(const kubo_command& command, std::function<status(bytes_view)> receiver, then_status done);
  /// The same for a body with one JSON object in each line.
  http::call_ptr read_lines(const kubo_command& command, json_lines::visitor visit, then_status done);
  /// Returns the last line.
  http::call_ptr ask(const kubo_command& command, then<json::value> done);

  http::call_ptr pin(const kubo_pin& pin, then_status done);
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
  friend class blocking_kubo_client;
  kubo_client(http::blocking_client& client, kubo_options options) : blocking_{&client}, options_{std::move(options)} {}
  http::client_request request(const kubo_command& command) const;
  /// A command that Kubo answers all at once.
  kubo_command quick(std::string name, kubo_command::argument_list arguments) const;

  // One of the two is set.
  http::client* client_ = nullptr;
  http::blocking_client* blocking_ = nullptr;
  kubo_options options_;
};

/// The same calls on the caller's thread. An error of a visitor ends the call at once. Trailers are not read, so only a
/// missing result shows an error that comes after the status.
class blocking_kubo_client {
public:
  blocking_kubo_client(http::blocking_client& client, kubo_options options) : calls_{client, std::move(options)} {}

  status read(const kubo_command& command, std::function<status(bytes_view)> receiver) {
    return run<status>(&kubo_client::read, command, std::move(receiver));
  }
  status read_lines(const kubo_command& command, json_lines::visitor visit = {}) {
    return run<status>(&kubo_client::read_lines, command, std::move(visit));
  }
  result<json::value> ask(const kubo_command& command) { return run<result<json::value>>(&kubo_client::ask, command); }
  status pin(const kubo_pin& pin) { return run<status>(&kubo_client::pin, pin); }
  result<std::optional<std::string>> pin_name(const cid& id, const std::string& type) {
    return run<result<std::optional<std::string>>>(&kubo_client::pin_name, id, type);
  }
  status unpin(const cid& id) { return run<status>(&kubo_client::unpin, id); }

private:
  template <class Result, class Call, class... Argument>
  Result run(Call call, Argument&&... argument) {
    Result outcome = fail(errc::internal);
    (calls_.*call)(std::forward<Argument>(argument)..., [&outcome](Result ended) { outcome = std::move(ended); });
    return outcome;
  }

  kubo_client calls_;
};

} // namespace weir::clients
