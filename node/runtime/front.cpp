#include "node/runtime/front.hpp"

#include "actors/health/summary/views.hpp"
#include "actors/health/support/options.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/contents/options.hpp"
#include "actors/records/watch_hub.hpp"
#include "adapters/http/client.hpp"
#include "adapters/loop/hosted.hpp"
#include "messages/actors/cluster_components.hpp"
#include "messages/support/log.hpp"
#include "node/api/accounts/auth_server.hpp"
#include "node/api/cluster/server.hpp"
#include "node/api/cluster/sync.hpp"
#include "node/api/cluster/upload_relay.hpp"
#include "node/api/core/body_budget.hpp"
#include "node/api/core/idempotency.hpp"
#include "node/api/gateway/doors.hpp"
#include "node/api/kubo/server.hpp"
#include "node/api/s3/server.hpp"
#include "node/api/server/server.hpp"
#include "node/api/singularity/listeners.hpp"
#include "node/api/streams/watch.hpp"
#include "node/operations/accounts/remote_auth.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/core/instance_actors.hpp"
#include "node/operations/ffs/deal_feed.hpp"
#include "node/operations/node/devnet.hpp"
#include "node/runtime/chain_ear.hpp"
#include "node/runtime/chain_question.hpp"
#include "node/runtime/door.hpp"
#include "node/runtime/process_figures.hpp"
#include "node/runtime/startup/ask.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/blocks/block_store.hpp"

namespace weir {

namespace {

/// Sends a handler's requests; hears nothing but the end.
caf::behavior gate(caf::event_based_actor* self) {
  self->set_default_handler(caf::drop);
  return {[](atom::wake) {}};
}

constexpr std::chrono::minutes api_component_timeout{10};

cluster::api_actor::behavior_type api_component(cluster::api_actor::pointer self,
                                                std::function<void(const tree&)> serve, api::services* node) {
  return {
      [serve = std::move(serve)](const cluster::set_client& client) {
        serve(*client.actors);
        return nothing{};
      },
      [self, node](atom::close) {
        if (node->watches)
          node->watches->end_all();
        self->quit();
        return nothing{};
      },
  };
}

std::string session_cookie_name(const std::string& place) {
  return "weir_session_" + weir::token_hash(place).substr(0, 16);
}

struct http_listener {
  const char* name;                            ///< in addresses.json
  std::string (*address)(const node_options&); ///< an empty address turns the listener off
  http::handler (*handler)(api::services&);
  bool takes_tokens = true;
};

constexpr auto http_listeners = std::to_array<http_listener>({
    {"api", [](const node_options& o) { return o.api; }, api::api_handler},
    {"s3", [](const node_options& o) { return o.s3; },
     [](api::services& node) { return api::with_cluster_sync(node, api::s3_handler(node)); }, false},
    {"preparation", [](const node_options& o) { return o.preparation_api; }, api::preparation_handler},
    {"replication", [](const node_options& o) { return o.replication_api; }, api::replication_handler},
    {"gateway", [](const node_options& o) { return o.gateway; },
     [](api::services& node) {
       return api::gateway_handler(node, {needs_token(node.options, node.options.gateway), node.rules.cookie});
     }},
    {"kuboApi", [](const node_options& o) { return o.kubo_api; },
     [](api::services& node) {
       return api::with_cluster_sync(
           node, api::kubo_handler(node, {needs_token(node.options, node.options.kubo_api), node.rules.cookie}));
     }},
    {"clusterApi", [](const node_options& o) { return o.cluster.cluster_api; },
     [](api::services& node) {
       return api::cluster_api_handler(
           node, {needs_token(node.options, node.options.cluster.cluster_api), node.rules.cookie});
     }},
    {"ipfsProxy", [](const node_options& o) { return o.cluster.ipfs_proxy; },
     [](api::services& node) {
       return api::with_cluster_sync(
           node, api::ipfs_proxy_handler(
                     node, {needs_token(node.options, node.options.cluster.ipfs_proxy), node.rules.cookie}));
     }},
    {"pieces", [](const node_options& o) { return o.pieces; },
     [](api::services& node) { return api::pieces_handler(node, node.actors.piece_host); }, false},
});

} // namespace

struct front::impl {
  impl(caf::actor_system& s, parts_list p) : system{s}, parts{std::move(p)} {}

  caf::actor_system& system;
  parts_list parts;
  loop::uv_loop loop{"http"};
  std::unique_ptr<loop::host> host;
  std::unique_ptr<http::client> client;
  std::unique_ptr<loop::timer> hour;
  std::unique_ptr<chain_question> question; ///< to a chain that has not answered yet
  std::map<std::string, door> doors;
  api::services node;
  caf::actor gate_handle;
  cluster::api_actor component;
  std::shared_ptr<chain_ear> ear = std::make_shared<chain_ear>();
  std::int64_t genesis = mainnet_genesis;
  std::string network = "none";

  api::node_figures figures();
  void furnish(const node_options& options);
  void meet(const tree& all, const chain_actor& chain, const std::string& control);
};

front::front(std::unique_ptr<impl> i) : impl_{std::move(i)} {}

front::~front() {
  close_doors();
  stop();
}

result<std::unique_ptr<front>> front::bind(caf::actor_system& system, const node_options& options,
                                           const listener_memory& memory, parts_list parts) {
  std::unique_ptr<front> out{new front{std::make_unique<impl>(system, std::move(parts))}};
  auto& i = *out->impl_;
  i.loop.start();
  i.host = std::make_unique<loop::host>(system, i.loop);
  i.client = std::make_unique<http::client>(i.loop);
  for (const auto& listener : http_listeners)
    if (const auto& address = listener.address(options); !address.empty())
      WEIR_CHECK(i.doors[listener.name].bind(i.loop, listener.name, memory.place_of(listener.name, address)));
  i.furnish(options);
  return out;
}

status front::check_addresses(const node_options& options, const listener_memory& memory) {
  loop::uv_loop loop{"http"};
  loop.start();
  std::map<std::string, door> probes;
  std::string in_use;
  const auto probe = [&](const std::string& name, const std::string& address) -> status {
    auto bound = address.empty() ? status{} : probes[name].bind(loop, name, memory.place_of(name, address));
    if (bound || bound.error().code != errc::already_exists)
      return bound;
    in_use += (in_use.empty() ? "" : ", ") + name + " " + address;
    return {};
  };
  for (const auto& listener : http_listeners)
    WEIR_CHECK(probe(listener.name, listener.address(options)));
  std::ignore = probe("rpc", options.rpc); // Cap'n Proto has its own rules for what is an address.
  if (in_use.empty())
    return {};
  return fail(errc::already_exists, "Another program is already listening on these addresses. Choose other ports.",
              in_use);
}

void front::impl::furnish(const node_options& options) {
  gate_handle = host->spawn(gate);
  node.options = options;
  if (options.public_url.empty() && !options.pieces.empty())
    node.options.public_url = doors["pieces"].url();
  if (options.gateway_url.empty() && !options.gateway.empty())
    node.options.gateway_url = doors["gateway"].url();
  if (options.s3_url.empty() && doors.contains("s3"))
    node.options.s3_url = doors["s3"].url();
  node.rules = {needs_token(options, options.api), session_cookie_name(parts.data.string())};
  node.self = static_cast<caf::event_based_actor*>(caf::actor_cast<caf::abstract_actor*>(gate_handle));
  node.commits.store = parts.store;
  node.commits.records = parts.records;
  node.commits.timer = parts.timer;
  node.http_client = client.get();
  node.clock = wall_clock;
  node.hub = parts.hub;
  node.started = wall_clock();
  node.figures = [this] { return figures(); };
  node.accounts = std::make_shared<api::account_services>();
  if (!options.auth_url.empty())
    node.accounts->remote = std::make_unique<api::remote_auth>(node);
  node.summaries = std::make_shared<health::summary_cache>();
  node.bodies = std::make_shared<api::body_budget>();
  node.instances = std::make_shared<api::instance_actors>();
  node.deal_feed =
      std::make_shared<ffs::deal_feed>([log = parts.records](revision after) { return log->read_log(after); });
  node.uses = parts.uses;
}

api::node_figures front::impl::figures() {
  api::node_figures f;
  f.network = network;
  f.genesis_time = genesis;
  f.now = node.actors.clock ? node.actors.clock->now() : no_epoch;
  f.finalized = node.actors.clock ? node.actors.clock->finalized() : no_epoch;
  f.chain_connected = ear->connected();
  f.chain_problem =
      node.has_network() ? ear->problem() : fail(errc::no_network, std::string{info(errc::no_network).title});
  f.chain_lag = f.now == no_epoch || f.finalized == no_epoch ? 0 : f.now - f.finalized;
  f.blocks = parts.totals->blocks;
  f.block_bytes = parts.blocks->own_bytes(); // the others are in the pieces
  f.piece_bytes = parts.totals->piece_bytes;
  f.free_bytes = free_bytes(parts.data);
  f.rss = resident_bytes();
  f.queues.push_back({"uploads", node.uploads.size(), content_options{}.uploads});
  f.queues.push_back({"watchers", node.watches ? node.watches->watchers() : 0, 10'000});
  f.queues.push_back({"event watches", parts.watches->events.load(), watch_hub_options{}.max_watches});
  f.queues.push_back({"state watches", parts.watches->states.load(), watch_hub_options{}.max_watches});
  f.queues.push_back({"idempotent writes", node.busy_keys.size(), 4096});
  return f;
}

/// What the handlers ask exists from now on.
void front::impl::meet(const tree& all, const chain_actor& chain, const std::string& control) {
  node.actors = all;
  node.chain = chain;
  node.watches = std::make_shared<api::watch_service>(node, *host, loop);
  node.watches->follow_revocations();
  if (!control.empty())
    node.devnet = host->spawn(api::devnet_control, client.get(), control);
  if (chain)
    listen_to_chain(*host, ear, chain);
  api::forget_old_answers(node);
  if (node.cluster) {
    // All members have the same name for the cookie, so that a session outlasts a failover.
    if (const auto identity = node.newest()->get<cluster::cluster_identity>(cluster::cluster_identity::key))
      node.rules.cookie = session_cookie_name(identity->value.id);
    api::serve_forwarded_operations(*host, node);
    api::serve_relayed_uploads(*host, node, api::with_token_check(node, api::api_routes(node).handler()),
                               api::s3_handler(node));
  }
  for (const auto& listener : http_listeners)
    if (const auto bound = doors.find(listener.name); bound != doors.end())
      bound->second.let_in(loop, api::with_proxy_sync(node, listener.takes_tokens
                                                                ? api::with_token_check(node, listener.handler(node))
                                                                : listener.handler(node)));
}

status front::open_doors(const tree& domain, const outside_world& world, const ffs::config_limits& limits,
                         const chain_actor& chain, const std::string& control) {
  auto& i = *impl_;
  i.node.world = world;
  i.node.config_limits = limits;
  i.component = i.host->spawn(
      api_component, [&i, chain, control](const tree& all) { i.meet(all, chain, control); }, &i.node);
  WEIR_CHECK(ask_and_wait<nothing>(i.system, api_component_timeout, i.component,
                                   cluster::set_client{std::make_shared<const tree>(domain)}));
  return {};
}

void front::know_chain(const chain_info& info) {
  impl_->loop.run([this, &info] {
    impl_->network = info.network;
    impl_->genesis = info.genesis_time;
  });
}

void front::ask_chain(const chain_actor& chain, std::function<void(const chain_info&, const tipset&)> known) {
  impl_->loop.run([&] {
    impl_->question = std::make_unique<chain_question>(impl_->loop, impl_->node.self, chain, std::move(known));
  });
}

void front::hourly(std::function<void()> what) {
  impl_->loop.run([&] {
    impl_->hour = std::make_unique<loop::timer>(impl_->loop);
    auto pass = [this, what = std::move(what)] {
      impl_->node.uploads.age();
      what();
    };
    impl_->hour->start(loop::milliseconds{0}, std::move(pass), loop::milliseconds{3'600'000});
  });
}

void front::close_doors() {
  auto& i = *impl_;
  if (const auto component = std::exchange(i.component, {}))
    (void)ask_and_wait<nothing>(i.system, api_component_timeout, component, atom::close_v);
  for (auto& [name, d] : i.doors)
    d.stop();
}

void front::stop() {
  auto& i = *impl_;
  if (!i.host)
    return;
  i.loop.run([&i] {
    i.hour.reset();
    i.question.reset();
    i.node.actors = tree{};
    i.node.chain = chain_actor{};
    i.node.devnet = api::devnet_control_actor{};
  });
  i.client->stop();
  i.gate_handle = {};
  i.host->shutdown();
  i.loop.run([&i] { i.node.watches.reset(); });
  i.doors.clear();
  i.loop.stop();
  i.host.reset();
}

api::services& front::services() const {
  return impl_->node;
}

std::map<std::string, std::string> front::urls() const {
  std::map<std::string, std::string> out;
  for (const auto& [name, d] : impl_->doors)
    out[name] = d.url();
  return out;
}

const std::string& front::public_url() const {
  return impl_->node.options.public_url;
}

std::map<std::string, std::uint16_t> front::ports() const {
  std::map<std::string, std::uint16_t> out;
  for (const auto& [name, d] : impl_->doors)
    out[name] = d.port();
  return out;
}

} // namespace weir
