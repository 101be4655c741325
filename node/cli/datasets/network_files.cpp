#include "node/cli/datasets/network_files.hpp"

#include "adapters/datasets/web.hpp"
#include "adapters/libp2p/routing/dns_txt.hpp"
#include "adapters/routing/keyring.hpp"
#include "adapters/routing/paths.hpp"
#include "node/cli/datasets/indexed_files.hpp"
#include "node/cli/datasets/padded_pieces.hpp"
#include "node/cli/datasets/provider_urls.hpp"
#include "storage/datasets/part_reader.hpp"
#include "storage/filecoin/multiaddr.hpp"
#include "storage/hash/block_cid.hpp"

#include <algorithm>

namespace weir::cli {

namespace network_reading {

constexpr std::size_t max_names = 32, max_providers = 20;

using urls = std::vector<std::string>;

/// What all threads share.
struct network {
  urls indexers;
  urls only; ///< the addresses of --provider
  bool private_providers = false;
  cid index;
  datasets::index_cache cache;
  std::map<cid, padded_pieces> pieces; ///< by the root of the CAR; does not change after opening

  std::mutex mutex;
  std::map<cid, urls> holders; ///< by the root of a CAR or of the index; the one that answered last comes first
};

class network_files : public indexed_files, public block_source {
public:
  /// Anyone can announce any address to IPNI, so private ones are refused unless the user allows them.
  explicit network_files(std::shared_ptr<network> shared)
      : shared_{std::move(shared)}, providers_{
                                        {.public_only = [allowed = shared_->private_providers] { return !allowed; }}} {}

  std::unique_ptr<dataset_files> clone() const override { return std::make_unique<network_files>(shared_); }

  std::string version() override { return shared_->index.text(); }

  status load_pieces() {
    WEIR_TRY(const auto sources, sources_of(""));
    for (const auto& source : sources)
      if (!source.piece.empty())
        shared_->pieces.try_emplace(source.car, source.piece, source.piece_size);
    return {};
  }

  status read(const std::string& path, std::uint64_t offset, std::uint64_t length, const byte_sink& sink) override {
    WEIR_TRY(const auto sources, sources_of(path));
    for (const auto& source : sources) {
      WEIR_TRY(auto part, datasets::part_reader::open(source));
      const auto piece = shared_->pieces.find(source.car);
      if (piece == shared_->pieces.end())
        return datasets::malformed_index("a file is in a CAR that the root does not list");
      for (part.select(offset, offset + length); !part.done();) {
        const http::byte_range range{part.wanted().offset, part.wanted().length};
        const auto fetch = [&](const cid& id, bool& not_found) {
          return from_holders(
              source.car, {.url = "/piece/" + id.text(), .range = range},
              [&part](bytes_view received) { return part.accept(received); }, &not_found);
        };
        WEIR_TRY(const auto data, piece->second.read(fetch));
        WEIR_CHECK(data.empty() ? status{} : sink(data));
      }
    }
    return {};
  }

private:
  datasets::index_reader index() override { return {*this, shared_->cache, shared_->index}; }

  /// The providers of the index's root usually have all of it. If not, IPNI is asked for the block itself.
  status read(const cid& id, bytes& out) override {
    const auto verify = [&id](bytes_view block) -> result<bytes> {
      WEIR_CHECK(verify_block(id, block));
      return to_bytes(block);
    };
    const http::client_request request{.url = "/ipfs/" + id.text() + "?format=raw",
                                       .fields = {{"Accept", "application/vnd.ipld.raw"}},
                                       .max_body = max_block_size};
    bool not_found = false;
    auto block = from_holders(shared_->index, request, verify, &not_found);
    if (!block && not_found && id == shared_->index)
      block.error().message += " A warm provider serves the index only of a data set that was prepared with --public.";
    WEIR_TRY(out, block || id == shared_->index || !shared_->only.empty() ? std::move(block)
                                                                          : from_holders(id, request, verify));
    return {};
  }

  result<urls> ask_indexer(const std::string& indexer, const cid& id) {
    WEIR_TRY(const auto answer,
             datasets::fetch_json(indexers_, "IPNI",
                                  {.url = indexer + "/cid/" + id.text(), .fields = {{"Accept", "application/json"}}}));
    urls addresses;
    for (const auto& hash : answer["MultihashResults"].items)
      for (const auto& found : hash["ProviderResults"].items)
        for (const auto& address : found["Provider"]["Addrs"].items)
          addresses.push_back(address.text);
    return filecoin::base_urls(addresses).value_or({});
  }

  result<urls> holders_of(const cid& id) {
    if (const std::lock_guard lock{shared_->mutex}; shared_->holders.contains(id))
      return shared_->holders[id];
    if (!shared_->only.empty())
      return shared_->only;
    urls found;
    std::string problems;
    for (std::size_t i = 0; i < shared_->indexers.size() && found.empty(); ++i)
      if (const auto listed = ask_indexer(shared_->indexers[i], id))
        found = *listed;
      else if (listed.error().code != errc::not_found)
        problems += " " + listed.error().message;
    if (found.empty())
      return fail(errc::unreachable,
                  "IPNI lists no provider that serves this CID over HTTP. Only data sets that were prepared with "
                  "--public and have active deals are announced."
                      + problems,
                  id.text());
    found.resize(std::min(found.size(), max_providers));
    const std::lock_guard lock{shared_->mutex};
    return shared_->holders[id] = found;
  }

  /// Sends `request`, whose URL is a path, to one holder after the other until `accept` takes the answer.
  /// Sets `not_found` if a holder answers 404.
  result<bytes> from_holders(const cid& id, const http::client_request& request,
                             const std::function<result<bytes>(bytes_view)>& accept, bool* not_found = nullptr) {
    WEIR_TRY(auto holders, holders_of(id));
    std::string problems;
    for (auto base = holders.begin(); base != holders.end(); ++base) {
      auto attempt = request;
      attempt.url = *base + request.url;
      const auto body = datasets::fetch_body(providers_, *base, std::move(attempt));
      if (not_found != nullptr && !body && body.error().code == errc::not_found)
        *not_found = true;
      auto data = body ? accept(as_bytes(*body)) : body.error();
      if (data && base != holders.begin()) {
        std::rotate(holders.begin(), base, holders.end());
        const std::lock_guard lock{shared_->mutex};
        shared_->holders[id] = holders;
      }
      if (data)
        return data;
      problems += " " + (body ? *base + ": " : "") + data.error().message;
    }
    return fail(errc::unreachable, "No provider returned the data." + problems, id.text());
  }

  std::shared_ptr<network> shared_;
  http::blocking_client indexers_, providers_;
};

result<routing::content_path> resolve_name(context& c, const routing::content_path& path) {
  if (path.is == routing::content_path::kind::domain) {
    std::optional<sockaddr_in> server;
    if (c.given().has("dns-server")) {
      WEIR_TRY(server, libp2p::parse_dns_server(c.given().get("dns-server")));
    }
    WEIR_TRY(auto records, libp2p::query_txt("_dnslink." + path.root, server));
    return routing::choose_dnslink(std::move(records));
  }
  WEIR_TRY(const auto routers, routing::parse_router_urls(c.given().get("router")));
  if (routers.empty())
    return fail(errc::usage, "Without a node, an IPNS name needs --router URL, such as https://delegated-ipfs.dev.");
  http::blocking_client client;
  WEIR_TRY(const auto data, datasets::fetch_body(client, "The router",
                                                 {.url = routers[0] + "/routing/v1/ipns/" + path.root,
                                                  .fields = {{"Accept", "application/vnd.ipfs.ipns-record"}},
                                                  .max_body = 10 << 10}));
  const unix_ms now{std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1}};
  WEIR_TRY(const auto record, routing::read_record(path.root, to_bytes(as_bytes(data)), now));
  return routing::content_path::parse(record.value);
}

} // namespace network_reading

result<opened_dataset> open_network_dataset(context& c, std::string_view location) {
  namespace reading = network_reading;
  const bool is_cid = cid::parse(location.substr(0, location.find('/'))).ok()
                      && !routing::canonical_name(location.substr(0, location.find('/')));
  WEIR_TRY(auto path, routing::content_path::parse(location, is_cid ? "/ipfs/" : "/ipns/"));
  const auto name = path.root;
  for (std::size_t depth = 0; path.is != routing::content_path::kind::cid; ++depth) {
    if (depth == reading::max_names)
      return fail(errc::too_large, "The name leads through more than 32 other names.", name);
    const auto rest = path.rest;
    WEIR_TRY(path, reading::resolve_name(c, path));
    path.rest += rest;
  }
  const auto shared = std::make_shared<reading::network>();
  WEIR_TRY(shared->index, cid::parse(path.root));
  WEIR_TRY(shared->indexers, routing::parse_router_urls(c.given().get("ipni")));
  shared->private_providers = c.given().has("private-providers");
  if (const auto providers = chosen_providers(c); !providers.empty()) {
    WEIR_TRY(shared->only, provider_urls(c, providers));
  }
  auto files = std::make_unique<reading::network_files>(shared);
  WEIR_CHECK(files->load_pieces());
  return opened_dataset{std::move(files), name, path.rest};
}

} // namespace weir::cli
