#include "adapters/cluster/kubo_backend.hpp"

#include "adapters/kubo/kubo_client.hpp"
#include "storage/car/dag_stream.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <map>

namespace weir::cluster {

namespace kubo_connecting {

using std::chrono::milliseconds;

constexpr const char* pin_name = "weir-cluster";
constexpr milliseconds quick{5'000}, slow{600'000};

/// A connection to the daemon, whose calls end when the backend or the caller stops.
class connection : http::blocking_client {
public:
  connection(const clients::kubo_options& options, const std::stop_token& shutdown, const std::stop_token& caller)
      : rpc_{*this, options}, by_shutdown_{shutdown, canceller{this}}, by_caller_{caller, canceller{this}} {}
  clients::blocking_kubo_client* operator->() { return &rpc_; }

private:
  struct canceller {
    http::blocking_client* client;
    void operator()() const { client->cancel(); }
  };

  clients::blocking_kubo_client rpc_;
  std::stop_callback<canceller> by_shutdown_, by_caller_;
};

class kubo_backend : public ipfs_backend {
public:
  kubo_backend(clients::kubo_options options, std::shared_ptr<block_source> local)
      : options_{std::move(options)}, local_{std::move(local)} {}

  result<replica_size> pin(const fetch_replica& request, const std::vector<std::string>& peers) override {
    const auto& object = request.object;
    const auto root = object.root.text();
    const read_observer on_read = [&request](std::uint64_t) {
      ++*request.progress;
      return request.stop.stop_requested() ? status{fail(errc::cancelled, "The fetch was stopped.")} : status{};
    };
    std::vector<cid> damaged;
    const auto label = label_of(object);
    if (!label || !hash_blocks(object, on_read, damaged)) {
      if (!damaged.empty() && !request.sources.empty())
        WEIR_CHECK(remove_damaged(object, damaged));
      // If the node has only a part of the DAG, the daemon fetches the rest.
      if (!object.pin.recursive || !measure_car(object.root, *local_) || !send_local_dag(request)) {
        for (const auto* addresses : {&object.pin.origins, &peers})
          dial(*addresses, request.stop);
      }
      WEIR_CHECK(fetch(request, label.value_or(pin_name)));
      WEIR_CHECK(verify(object, on_read));
    }
    clients::kubo_command measure{
        object.pin.recursive ? "dag/stat" : "block/stat", {{"arg", root}, {"offline", "true"}}, slow};
    if (object.pin.recursive)
      measure.arguments.emplace_back("progress", "false");
    WEIR_TRY(const auto stat, daemon(request.stop)->ask(measure));
    return replica_size{clients::number_of(stat, object.pin.recursive ? "TotalSize" : "Size"),
                        clients::number_of(stat, "UniqueBlocks")};
  }

  status unpin(const owner_id& /*owner*/, const cid& root) override {
    auto kubo = daemon();
    for (const auto& name : names_of(root))
      for (const auto* type : {"recursive", "direct"}) {
        WEIR_TRY(const auto label, kubo->pin_name(name, type));
        if (label == pin_name)
          WEIR_CHECK(kubo->unpin(name));
      }
    return {};
  }

  status check(const replicated_object& object) override {
    const auto label = label_of(object);
    return label ? status{} : label.error();
  }

  status verify(const replicated_object& object, const read_observer& on_read) override {
    WEIR_CHECK(check(object));
    std::vector<cid> damaged;
    return hash_blocks(object, on_read, damaged);
  }

  result<text_list> pins(const list_ipfs_pins& request) override {
    text_list found;
    auto add = [&](const json::value& line) -> status {
      if (found.items.size() == request.limit)
        return fail(errc::too_large);
      found.items.push_back(clients::text_of(line, "Cid"));
      return {};
    };
    const auto listed = daemon()->read_lines(
        {"pin/ls", {{"type", request.recursive ? "recursive" : "direct"}, {"stream", "true"}}, slow}, add);
    if (!listed && found.items.size() < request.limit)
      return listed.error();
    return found;
  }

  result<ipfs_identity> identity() override {
    WEIR_TRY(const auto answer, daemon()->ask({"id", {}, quick}));
    ipfs_identity found{clients::text_of(answer, "ID"), {}};
    for (const auto& address : answer["Addresses"].items)
      if (found.addresses.size() < max_addresses)
        found.addresses.push_back(address.text);
    return found;
  }

  status connect(const std::vector<std::string>& peers) override {
    dial(peers, {});
    return {};
  }

  result<text_list> swarm_peers() override {
    WEIR_TRY(const auto answer, daemon()->ask({"swarm/peers", {}, quick}));
    text_list found;
    for (const auto& peer : answer["Peers"].items)
      found.items.push_back(clients::text_of(peer, "Peer"));
    return found;
  }

  result<std::string> config_key(const std::string& path) override {
    auto key = path;
    std::ranges::replace(key, '/', '.');
    WEIR_TRY(const auto answer, daemon()->ask({"config", {{"arg", key}}, quick}));
    return answer["Value"].is_string() ? answer["Value"].text : answer["Value"].dump();
  }

  result<repo_usage> usage() override {
    WEIR_TRY(const auto stat, daemon()->ask({"repo/stat", {{"size-only", "true"}}, quick}));
    const auto used = clients::number_of(stat, "RepoSize"), limit = clients::number_of(stat, "StorageMax");
    return repo_usage{used, limit - std::min(limit, used)};
  }

  void stop() override { stopping_.request_stop(); }

private:
  static constexpr std::size_t max_addresses = 16, max_damaged = 1000, max_block_bytes = 32 << 20;

  connection daemon(const std::stop_token& stop = {}) const { return {options_, stopping_.get_token(), stop}; }

  /// The name of the object's pin. errc::not_found without one.
  result<std::string> label_of(const replicated_object& object) const {
    WEIR_TRY(auto label, daemon()->pin_name(object.root, "recursive"));
    if (!label && !object.pin.recursive) {
      WEIR_TRY(label, daemon()->pin_name(object.root, "direct"));
    }
    if (!label)
      return fail(errc::not_found, "The IPFS node has no such pin.", object.root.text());
    return *label;
  }

  /// Kubo does not hash a block when it reads it.
  static status read_block(connection& kubo, const cid& id, bytes& block) {
    block.clear();
    WEIR_CHECK(kubo->read({"block/get", {{"arg", id.text()}, {"offline", "true"}}, slow}, [&](bytes_view data) {
      block.insert(block.end(), data.begin(), data.end());
      return block.size() <= max_block_bytes ? status{} : fail(errc::too_large, "The block is too large.", id.text());
    }));
    return verify_block(id, block);
  }

  status hash_blocks(const replicated_object& object, const read_observer& on_read, std::vector<cid>& damaged) const {
    auto kubo = daemon();
    status damage;
    bytes block;
    WEIR_CHECK(walk_dag(object.root, [&](const cid& id, std::vector<cid>& links) -> status {
      auto read = read_block(kubo, id, block);
      WEIR_CHECK(on_read(block.size()));
      if (read && object.pin.recursive)
        read = links_of(id, block, links);
      if (read || read.error().code == errc::unsupported) // Kubo knows more hash functions and codecs
        return {};
      if (read.error().code != errc::corrupt || damaged.size() == max_damaged)
        return read;
      damaged.push_back(id);
      damage = read;
      return {};
    }));
    return damage;
  }

  /// Kubo neither overwrites a block nor removes a pinned one. A block that another pin needs therefore stays.
  status remove_damaged(const replicated_object& object, const std::vector<cid>& damaged) {
    WEIR_CHECK(unpin(object.owner, object.root));
    for (const auto& id : damaged)
      (void)daemon()->read_lines({"block/rm", {{"arg", id.text()}}, slow});
    return {};
  }

  /// Kubo dials all addresses of one peer together, and stops at the first peer that fails.
  void dial(const std::vector<std::string>& addresses, const std::stop_token& stop) const {
    std::map<std::string, clients::kubo_command::argument_list> by_peer;
    for (const auto& address : addresses)
      if (const auto id = address.rfind("/p2p/"); id != std::string::npos)
        by_peer[address.substr(id)].emplace_back("arg", address);
    for (const auto& [peer, given] : by_peer)
      (void)daemon(stop)->ask({"swarm/connect", given, milliseconds{2000}});
  }

  status send_local_dag(const fetch_replica& request) const {
    dag_stream dag{request.object.root, *local_};
    const auto car = clients::blocking_feed([&](std::span<std::uint8_t> into) {
      ++*request.progress;
      return dag.read(into);
    });
    return daemon(request.stop)->read_lines({"dag/import", {{"pin-roots", "false"}}, slow, {}, car});
  }

  status fetch(const fetch_replica& request, const std::string& label) const {
    const auto& object = request.object;
    std::uint64_t blocks = 0;
    auto advanced = std::chrono::steady_clock::now();
    auto on_progress = [&](std::uint64_t count) -> status {
      const auto now = std::chrono::steady_clock::now();
      if (std::exchange(blocks, count) != count) {
        advanced = now;
        ++*request.progress;
      }
      if (now - advanced > options_.quiet)
        return fail(errc::timeout, "The IPFS node found no peer with the next block.", object.root.text());
      return {};
    };
    return daemon(request.stop)
        ->pin({.root = object.root, .name = label, .recursive = object.pin.recursive, .progress = on_progress});
  }

  clients::kubo_options options_;
  std::shared_ptr<block_source> local_;
  std::stop_source stopping_;
};

} // namespace kubo_connecting

std::shared_ptr<ipfs_backend> make_kubo_backend(std::string url, clients::credentials who,
                                                std::shared_ptr<block_source> local,
                                                std::chrono::seconds progress_timeout) {
  return std::make_shared<kubo_connecting::kubo_backend>(clients::kubo_options{.url = std::move(url),
                                                                               .who = std::move(who),
                                                                               .answer_timeout = kubo_connecting::slow,
                                                                               .quiet = progress_timeout},
                                                         std::move(local));
}

} // namespace weir::cluster
