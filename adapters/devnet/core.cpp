#include "adapters/devnet/core.hpp"

#include "adapters/devnet/chain/miner_params.hpp"
#include "adapters/devnet/chain/registry.hpp"
#include "adapters/devnet/market_services.hpp"
#include "adapters/http/guard.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"

#include <algorithm>
#include <charconv>

namespace weir::devnet {

namespace {

constexpr int announce_rounds = 10;
constexpr loop::milliseconds quiet_time{15};

error failed_message(const receipt& r) {
  return fail(errc::chain_error, "The message failed on chain.", "exit code " + std::to_string(r.exit_code));
}

} // namespace

core::core(options o) : opts{std::move(o)}, people{populate(opts)} {}

status core::start() {
  if (opts.providers > 64)
    return fail(errc::invalid_argument, "A devnet can have at most 64 simulated providers.",
                std::to_string(opts.providers), "64");
  WEIR_CHECK(make_folder(opts.folder));
  WEIR_TRY(auto chain, durable_chain::open(opts.folder, people.params));
  node = std::make_unique<chain_node>(std::move(chain));
  loop.start();
  client = std::make_unique<http::client>(loop);
  started = true;
  hasher.start();
  loop.run([this] {
    auto is_faulty = [this](std::uint64_t miner) {
      auto* p = find_provider(address::from_id(miner));
      return p != nullptr && p->now().faulty;
    };
    warm_storage = std::make_unique<warm_network>(
        loop, *node, std::move(people.warm_keys), opts.folder / "warm",
        [this](const warm_provider& holder, const http::exchange_ptr& x) { ipni.serve_blocks(holder, x); },
        [this] { return clock->mode() != clock_mode::still; });
    ipni.add_warm_providers(*warm_storage);
    rpc::context where{*node, people.master, is_faulty};
    where.warm_provider_url = [this](std::uint64_t id) { return warm_storage->url_of(id); };
    where.defers_execution = node->chain().params().is_public();
    where.gateway.on = node->chain().params().strict();
    rpc = std::make_unique<rpc::rpc_server>(loop, std::move(where), opts.token);
    clock = std::make_unique<chain_clock>(loop, *node, opts.clock, hooks());
    node->on_push([this] { clock->poke(); });
  });
  WEIR_CHECK(listen());
  WEIR_CHECK(start_providers());
  WEIR_CHECK(wait_on<bool>(loop, [this](auto answer) {
    auto resumed = warm_storage->resume();
    resumed ? answer(true) : answer(resumed.error());
  }));
  ipni.start();
  loop.run([this] { clock->start(); });
  return announce();
}

status core::listen() {
  http::router routes;
  rpc->add_routes(routes);
  add_control(routes);
  ipni.add_routes(routes);
  add_market_services(*this, routes);
  auto port_file = opts.folder / "port";
  std::uint16_t remembered = 0;
  if (auto text = read_small_file(port_file); text && opts.port == 0)
    std::from_chars(text->data(), text->data() + text->size(), remembered);
  auto bind = [&](std::uint16_t port) {
    http::server_options o;
    o.port = port;
    o.name = "devnet";
    o.drain_timeout = loop::milliseconds{300};
    server = std::make_unique<http::server>(loop, o, http::guarded({}, routes.handler()));
    return server->listen();
  };
  auto bound = bind(opts.port != 0 ? opts.port : remembered);
  if (!bound && remembered != 0)
    bound = bind(0);
  if (!bound)
    return bound.error();
  url = "http://" + bound->text();
  return write_file_durably(port_file, as_bytes(std::to_string(bound->port)));
}

status core::start_providers() {
  bool strict = node->chain().params().strict();
  std::vector<std::unique_ptr<provider>> made;
  for (auto& s : people.providers) {
    provider_options o;
    o.id = s.id;
    o.name = s.name;
    o.country = s.country;
    o.folder = opts.folder / s.name;
    o.rpc_url = url + "/providers/rpc/v1";
    o.rpc_token = opts.token;
    o.peer_id = s.peer_id;
    o.identity_seed = s.identity_seed;
    o.serve_blocks = [this](const provider& holder, const http::exchange_ptr& x) { ipni.serve_blocks(holder, x); };
    o.strict = strict;
    o.defaults = strict ? as_curio(s.defaults) : s.defaults;
    o.all_providers = [this] {
      std::vector<provider*> all;
      all.reserve(providers.size());
      for (auto& p : providers)
        all.push_back(p.get());
      return all;
    };
    o.rules = {s.id, people.params.min_duration, people.params.max_duration};
    o.seal_epochs = opts.seal_epochs;
    o.on_activity = [this] { loop.wake([this] { clock->poke(); }); };
    made.push_back(std::make_unique<provider>(loop, *client, hasher, std::move(s.key), std::move(o)));
  }
  loop.run([&] { providers = std::move(made); }); // the RPC reads the list on the loop
  for (auto& p : providers)
    WEIR_CHECK(p->start());
  return {};
}

/// Every provider's address is on chain before anybody looks.
status core::announce() {
  for (int round = 0; round < announce_rounds; ++round) {
    auto settled = wait_on<epoch>(loop, [&](auto answer) { clock->advance(round == 0 ? 0 : 1, answer); });
    if (!settled)
      return settled.error();
    bool all = true;
    for (auto& p : providers)
      all = all && p->announced();
    if (all) {
      loop.run([this] { announced = true; });
      return {};
    }
  }
  return fail(errc::timeout, "Timed out waiting for the devnet's providers to register their addresses on chain.");
}

void core::stop() {
  if (!started)
    return;
  started = false;
  loop.run([this] {
    outage_timer.reset();
    sync_timer.reset();
    clock->stop();
    rpc->close_sockets();
  });
  client->stop();
  hasher.stop();
  ipni.stop();
  for (auto& p : providers)
    p->stop();
  for (auto& p : providers) // a stream may have been waiting at another provider of the same operator
    p->close_libp2p();
  warm_storage->stop();
  if (server)
    server->stop();
  loop.run([this] {
    server.reset();
    clock.reset();
    rpc.reset();
  });
  client.reset();
  loop.stop();
}

clock_hooks core::hooks() {
  clock_hooks h;
  h.wake_providers = [this] { wake_providers(); };
  auto any = [this](auto&& has) {
    return std::any_of(providers.begin(), providers.end(), [&](auto& p) { return has(p->activity()); });
  };
  // At the start nobody waits for downloads: whom they come from may start after us.
  h.providers_working = [this, any] {
    return any([this](const provider_activity& a) { return announced ? a.working : a.thinking; });
  };
  h.providers_waiting = [any] { return any([](const provider_activity& a) { return a.waiting; }); };
  h.providers_due = [this] {
    epoch due = no_epoch;
    for (auto& p : providers)
      if (auto at = p->activity().due; at != no_epoch && (due == no_epoch || at < due))
        due = at;
    return due;
  };
  h.clients_quiet = [this] {
    return rpc->drained() && (rpc->subscribers() == 0 || loop.now() - rpc->last_call() >= quiet_time);
  };
  h.proofs_awaited = [this] { return warm_storage->awaits_proofs(); };
  h.failed = [](const error& e) { spdlog::error("devnet: the chain has halted: {}", to_string(e)); };
  return h;
}

void core::wake_providers() {
  for (auto& p : providers)
    p->wake();
}

provider* core::find_provider(const address& id) {
  for (auto& p : providers)
    if (p->options().id == id)
      return p.get();
  return nullptr;
}

void core::set_provider(const address& id, const std::vector<std::pair<std::string, std::string>>& changes,
                        const done<epoch>& answer) {
  auto* changed = find_provider(id);
  if (changed == nullptr)
    return answer(fail(errc::not_found, "The devnet has no simulated provider with this id.", filecoin::to_text(id)));
  auto before = changed->now();
  if (auto set = changed->set(changes); !set)
    return answer(set.error());
  if (auto after = changed->now();
      after.operator_name == before.operator_name && after.boost == before.boost && after.websocket == before.websocket)
    return answer(node->head()->height());
  for (auto& p : providers)
    p->announce_again();
  clock->advance(1, answer);
}

filecoin::message core::master_message(const address& to, const token_amount& value) {
  filecoin::message m;
  m.to = to;
  m.value = value;
  return m;
}

void core::send(filecoin::message m, done<receipt> answer) {
  m.from = people.master.address();
  m.nonce = node->chain().pool().next_nonce(node->chain().state(), m.from);
  m.gas_limit = gas_limit(m);
  m.gas_premium = token_amount{1000};
  m.gas_fee_cap = token_amount{people.params.base_fee * 2 + 1000};
  auto id = node->push(filecoin::sign(people.master, std::move(m)));
  if (!id)
    return answer(id.error());
  clock->advance(1, [this, id = *id, answer](result<epoch> made) {
    if (!made)
      return answer(made.error());
    auto found = node->chain().find(id);
    if (!found)
      return answer(fail(errc::chain_error, "The message was not included in the chain."));
    if (found->message->outcome.exit_code != exit_code::ok)
      return answer(failed_message(found->message->outcome));
    answer(found->message->outcome);
  });
}

void core::fund(const address& to, const token_amount& amount, done<receipt> answer) {
  send(master_message(to, amount), std::move(answer));
}

void core::fund_usdfc(const address& to, const token_amount& amount, done<receipt> answer) {
  auto mint = mint_message(to, amount);
  if (!mint)
    return answer(mint.error());
  send(*std::move(mint), std::move(answer));
}

void core::send_all(std::vector<filecoin::message> messages, const done<epoch>& answer) {
  if (messages.empty())
    return node->chain().pool().empty() ? answer(node->chain().head()->height()) : clock->advance(1, answer);
  auto first = messages.front();
  messages.erase(messages.begin());
  send(std::move(first), [this, rest = std::move(messages), answer](const result<receipt>& sent) {
    sent ? send_all(rest, answer) : answer(sent.error());
  });
}

void core::grant_datacap(const address& to, std::uint64_t bytes, done<receipt> answer) {
  if (node->chain().params().strict())
    return answer(fail(errc::unsupported, "DataCap ended with network version 29. Use the devnet profile 'small'."));
  auto m = master_message(address::from_id(actor::registry), {});
  m.method = method::add_verified_client;
  m.params = encode(verified_client{to, token_amount{bytes}});
  send(std::move(m), std::move(answer));
}

void core::slash(std::uint64_t deal, done<receipt> answer) {
  auto* d = node->chain().state().deals.find(deal);
  if (!d)
    return answer(fail(errc::not_found, "There is no deal with this id on chain.", std::to_string(deal)));
  auto m = master_message(address::from_id(d->provider), {});
  m.method = method::report_fault;
  m.params = encode_report_fault({deal});
  send(std::move(m), std::move(answer));
}

void core::join(foreign_provider who, done<address> answer) {
  create_miner_params p;
  p.owner = p.worker = who.worker;
  p.wanted = who.wanted;
  p.peer_id = who.peer_id;
  if (!who.multiaddr.empty())
    p.multiaddrs.push_back(who.multiaddr);
  auto m = master_message(address::from_id(actor::power), {});
  m.method = method::create_miner;
  m.params = encode(p);
  send(std::move(m), [this, worker = who.worker, answer](result<receipt> made) {
    if (!made)
      return answer(made.error());
    filecoin::cbor_reader in{made->returned};
    in.array(2);
    auto id = in.addr();
    // It needs gas for its messages and collateral for its deals.
    fund(worker, one_fil * token_amount{1000}, [this, id, answer](result<receipt> funded) {
      if (!funded)
        return answer(funded.error());
      auto m = master_message(address::from_id(actor::market), one_fil * token_amount{1000});
      m.method = filecoin::market::add_balance;
      m.params = filecoin::market::encode_add_balance(id);
      send(std::move(m), [id, answer](result<receipt> r) { r ? answer(id) : answer(r.error()); });
    });
  });
}

status core::reorg(std::size_t depth, reverted_messages what) {
  WEIR_CHECK(node->reorg(depth, what));
  wake_providers();
  clock->poke();
  return {};
}

void core::set_outage(bool on, std::uint64_t seconds) {
  rpc->set_outage(on);
  outage_timer.reset();
  if (on && seconds > 0) {
    outage_timer = std::make_unique<loop::timer>(loop);
    outage_timer->start(loop::milliseconds{seconds * 1000}, [this] { set_outage(false); });
  }
  if (!on)
    wake_providers();
}

void core::set_in_sync(bool on, std::uint64_t seconds) {
  node->set_in_sync(on);
  sync_timer.reset();
  if (!on && seconds > 0) {
    sync_timer = std::make_unique<loop::timer>(loop);
    sync_timer->start(loop::milliseconds{seconds * 1000}, [this] { set_in_sync(true); });
  }
}

} // namespace weir::devnet
