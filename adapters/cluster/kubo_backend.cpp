#include "adapters/cluster/kubo_backend.hpp"

#include "adapters/http/blocking_client.hpp"
#include "adapters/kubo/kubo_answer.hpp"
#include "storage/car/dag_stream.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <map>

namespace weir::cluster {

namespace kubo_connecting {

using std::chrono::milliseconds;
using arguments = std::vector<std::pair<std::string, std::string>>;

constexpr const char* pin_name = "weir-cluster";
constexpr milliseconds quick{5'000}, slow{600'000};

class local_car : public hot::car_feed {
public:
  local_car(const cid& root, block_source& blocks, std::shared_ptr<std::atomic<std::uint64_t>> progress)
      : stream_{root, blocks}, progress_{std::move(progress)} {}

  http::upload_step read(std::span<std::uint8_t> into) override {
    const auto size = stream_.read(into);
    ++*progress_;
    if (!size)
      problem_ = size.error();
    return !size        ? http::upload_step::failed()
           : *size == 0 ? http::upload_step::end()
                        : http::upload_step::bytes(*size);
  }
  error problem() const override { return problem_; }

private:
  dag_stream stream_;
  std::shared_ptr<std::atomic<std::uint64_t>> progress_;
  error problem_{errc::none, {}, {}, {}};
};

class kubo_backend : public ipfs_backend {
public:
  kubo_backend(std::string url, std::shared_ptr<block_source> local, std::chrono::seconds progress_timeout)
      : url_{std::move(url)}, local_{std::move(local)}, progress_timeout_{progress_timeout} {}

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
    WEIR_TRY(const auto stat,
             ask(object.pin.recursive ? "dag/stat" : "block/stat",
                 object.pin.recursive ? arguments{{"arg", root}, {"progress", "false"}, {"offline", "true"}}
                                      : arguments{{"arg", root}, {"offline", "true"}},
                 slow, request.stop));
    return replica_size{hot::number_of(stat, object.pin.recursive ? "TotalSize" : "Size"),
                        hot::number_of(stat, "UniqueBlocks")};
  }

  status unpin(const owner_id& /*owner*/, const cid& root) override {
    for (const auto& name : names_of(root))
      for (const auto* type : {"recursive", "direct"}) {
        const auto label = name_of_pin(name, type);
        if (!label && label.error().code != errc::not_found)
          return label.error();
        if (label && *label == pin_name)
          WEIR_CHECK(ask("pin/rm", {{"arg", name.text()}}, slow));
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
    const auto listed =
        stream(request_for("pin/ls", {{"type", request.recursive ? "recursive" : "direct"}, {"stream", "true"}}, slow),
               {}, [&](const json::value& line) -> status {
                 if (found.items.size() == request.limit)
                   return fail(errc::too_large);
                 found.items.push_back(hot::text_of(line, "Cid"));
                 return {};
               });
    if (!listed && found.items.size() < request.limit)
      return listed.error();
    return found;
  }

  result<ipfs_identity> identity() override {
    WEIR_TRY(const auto answer, ask("id", {}, quick));
    ipfs_identity found{hot::text_of(answer, "ID"), {}};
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
    WEIR_TRY(const auto answer, ask("swarm/peers", {}, quick));
    text_list found;
    for (const auto& peer : answer["Peers"].items)
      found.items.push_back(hot::text_of(peer, "Peer"));
    return found;
  }

  result<std::string> config_key(const std::string& path) override {
    auto key = path;
    std::ranges::replace(key, '/', '.');
    WEIR_TRY(const auto answer, ask("config", {{"arg", key}}, quick));
    return answer["Value"].is_string() ? answer["Value"].text : answer["Value"].dump();
  }

  result<repo_usage> usage() override {
    WEIR_TRY(const auto stat, ask("repo/stat", {{"size-only", "true"}}, quick));
    const auto used = hot::number_of(stat, "RepoSize"), limit = hot::number_of(stat, "StorageMax");
    return repo_usage{used, limit - std::min(limit, used)};
  }

  void stop() override { stopping_.request_stop(); }

private:
  static constexpr std::size_t max_addresses = 16, max_damaged = 1000, max_block_bytes = 32 << 20;

  http::client_request request_for(const std::string& command, const arguments& given, milliseconds quiet) const {
    http::query query;
    for (const auto& [name, value] : given)
      query.add(name, value);
    http::client_request request;
    request.verb = "POST";
    request.url = url_ + "/api/v0/" + command + "?" + query.text();
    request.connect_timeout = std::min(quiet, quick);
    request.stall_timeout = quiet;
    return request;
  }

  /// Passes each JSON line of the response to `visit`, whose error ends the call.
  status stream(http::client_request request, const std::stop_token& stop,
                const hot::json_lines::visitor& visit) const {
    http::blocking_client client;
    const auto cancel = [&client] { client.cancel(); };
    const std::stop_callback by_caller{stop, cancel}, by_shutdown{stopping_.get_token(), cancel};
    int code = 0;
    std::string refusal;
    status visited;
    hot::json_lines lines{hot::kubo_peer, [&](const json::value& line) {
                            const auto problem = hot::line_problem(line);
                            return visited = problem ? visit(line) : problem;
                          }};
    auto on_data = [&](bytes_view data) {
      code == 200 ? lines.feed(data) : void(refusal += as_text(data));
      return visited.ok() && refusal.size() < hot::error_size;
    };
    const auto ended =
        client.stream(std::move(request), {[&](const http::client_head& h) { code = h.status; }, on_data});
    if (!visited)
      return visited.error();
    if (code != 0 && code != 200)
      return hot::kubo_refusal(code, refusal);
    if (!ended)
      return ended.error();
    return lines.finish();
  }

  result<json::value> ask(const std::string& command, const arguments& given, milliseconds quiet,
                          const std::stop_token& stop = {}) const {
    json::value last;
    WEIR_CHECK(stream(request_for(command, given, quiet), stop, [&](const json::value& line) {
      last = line;
      return status{};
    }));
    return last;
  }

  /// errc::not_found without such a pin.
  result<std::string> name_of_pin(const cid& root, const std::string& type) const {
    WEIR_TRY(const auto answer, ask("pin/ls", {{"arg", root.text()}, {"type", type}, {"names", "true"}}, slow));
    const auto& keys = answer["Keys"].members;
    if (keys.empty())
      return fail(errc::not_found, "The IPFS node has no such pin.", root.text());
    return hot::text_of(keys.front().second, "Name");
  }

  result<std::string> label_of(const replicated_object& object) const {
    auto label = name_of_pin(object.root, "recursive");
    return label || object.pin.recursive ? label : name_of_pin(object.root, "direct");
  }

  /// Kubo does not hash a block when it reads it.
  status read_block(http::blocking_client& client, const cid& id, bytes& block) const {
    int code = 0;
    block.clear();
    auto on_data = [&block](bytes_view data) {
      block.insert(block.end(), data.begin(), data.end());
      return block.size() <= max_block_bytes;
    };
    const auto ended = client.stream(request_for("block/get", {{"arg", id.text()}, {"offline", "true"}}, slow),
                                     {[&code](const http::client_head& h) { code = h.status; }, on_data});
    if (!ended)
      return ended.error();
    if (code != 200)
      return hot::kubo_refusal(code, std::string{as_text(block)});
    return verify_block(id, block);
  }

  status hash_blocks(const replicated_object& object, const read_observer& on_read, std::vector<cid>& damaged) const {
    http::blocking_client client;
    const std::stop_callback by_shutdown{stopping_.get_token(), [&client] { client.cancel(); }};
    status damage;
    bytes block;
    WEIR_CHECK(walk_dag(object.root, [&](const cid& id, std::vector<cid>& links) -> status {
      auto read = read_block(client, id, block);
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
      (void)ask("block/rm", {{"arg", id.text()}}, slow);
    return {};
  }

  /// Kubo dials all addresses of one peer together, and stops at the first peer that fails.
  void dial(const std::vector<std::string>& addresses, const std::stop_token& stop) const {
    std::map<std::string, arguments> by_peer;
    for (const auto& address : addresses)
      if (const auto id = address.rfind("/p2p/"); id != std::string::npos)
        by_peer[address.substr(id)].emplace_back("arg", address);
    for (const auto& [peer, given] : by_peer)
      (void)ask("swarm/connect", given, milliseconds{2000}, stop);
  }

  status send_local_dag(const fetch_replica& request) const {
    const auto form = hot::form_of(std::make_shared<local_car>(request.object.root, *local_, request.progress));
    auto call = request_for("dag/import", {{"pin-roots", "false"}}, slow);
    call.source = form.source;
    call.fields.add("Content-Type", form.content_type);
    return stream(std::move(call), request.stop, [](const json::value&) { return status{}; });
  }

  status fetch(const fetch_replica& request, const std::string& label) const {
    const auto& object = request.object;
    bool pinned = false;
    std::uint64_t blocks = 0;
    auto advanced = std::chrono::steady_clock::now();
    auto on_line = [&](const json::value& line) -> status {
      pinned = pinned || line.has("Pins");
      const auto now = std::chrono::steady_clock::now();
      if (const auto count = hot::number_of(line, "Progress"); std::exchange(blocks, count) != count) {
        advanced = now;
        ++*request.progress;
      }
      if (!pinned && now - advanced > progress_timeout_)
        return fail(errc::timeout, "The IPFS node found no peer with the next block.", object.root.text());
      return {};
    };
    const arguments given{{"arg", object.root.text()},
                          {"recursive", object.pin.recursive ? "true" : "false"},
                          {"progress", "true"},
                          {"name", label}};
    WEIR_CHECK(stream(request_for("pin/add", given, progress_timeout_), request.stop, on_line));
    return pinned ? status{} : fail(errc::unreachable, "The IPFS node ended its response before the pin was complete.");
  }

  std::string url_;
  std::shared_ptr<block_source> local_;
  std::chrono::seconds progress_timeout_;
  std::stop_source stopping_;
};

} // namespace kubo_connecting

std::shared_ptr<ipfs_backend> make_kubo_backend(std::string url, std::shared_ptr<block_source> local,
                                                std::chrono::seconds progress_timeout) {
  url.resize(url.find_last_not_of('/') + 1);
  return std::make_shared<kubo_connecting::kubo_backend>(std::move(url), std::move(local), progress_timeout);
}

} // namespace weir::cluster
