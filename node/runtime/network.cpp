#include "node/runtime/network.hpp"

#include "adapters/chain/lotus_chain.hpp"
#include "adapters/chain/rpc_client.hpp"
#include "adapters/deals/boost_client.hpp"
#include "adapters/deals/mk12_http.hpp"
#include "adapters/devnet/devnet.hpp"
#include "adapters/retrieval/fetcher.hpp"
#include "adapters/warm/warm_client.hpp"
#include "adapters/webhooks/poster.hpp"
#include "adapters/webhooks/signal_sender.hpp"
#include "messages/support/download_meter.hpp"
#include "node/config/singularity.hpp"
#include "node/runtime/new_devnet.hpp"
#include "node/runtime/startup/ask.hpp"
#include "node/support/folder/landmark.hpp"
#include "node/support/wall_clock.hpp"

#include <atomic>

namespace weir {

namespace {

constexpr std::uint64_t least_balance = 10; // FIL
constexpr std::uint64_t devnet_gift = 1000; // FIL
constexpr std::chrono::seconds balance_time{20};
constexpr std::chrono::seconds chain_end{10};
constexpr std::chrono::seconds devnet_answer{5}, devnet_propose{10};

/// A chain that has not answered yet is `unknown`. One that does not name itself is `real`.
enum class chain_kind : std::uint8_t { unknown, real, devnet };

chain_kind kind_of_chain(std::string_view name) {
  return is_simulated_network(name) ? chain_kind::devnet : chain_kind::real;
}

token_amount whole_fil(std::uint64_t n) {
  return token_amount{n} * token_amount{1'000'000'000'000'000'000ull};
}

} // namespace

bool is_simulated_network(std::string_view name) {
  return name.starts_with("weir-devnet");
}

struct network::parts {
  explicit parts(caf::actor_system& s) : system{s} {}
  caf::actor_system& system;
  std::unique_ptr<devnet::devnet> net;
  std::string rpc;
  std::shared_ptr<std::atomic<chain_kind>> kind = std::make_shared<std::atomic<chain_kind>>(chain_kind::unknown);
  std::function<bool()> public_providers_only;
  loop::uv_loop loop{"net"};
  std::unique_ptr<loop::host> host;
  std::unique_ptr<http::client> client;
  std::unique_ptr<http::client> strangers; ///< for URLs that tenants gave
  std::unique_ptr<http::client> providers; ///< for addresses that anybody can put on the chain
  std::unique_ptr<deals::boost_client> boost;

  void open(const node_options& options) {
    if (options.devnet)
      *kind = chain_kind::devnet;
    public_providers_only = [inside = options.private_providers, known = kind] {
      return !inside && *known != chain_kind::devnet;
    };
    loop.start();
    host = std::make_unique<loop::host>(system, loop);
    auto guarded = [this](std::function<bool()> public_only) {
      return std::make_unique<http::client>(loop, http::client_options{.public_only = std::move(public_only)});
    };
    client = guarded({});
    strangers = guarded([inside = options.private_webhooks] { return !inside; });
    providers = guarded(public_providers_only);
  }
};

network::network(std::unique_ptr<parts> p) : parts_{std::move(p)} {}

result<std::unique_ptr<network>> network::open(caf::actor_system& system, const node_options& options,
                                               const std::filesystem::path& data) {
  std::unique_ptr<network> out{new network{std::make_unique<parts>(system)}};
  auto& p = *out->parts_;
  p.open(options);
  out->poster = webhooks::spawn_poster(*p.host, *p.strangers, {.wall = wall_clock});
  out->signal_sender = webhooks::spawn_signal_sender(*p.host, *p.client);
  if (!options.devnet && options.chain.empty())
    return out;
  lotus::chain_options chain;
  if (options.devnet) {
    devnet::options wish;
    wish.folder = data / "devnet";
    wish.seed = options.devnet_seed;
    wish.genesis_time = new_genesis_time();
    wish.genesis_salt = new_genesis_salt();
    wish.limits = devnet::profile_named(options.devnet_profile);
    wish.finality = devnet::default_finality(wish.limits);
    WEIR_TRY(p.net, devnet::devnet::start(std::move(wish)));
    chain.url = p.net->rpc_url();
  } else {
    chain.url = options.chain;
    chain.token = singularity_setting(options, "connection.full_node_token");
    if (!options.chain_token_file.empty()) {
      WEIR_TRY(chain.token, lotus::read_token_file(options.chain_token_file));
    }
    chain.landmark = read_landmark(data);
    chain.keep_landmark = [data](const tipset& final) { write_landmark(data, final); };
    // Until it is known whose clock it goes by, no chain lags.
    chain.wall_clock = [kind = p.kind] {
      return *kind == chain_kind::real ? wall_clock().value / 1000 : std::int64_t{0};
    };
    chain.on_network_name = [kind = p.kind](const std::string& name) {
      auto unknown = chain_kind::unknown; // the folder's network outranks the endpoint's word
      kind->compare_exchange_strong(unknown, kind_of_chain(name));
    };
  }
  chain.calls_per_minute = options.chain_rate;
  p.rpc = chain.url;
  const auto& public_only = p.public_providers_only;
  warm::provider_options warm_providers{.transport = {.public_only = public_only}};
  if (options.devnet)
    warm_providers.query_timeout = warm_providers.submit_timeout = devnet_propose;
  chain.start_warm = warm::client_starter(p.loop, std::move(warm_providers));
  WEIR_TRY(out->chain, lotus::spawn_lotus_chain(*p.host, p.loop, *p.client, std::move(chain)));
  WEIR_TRY(p.boost, deals::boost_client::start(p.loop, public_only));
  deals::mk12_options carrying{.boost = p.boost.get()};
  if (options.devnet) { // its providers answer at once, or not at all
    carrying.ask_timeout = carrying.status_timeout = devnet_answer;
    carrying.propose_timeout = devnet_propose;
  }
  out->carrier = deals::spawn_mk12_http(*p.host, *p.providers, carrying);
  download_meter::of_process().set_limit(options.download_limit);
  out->fetcher = retrieval::spawn_fetcher(*p.host, p.loop, *p.providers, {.boost = p.boost.get()});
  return out;
}

network::~network() {
  stop();
}

void network::stop() {
  // Before its connection ends, which it would take for the chain's doing.
  end_and_wait(parts_->system, caf::actor_cast<caf::actor>(std::exchange(chain, {})), chain_end);
  carrier = deal_carrier_actor{};
  fetcher = fetcher_actor{};
  poster = ffs::webhook_poster_actor{};
  signal_sender = signal_sender_actor{};
  for (auto* each : {parts_->client.get(), parts_->strangers.get(), parts_->providers.get()})
    if (each != nullptr)
      each->stop();
  if (parts_->host)
    parts_->host->shutdown();
  parts_->boost.reset();
  if (parts_->net)
    parts_->net->stop();
  parts_->loop.stop();
}

result<chain_info> network::info(std::chrono::milliseconds time) const {
  return ask_and_wait<chain_info>(parts_->system, time, chain, chain::get_info{});
}

result<tipset> network::genesis(std::chrono::milliseconds time) const {
  return ask_and_wait<tipset>(parts_->system, time, chain, atom::get_v);
}

void network::know_name(std::string_view name) {
  if (!name.empty())
    *parts_->kind = kind_of_chain(name);
}

bool network::is_real() const {
  return *parts_->kind != chain_kind::devnet;
}

status network::fund_warm(const address& payer) const {
  if (!parts_->net)
    return {};
  auto balance = ask_and_wait<token_amount>(parts_->system, balance_time, chain, chain::get_balance{payer});
  if (balance && *balance >= whole_fil(least_balance))
    return {};
  WEIR_CHECK(parts_->net->faucet_usdfc(payer, whole_fil(devnet_gift))); // both have 18 decimals
  return parts_->net->faucet(payer, whole_fil(devnet_gift));
}

status network::fund(const address& who) const {
  if (!parts_->net)
    return {};
  auto balance = ask_and_wait<token_amount>(parts_->system, balance_time, chain, chain::get_balance{who});
  if (balance && *balance >= whole_fil(least_balance))
    return {};
  return parts_->net->faucet(who, whole_fil(devnet_gift));
}

std::string network::rpc_url() const {
  return parts_->rpc;
}

std::string network::control_url() const {
  return parts_->net ? parts_->net->control_url() : std::string{};
}

} // namespace weir
