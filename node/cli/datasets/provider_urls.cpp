#include "node/cli/datasets/provider_urls.hpp"

#include "adapters/datasets/web.hpp"
#include "adapters/deals/boost_client.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"
#include "node/cli/chain_access.hpp"
#include "node/cli/datasets/commands.hpp"
#include "node/config/singularity.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>
#include <future>

namespace weir::cli {

namespace provider_lookup {

using urls = std::vector<std::string>;

constexpr std::size_t max_providers = 100;
constexpr std::chrono::seconds transports_timeout{20};

/// A request to the chain node without its body.
result<http::client_request> chain_request(context& c) {
  WEIR_TRY(const auto values, read_configuration(c));
  node_options options;
  for (const auto& [name, value] : values)
    WEIR_CHECK(apply_setting(options, name, value));
  const auto chain = c.given().get("chain", options.chain);
  if (chain.empty())
    return fail(errc::usage,
                "Without a node, --provider needs --chain URL, or `full_node_api` in [connection] of --config.");
  http::client_request request{.verb = "POST", .url = chain, .fields = {{"Content-Type", "application/json"}}};
  if (const auto token = singularity_setting(options, "connection.full_node_token");
      !token.empty() && chain == options.chain)
    request.fields.add("Authorization", "Bearer " + token);
  return request;
}

result<urls> ask_boost(const libp2p::peer_info& peer, bool allow_private) {
  std::promise<result<urls>> answer;
  loop::uv_loop loop{"boost"};
  loop.start();
  WEIR_TRY(const auto client, deals::boost_client::start(loop, [allow_private] { return !allow_private; }));
  loop.run([&] {
    client->retrieval_urls(peer, transports_timeout,
                           [&answer](result<urls> found) { answer.set_value(std::move(found)); });
  });
  auto found = answer.get_future().get();
  loop.stop();
  return found;
}

result<urls> urls_of(const address& provider, http::client_request request, bool allow_private) {
  request.body = json::object({{"jsonrpc", "2.0"},
                               {"id", 1},
                               {"method", "Filecoin.StateMinerInfo"},
                               {"params", json::array({filecoin::to_text(provider), nullptr})}})
                     .dump();
  http::blocking_client client;
  WEIR_TRY(const auto answer, datasets::fetch_json(client, "The chain node", std::move(request)));
  if (answer.has("error"))
    return fail(errc::chain_error, "The chain node answered: " + answer["error"]["message"].text.substr(0, 300));
  urls addresses, with_peer;
  for (const auto& encoded : answer["result"]["Multiaddrs"].items)
    if (const auto address = filecoin::multiaddr::from_bytes(base64_decode(encoded.text).value_or({}))) {
      const auto& text = addresses.emplace_back(address->text());
      with_peer.push_back(text.find("/p2p/") == std::string::npos ? text + "/p2p/" + answer["result"]["PeerId"].text
                                                                  : text);
    }
  auto on_chain = filecoin::base_urls(addresses);
  const auto peer = deals::boost_peer(with_peer);
  if (!peer)
    return on_chain;
  auto named = ask_boost(*peer, allow_private);
  if (named && on_chain)
    named->insert(named->end(), on_chain->begin(), on_chain->end());
  return named || !on_chain ? named : on_chain;
}

/// A warm provider has its URL in the registry, and not in a miner's record.
result<urls> urls_of_warm_provider(const address& provider, const std::string& chain) {
  WEIR_TRY(const auto account, eth_address::from_filecoin(provider));
  node_options options;
  WEIR_CHECK(apply_setting(options, "chain", chain));
  result<warm::provider_info> entry = fail(errc::internal);
  WEIR_CHECK(with_chain(options, [&](const auto& outside) { entry = outside.warm_provider(account); }));
  WEIR_TRY(const auto found, std::move(entry));
  if (found.url.empty())
    return fail(errc::unreachable, "The provider has no URL in the registry.", filecoin::to_text(provider));
  return urls{found.url};
}

} // namespace provider_lookup

result<std::vector<std::string>> provider_urls(context& c, const std::vector<std::string>& providers) {
  if (providers.size() > provider_lookup::max_providers)
    return fail(errc::usage, "--provider takes at most 100 providers.");
  std::vector<address> ids;
  for (const auto& text : providers) {
    WEIR_TRY(auto id, filecoin::parse_address(std::string{trim_spaces(text)}));
    ids.push_back(std::move(id));
  }
  WEIR_TRY(const auto request, provider_lookup::chain_request(c));
  std::vector<std::string> all;
  for (const auto& id : ids) {
    const auto found = id.kind() == address::protocol::delegated
                           ? provider_lookup::urls_of_warm_provider(id, request.url)
                           : provider_lookup::urls_of(id, request, c.given().has("private-providers"));
    if (!found && all.empty() && &id == &ids.back())
      return found.error();
    if (!found)
      c.note("Provider " + filecoin::to_text(id) + " is not used: " + found.error().message);
    for (const auto& url : found.value_or({}))
      if (std::ranges::find(all, url) == all.end())
        all.push_back(url);
  }
  return all;
}

} // namespace weir::cli
