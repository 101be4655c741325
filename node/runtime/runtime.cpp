#include "node/runtime/runtime.hpp"

#include "actors/collections/default_versions.hpp"
#include "actors/health/requests.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/records/record_store.hpp"
#include "actors/store/encryption/settings_recorder.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "adapters/webhooks/signal_sender.hpp"
#include "messages/support/log.hpp"
#include "node/config/cluster_policy.hpp"
#include "node/config/default_file.hpp"
#include "node/config/recovered_settings.hpp"
#include "node/config/tree_settings.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/runtime/dataset_backends.hpp"
#include "node/runtime/disk_probe.hpp"
#include "node/runtime/replication.hpp"
#include "node/runtime/runtime_parts.hpp"
#include "node/runtime/startup/ask.hpp"
#include "node/runtime/startup/first_start.hpp"
#include "node/runtime/startup/handler_check.hpp"
#include "node/runtime/startup/recovery_folder.hpp"
#include "node/runtime/xxh3_checksum.hpp"
#include "node/support/folder/file_check.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "node/support/folder/sharding.hpp"
#include "node/support/version.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/encrypted/listed_blocks.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/records/repair/mend.hpp"
#include "storage/records/repair/repair.hpp"

#include <caf/logger.hpp>
#include <caf/send.hpp>

namespace weir {

namespace {

constexpr std::chrono::milliseconds domain_end{1'000};
constexpr std::chrono::milliseconds store_end{500};
constexpr std::chrono::seconds defaults_timeout{20};

result<service_response> ask_health(caf::actor_system& system, const tree& domain, std::chrono::milliseconds timeout,
                                    std::any request) {
  return ask_and_wait<service_response>(system, timeout, domain.directory->handle_of(service_ids::health),
                                        service_request{{}, std::move(request)});
}

} // namespace

runtime::runtime(std::unique_ptr<impl> i) : impl_{std::move(i)} {}

runtime::~runtime() {
  stop();
}

result<std::unique_ptr<runtime>> runtime::open(node_options options) {
  WEIR_CHECK(check_options(options));
  WEIR_CHECK(recovery::check_not_interrupted(options.data));
  WEIR_CHECK(check_parts(options.data));
  WEIR_TRY(auto folder, data_folder::open(options.data));
  std::unique_ptr<runtime> out{new runtime{std::make_unique<impl>(std::move(options), std::move(folder))}};
  auto& i = *out->impl_;
  remove_addresses(i.folder.root());
  i.system = std::make_unique<caf::actor_system>(i.settings);
  i.running = true;
  WEIR_TRY(i.wallet_passphrase, wallet_secret(i.options.wallet_key_file));
  return out;
}

status runtime::join(node_options options) {
  WEIR_TRY(const auto node, open(std::move(options)));
  return node->impl_->join_if_invited();
}

result<std::unique_ptr<runtime>> runtime::start(node_options options) {
  WEIR_TRY(auto out, open(std::move(options)));
  auto& i = *out->impl_;
  for (const auto step : {&impl::prepare_membership, &impl::open_storage, &impl::open_network, &impl::start_ipfs})
    if (const auto done = (i.*step)(); !done)
      return with_file_remedy(i.folder.root(), done.error());
  WEIR_CHECK(i.start_records());
  filecoin::wipe_memory(i.wallet_passphrase.words.data(), i.wallet_passphrase.words.size());
  WEIR_CHECK(apply_recovered_settings(*i.records->snapshot(), i.options));
  WEIR_CHECK(i.prepare_policy());
  if (const auto stored = i.store_defaults(); !stored) // they apply meanwhile, and the services try again
    spdlog::warn("cannot store the default settings yet: {}", to_string(stored.error()));
  WEIR_CHECK(i.bind());
  i.doors->services().ipfs = i.ipfs;
  i.doors->services().blocks = i.ipfs->blocks;
  i.doors->services().cluster = i.member ? i.member->context() : nullptr;
  WEIR_TRY(i.routing,
           routing_runtime::start(*i.system, i.options, i.folder.root(), i.records, *i.ipfs, i.net->control_url()));
  i.doors->services().routing = i.routing->services;
  WEIR_TRY(i.layers, hot_layers::open(*i.system, i.options.hot_layers, i.records));
  WEIR_TRY(i.datasets, open_dataset_backends(i.options, {i.doors->public_url(), i.net->control_url(),
                                                         i.ipfs->identity_file, i.routing->services->keys}));
  i.doors->services().dataset_sources = i.datasets;
  WEIR_CHECK(i.grow());
  if (i.member)
    i.member->wait_for_leader_actors();
  WEIR_CHECK(check_handlers(*i.domain.directory));
  WEIR_CHECK(i.await_health());
  if (!i.member || i.member->context()->caught_up)     // else the service of the policy does it later
    if (const auto made = i.make_first_token(); !made) // the node must renew its copies without one, too
      spdlog::error("cannot create the admin token; the next start tries again: {}", to_string(made.error()));
  WEIR_CHECK(i.prepare_wallet());
  WEIR_CHECK(i.doors->open_doors(i.domain, i.world, i.config_limits, i.net->chain, i.net->control_url()));
  WEIR_CHECK(i.open_remote());
  if (i.chain)
    i.tell_chain(*i.chain);
  else if (i.net->exists())
    i.ask_chain_later();
  i.shorten_journal_hourly();
  if (i.member) {
    auto urls = i.addresses();
    if (!i.options.public_url.empty() && !i.options.pieces.empty())
      urls[datasets::public_url_name] = i.options.public_url;
    i.member->announce(urls, i.doors->public_url());
  }
  i.say(event_kind::node_started);
  remember_parts(i.folder.root(), *i.records);
  i.folder.keep_reserve(); // first, so that a node that has announced itself can be killed without losing it
  i.register_for_commands();
  write_addresses(i.folder.root(), i.addresses(), out->swarm_addresses());
  // CAF keeps its logger for the thread that made the system, and the system's end waits for
  // the logger's: without this a node could be stopped only by the thread that started it.
  caf::logger::set_current_actor_system(nullptr);
  return out;
}

status runtime::impl::open_storage() {
  if (const auto discarded = records::incomplete_write(folder.records()); !discarded.empty())
    spdlog::warn("{}", discarded);
  std::vector<std::string> repairs;
  WEIR_TRY(records,
           records::open_and_heal(folder.records(), repairs, {.write_buffer = write_buffer_on(folder.root())}));
  for (const auto& repair : repairs)
    spdlog::warn("{}", repair);
  WEIR_CHECK(check_opened_records(folder.root(), *records));
  uses = std::make_shared<api::token_uses>(records);
  WEIR_CHECK(check_sharding_fits(folder.blocks()));
  WEIR_TRY(auto store, block_store::open(folder.blocks(), {.small_block = static_cast<std::size_t>(options.small_block),
                                                           .checksum = xxh3_checksum,
                                                           .list_pack = encrypted::list_attached_blocks}));
  blocks = std::move(store);
  WEIR_TRY(auto ring, filecoin::keystore::open(folder.keys(), wallet_passphrase));
  keys = std::make_shared<filecoin::keystore>(std::move(ring));
  return {};
}

status runtime::impl::start_records() {
  watch_hub_options watching;
  watches = watching.counts;
  hub = system->spawn(watch_hub, std::shared_ptr<const records::record_store>{records}, std::move(watching));
  timer = spawn_timer(*system);
  WEIR_CHECK(start_cluster());
  if (!member)
    store = system->spawn(record_store, records, system->spawn<caf::detached>(record_writer, records), hub,
                          options.is_simulated ? devnet_clock() : wall_clock, record_store_options{});
  return {};
}

/// A node that is alone has its defaults in the records before it takes a request. A member's services store them, once
/// it has the cluster's records.
status runtime::impl::store_defaults() const {
  if (member || !has_safe_defaults(options))
    return {};
  const auto commit = [this](transaction_builder& t) {
    return to_status(ask_and_wait<committed_ptr>(*system, defaults_timeout, store, atom::commit_v, t.take()));
  };
  WEIR_TRY(auto step, store_default_settings(*records, *records->snapshot(),
                                             {.options = options.archive, .keys = keys, .has_safe_defaults = true}));
  do {
    if (!step.empty())
      WEIR_CHECK(commit(step));
    WEIR_TRY(step, collections::store_default_versions(*records->snapshot(), options.versions));
  } while (!step.empty());
  return {};
}

status runtime::impl::bind() {
  listener_memory memory{folder.root()};
  WEIR_TRY(doors, front::bind(*system, options, memory,
                              {records, store, hub, watches, timer, blocks, uses, folder.root(), totals}));
  return {};
}

status runtime::impl::grow() {
  const bool is_devnet = options.is_simulated;
  world = {is_devnet ? devnet_clock() : wall_clock, make_uuid, fill_random};
  const std::chrono::milliseconds head_offset{is_devnet ? devnet_clock_offset_ms() : 0};
  world.chain =
      std::make_shared<chain_view>(records, chain_view::options{net->exists(), is_devnet, head_offset, world.wall});
  world.lacks_seed = std::make_shared<std::atomic<bool>>(false);
  auto rules = tree_settings(options, folder.network());
  rules.health = {options.data,
                  net->exists(),
                  options.heartbeat,
                  options.alert_url,
                  std::chrono::milliseconds{options.heartbeat_interval_ms},
                  options.notify_desktop,
                  options.unclear_units};
  config_limits = rules.ffs.limits;
  if (member) {
    WEIR_TRY(member->context()->replication, cluster::make_replication(options, folder.root(), folder.pieces(), ipfs));
  }
  domain = spawn_tree(*system, parts_of_tree(), std::move(rules));
  layers->read_from(domain.retriever);
  if (!net->exists())
    ticks = std::make_unique<wall_ticks>(domain.ticker);
  return {};
}

tree_parts runtime::impl::parts_of_tree() const {
  tree_parts parts;
  parts.records = records;
  parts.store = store;
  parts.hub = hub;
  parts.blocks = blocks;
  parts.keys = keys;
  parts.pieces = folder.pieces();
  parts.piece_url = [base = doors->public_url(), network = net.get(),
                     local = !options.private_providers && is_local_url(doors->public_url())](const cid& piece) {
    return local && network->is_real() ? std::string{} : base + "/piece/" + piece.text();
  };
  parts.chain = net->chain;
  parts.carrier = net->carrier;
  parts.fetcher = net->fetcher;
  parts.poster = net->poster;
  parts.hot_layers = layers->all();
  parts.world = world;
  parts.ipfs_network = ipfs->fetcher;
  parts.swarm = ipfs;
  parts.retrievals = ipfs->retrievals;
  parts.routing = routing->services->parts;
  parts.cluster = member ? member->context() : nullptr;
  parts.datasets = datasets;
  parts.free_disk = make_disk_probe(folder.pieces(), folder.records(), member ? member_reserved_bytes : 0);
  parts.health = {net->signal_sender, webhooks::alert_json, totals};
  parts.policy = policy;
  return parts;
}

/// The health service reads the totals when it starts, and so finds damaged records.
status runtime::impl::await_health() const {
  return to_status(ask_health(*system, domain, std::chrono::hours{1}, health::read_totals{}));
}

/// A listener that asks for a token needs a first one. A member gets its own although the cluster has some, because the
/// commands on its machine read its file.
status runtime::impl::make_first_token() {
  const std::lock_guard lock{admin_token_mutex};
  WEIR_TRY(const auto in_force, options_in_force(*records->snapshot(), options));
  if (!needs_token(in_force, options.api) && (options.auth_server || !needs_token(in_force, options.gateway)))
    return {};
  const bool needs_file =
      in_force.require_token.value_or(!options.is_simulated) || (membership && read_admin_token(folder.root()).empty());
  WEIR_TRY(const auto file,
           make_admin_token(*system, store, *records, folder.root(), needs_file, membership ? membership->self : ""));
  if (!file.empty())
    admin_token = file;
  return {};
}

/// A member may need its token later, when the cluster's policy changes.
void runtime::impl::register_for_commands() {
  if (!options.is_registered || !(member || needs_token(options, options.api)))
    return;
  registration.emplace(doors->urls().at("api"), folder.root());
  if (!registration->outcome())
    spdlog::info("commands of this user need --token: {}", to_string(registration->outcome().error()));
}

status runtime::impl::prepare_wallet() {
  if (!options.devnet || !domain.directory || (member && !member->context()->leading))
    return {};
  WEIR_TRY(auto who, default_wallet(*system, *domain.directory));
  WEIR_CHECK(net->fund(who));
  if (options.archive.storage != storage_choice::warm && options.archive.catalog_storage != storage_choice::warm)
    return {};
  const auto payer = warm::payer_key(keys.get()); // a node with only imported keys has no seed
  return payer ? net->fund_warm(ethereum::address_of(*payer).to_filecoin()) : status{};
}

status runtime::impl::open_remote() {
  listener_memory memory{folder.root()};
  if (options.auth_server) {
    memory.remember(doors->ports());
    return {};
  }
  WEIR_TRY(programs, remote::start(*system, doors->services(), memory, folder.root()));
  auto ports = doors->ports();
  ports["capnp"] = programs->port();
  memory.remember(ports);
  return {};
}

void runtime::impl::shorten_journal_hourly() {
  doors->hourly([store = store, kept = options.journal_epochs * epoch_seconds * 1000] {
    if (kept > 0)
      caf::anon_send(store, fold_log{unix_ms{wall_clock().value - kept}});
  });
}

void runtime::impl::say(event_kind what) {
  transaction t;
  t.events.push_back({what, "node", {}, {{"version", std::string{version()}}}});
  if (member)
    t.events.back().fields.emplace_back("member", member->context()->self);
  (void)ask_and_wait<committed_ptr>(*system, store_end, store, atom::commit_v, std::move(t));
}

std::map<std::string, std::string> runtime::impl::addresses() const {
  auto out = doors->urls();
  if (programs)
    out.merge(programs->addresses());
  if (auto control = net->control_url(); !control.empty()) {
    out["devnet"] = control;
    out["rpc"] = net->rpc_url();
  }
  return out;
}

void runtime::stop() {
  auto& i = *impl_;
  if (!i.running)
    return;
  i.running = false;
  remove_addresses(i.folder.root());
  i.registration.reset();
  i.ticks.reset();
  if (i.world.chain)
    i.world.chain->save();
  if (i.programs)
    i.programs->stop();
  if (i.domain.directory) // without it the next start is slower
    std::ignore = ask_health(*i.system, i.domain, std::chrono::minutes{1}, health::prepare_stop{});
  if (i.doors)
    i.doors->close_doors();
  if (i.ipfs && i.ipfs->gateway_fetcher) // Its reads continue on the pool.
    i.ipfs->gateway_fetcher->stop();
  if (i.domain.supervisor) {
    weir::stop(i.domain);
    i.datasets->cancel();
    if (!end_and_wait(*i.system, i.domain.supervisor, domain_end))
      spdlog::warn("some actors did not stop in time; their work resumes at the next start");
    i.domain.pool->stop();
    if (i.ipfs) // Cancelled fetches still make their blocks durable.
      i.ipfs->fetcher->stop();
  }
  if (i.doors)
    i.say(event_kind::node_stopped);
  i.domain = tree{};
  if (i.doors)
    i.doors->stop();
  i.routing.reset();
  i.member.reset();
  if (i.ipfs)
    i.ipfs->stop();
  if (i.layers)
    i.layers->stop();
  if (i.net)
    i.net->stop();
  end_and_wait(*i.system, caf::actor_cast<caf::actor>(i.store), store_end);
  end_and_wait(*i.system, caf::actor_cast<caf::actor>(i.hub), store_end);
  if (i.timer)
    caf::anon_send_exit(i.timer, caf::exit_reason::user_shutdown);
  i.timer = timer_actor{};
  i.store = record_store_actor{};
  i.hub = watch_hub_actor{};
  i.programs.reset();
  i.doors.reset();
  i.layers.reset();
  i.net.reset();
  i.system.reset();
}

std::map<std::string, std::string> runtime::addresses() const {
  return impl_->addresses();
}

std::vector<std::string> runtime::swarm_addresses() const {
  return impl_->ipfs->host ? impl_->ipfs->host->info().texts() : std::vector<std::string>{};
}

std::string runtime::admin_token_file() const {
  const std::lock_guard lock{impl_->admin_token_mutex};
  return impl_->admin_token;
}

} // namespace weir
