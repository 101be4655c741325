#include "node/runtime/recovery/remote_sources.hpp"

#include "actors/support/scheduler.hpp"
#include "actors/tree_setup.hpp"
#include "adapters/chain/rpc_client.hpp"
#include "adapters/datasets/market_services.hpp"
#include "adapters/market/market_listing.hpp"
#include "messages/actors/signing.hpp"
#include "messages/actors/warm.hpp"
#include "messages/types/units.hpp"
#include "node/runtime/network.hpp"
#include "node/runtime/startup/ask.hpp"
#include "node/support/wall_clock.hpp"

#include <caf/actor_system_config.hpp>

#include <thread>

namespace weir::recovery {

namespace {

constexpr std::chrono::minutes recovery_call_timeout{5};

struct recovery_system_config : caf::actor_system_config {
  recovery_system_config() {
    add_domain_types(*this);
    use_scheduler(*this);
  }
};

/// Repeats a call that was refused for its rate or by a backend that is behind, for about four minutes, and one without
/// an answer twice.
template <class Call>
auto retry_outside_call(Call call) {
  constexpr int max_refusals = 9, max_silences = 2;
  std::chrono::milliseconds pause{500};
  for (int tries = 0;; ++tries, pause *= 2) {
    auto answer = call();
    const auto code = answer ? errc::none : answer.error().code;
    const bool is_refused = code == errc::overloaded || code == errc::out_of_sync;
    const bool is_silent = code == errc::unreachable || code == errc::timeout;
    if (tries >= (is_refused ? max_refusals : is_silent ? max_silences : 0))
      return answer;
    std::this_thread::sleep_for(pause);
  }
}

} // namespace

struct remote_sources::clients {
  recovery_system_config config;
  caf::actor_system system{config};
  std::unique_ptr<network> net;
  std::function<void(const std::string&)> progress;

  template <class Answer, class Request>
  result<Answer> ask_chain(const Request& request) {
    return retry_outside_call([&] { return ask_and_wait<Answer>(system, recovery_call_timeout, net->chain, request); });
  }

  /// The timeout allows for the listing of a large account.
  template <class Request>
  result<typename Request::response> ask_warm(const Request& request) {
    const auto send = [&] {
      return ask_and_wait<warm::response_message>(system, std::chrono::hours{6}, net->chain,
                                                  warm::request_message{request});
    };
    WEIR_TRY(auto answer, retry_outside_call(send));
    return warm::unpack<Request>(std::move(answer));
  }

  result<address> account_key(const address& id) {
    return retry_outside_call(
        [&] { return ask_and_wait<address>(system, recovery_call_timeout, net->chain, chain::get_account_key{id}); });
  }

  result<std::vector<chain_deal>> list_from_market(const std::string& token, const client_keys& wanted) {
    std::set<address> ids;
    for (const auto& [id, key] : wanted)
      ids.insert(id);
    const auto show = [this](std::uint64_t size) { progress("Reading the market's deals: " + size_text(size)); };
    auto listed = retry_outside_call([&] { return lotus::list_market_deals(net->rpc_url(), token, ids, show); });
    if (!listed)
      listed.error().message += " Public gateways do not list deals: pass --explorer URL, or --deal ID.";
    return listed;
  }

  /// The explorer supplies only ids. It also lists deals that have left the chain's state.
  result<std::vector<chain_deal>> list_from_explorer(const std::string& url, const client_keys& wanted) {
    datasets::explorer_client explorer{std::make_shared<datasets::web>(), url};
    std::vector<chain_deal> deals;
    for (const auto& client : wanted) {
      WEIR_TRY(const auto ids, retry_outside_call([&] { return explorer.list_deals(client.second, {}); }));
      for (std::size_t i = 0; i < ids.size(); ++i) {
        progress("Reading deal " + std::to_string(i + 1) + " of " + std::to_string(ids.size()));
        if (auto found = ask_chain<chain_deal>(chain::get_deal{ids[i]}))
          deals.push_back(*std::move(found));
        else if (found.error().code != errc::not_found)
          return found.error();
      }
    }
    return deals;
  }
};

sources sources_without_chain(std::function<void(const std::string&)> progress) {
  const auto nothing_there = [](const auto&) { return fail(errc::not_found, "The recovery has no chain."); };
  sources s;
  s.has_chain = false;
  s.head = s.finalized = wall_epoch();
  s.time = wall_clock();
  s.progress = std::move(progress);
  s.lookup_id = nothing_there;
  s.next_nonce = nothing_there;
  s.get_deal = nothing_there;
  s.list_deals = [](const client_keys&) { return std::vector<chain_deal>{}; };
  return s;
}

remote_sources::remote_sources() : clients_{std::make_unique<clients>()} {}
remote_sources::~remote_sources() = default;

result<warm::provider_info> remote_sources::warm_provider(const eth_address& account) const {
  return clients_->ask_warm(warm::get_provider{.registered_as = account});
}

result<std::unique_ptr<remote_sources>> remote_sources::open(const node_options& options, const deal_listing& listing,
                                                             const std::filesystem::path& folder,
                                                             std::function<void(const std::string&)> progress) {
  constexpr std::int64_t max_lag_seconds = 600;
  std::unique_ptr<remote_sources> made{new remote_sources};
  auto& c = *made->clients_;
  auto& s = made->sources_;
  s.progress = c.progress = std::move(progress);
  WEIR_TRY(c.net, network::open(c.system, options, folder));
  WEIR_TRY(const auto info, c.ask_chain<chain_info>(chain::get_info{}));
  WEIR_TRY(const auto genesis, retry_outside_call([&c] { return c.net->genesis(recovery_call_timeout); }));
  c.net->know_name(info.network);
  WEIR_TRY(const auto finalized, c.ask_chain<tipset>(chain::get_finalized{}));
  WEIR_TRY(const auto head, c.ask_chain<tipset>(chain::get_head{}));
  if (c.net->is_real() && wall_clock().value / 1000 - head.timestamp > max_lag_seconds)
    return fail(errc::out_of_sync, "The chain node is behind. Wait until it has synced, or use another one.");
  made->genesis_ = genesis.cids.empty() ? cid{} : genesis.cids.front();
  s.network = info.network;
  s.head = head.height;
  s.finalized = finalized.height;
  s.time = wall_clock();
  s.lookup_id = [&c](const address& of) { return c.ask_chain<address>(chain::lookup_id{of}); };
  s.next_nonce = [&c](const address& of) { return c.ask_chain<std::uint64_t>(chain::get_nonce{of}); };
  s.get_deal = [&c](deal_id id) { return c.ask_chain<chain_deal>(chain::get_deal{id}); };
  s.account_key = [&c](const address& id) { return c.account_key(id); };
  s.get_market_balance = [&c](const address& of) { return c.ask_chain<market_balance>(chain::get_market_balance{of}); };
  s.get_miner = [&c](const address& id) { return c.ask_chain<miner_info>(chain::get_miner{id}); };
  s.list_warm_sets = [&c](const eth_address& payer) { return c.ask_warm(warm::list_stored_sets{payer}); };
  s.get_warm_prices = [&c] { return c.ask_warm(warm::get_prices{}); };
  s.get_warm_account = [&c](const eth_address& payer) {
    return c.ask_warm(warm::get_account{.payer = payer, .with_allowance = false, .with_tokens = false});
  };
  s.has_warm_set = [&c](const std::string& url, std::uint64_t set) {
    return c.ask_warm(warm::find_data_set{url, set});
  };
  s.providers = provider_link::through(c.system, c.net->fetcher);
  if (!listing.explorer.empty()) {
    s.list_deals = [&c, url = listing.explorer](const client_keys& of) { return c.list_from_explorer(url, of); };
  } else if (listing.is_enabled) {
    WEIR_TRY(const auto token, options.chain_token_file.empty() ? result<std::string>{std::string{}}
                                                                : lotus::read_token_file(options.chain_token_file));
    s.list_deals = [&c, token](const client_keys& of) { return c.list_from_market(token, of); };
  }
  return made;
}

} // namespace weir::recovery
