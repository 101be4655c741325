#include "actors/tree.hpp"

#include "actors/backup/stretches/stretch_parts.hpp"
#include "actors/cluster/consensus/fence.hpp"
#include "actors/cluster/data/data_server.hpp"
#include "actors/cluster/data/holders.hpp"
#include "actors/cluster/replication/component_actors.hpp"
#include "actors/disk/disk_sources.hpp"
#include "actors/job_runners.hpp"
#include "actors/jobs/cluster_jobs.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/invariants/invariants.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/queue/job_progress.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/recovery/catalog/part_supplier.hpp"
#include "actors/service_table.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/store/holdings/shared_pin_set.hpp"
#include "actors/store/holdings/stored_copies.hpp"
#include "actors/support/held_releases.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/supervisor.hpp"
#include "actors/support/uplink.hpp"
#include "actors/tree_setup.hpp"
#include "actors/tree_table.hpp"
#include "messages/support/log.hpp"

namespace weir {

namespace {

/// Shows the actor as running until it exits, and reports a crash.
void track_lifetime(const caf::strong_actor_ptr& actor, const std::shared_ptr<actor_health>& health) {
  health->on_start();
  actor->get()->attach_functor([health](const caf::error& reason) {
    using enum caf::exit_reason;
    health->on_exit();
    if (reason && reason != user_shutdown && reason != unreachable && reason != kill)
      health->report("the actor crashed", from_caf(reason));
  });
}

/// Starts the actors of tree_table.hpp, whose expressions are evaluated in the scope of this class. The supervisor
/// keeps the builder alive, because it evaluates a row's `spawn` again to restart the actor.
class tree_builder : public std::enable_shared_from_this<tree_builder> {
public:
  tree_builder(caf::actor_system& system, tree_parts parts, tree_options options)
      : system{system}, parts{std::move(parts)}, options{std::move(options)} {
    // The leader's work reads, stores and evicts contents, and the leader has the role core. So in a cluster every
    // member runs the actors of the role api, and that role only says which members clients should use.
    this->options.api = this->options.api || clustered();
    if (this->options.api)
      multiparts = collections::multipart_store::open(this->parts.records, ledger);
    actors.clock = std::make_shared<domain_clock>();
    actors.stopping = std::make_shared<std::atomic<bool>>(false);
    actors.shelf = shelf;
    actors.pool = std::make_shared<blocking_pool>(this->parts.detach);
    actors.held = std::make_shared<held_releases>();
    actors.job_progress = std::make_shared<job_progress_board>();
    actors.link = std::make_shared<uplink>(this->options.upload_limit);
    vaults_ = std::make_shared<vault_access>(backends()->open_vault, static_cast<bool>(this->parts.fetcher),
                                             actors.stopping, actors.link);
    this->options.pieces.link_rate = [link = actors.link] { return link->rate(); };
    actors.directory = std::make_shared<service_directory>();
    actors.archive = std::make_shared<archive_context>(archive_context{this->options.archive, this->parts.keys});
    actors.archive->policy = this->parts.policy;
    actors.archive->has_safe_defaults = this->options.has_safe_defaults;
    follow_policy();
    const auto present = [clock = actors.clock, wall = this->parts.world.wall] {
      return recovery::journal_moment{{}, clock->now(), wall()};
    };
    actors.archive->catalog = recovery::make_part_supplier(this->parts.records, *actors.archive,
                                                           this->parts.pieces.parent_path(), actors.stopping, present);
  }

  tree start() {
    store_ = clustered() ? parts.store : cluster::guard_payments(system, parts.store, parts.records);
    if (parts.free_disk)
      connect_disk_account(env(), shelf, disk_settings(), parts.free_disk);
    ledger->hold_again(*parts.records->snapshot());
    const auto pinned = clustered() ? restore_member_pins(*parts.records, *ledger, parts.pieces.parent_path() / "pins",
                                                          parts.cluster->self)
                                    : pin_again(*parts.records, *ledger, pins);
    if (!pinned)
      spdlog::error("pins: cannot restore the lost pins: {}", to_string(pinned.error()));
    // Not before: an unreadable block must fail the rebuild of the references, and must not count as damaged.
    take_ownership(*parts.blocks, *parts.records);
    read_table();
    if (clustered()) {
      add_replication();
      add("job_server", actor_placement::every_node, job_server_,
          [this] { return queue::spawn_job_server(system, env(), job_services()); });
    }
    read_service_table();
    auto made = spawn_supervisor(
        system, children_.size(), [this](const auto& relays) { return specs(relays); }, {}, leadership());
    if (clustered())
      caf::anon_send(parts.cluster->consensus, cluster::watch_leadership{made.listener});
    auto handles = actors;
    handles.supervisor = made.supervisor; // not in `actors`, or the supervisor would keep itself alive
    return handles;
  }

private:
  struct child {
    std::function<void(const caf::strong_actor_ptr&)> set_handle;
    std::function<caf::strong_actor_ptr()> spawn;
    std::shared_ptr<actor_health> health; ///< that of a service only logs
  };

  /// Lists the actors that this node runs.
  void read_table() {
#define WEIR_ACTOR(name, interface, placement, runs, ...)                                                              \
  if (runs)                                                                                                            \
    add(#name, actor_placement::placement, actors.name, [this] { return __VA_ARGS__; });
#define WEIR_ACTOR_PER_SCHEDULER(member, interface, placement, runs, ...)                                              \
  actors.member.resize((runs) ? options.ffs.schedulers.size() : 0);                                                    \
  for (std::size_t i = 0; i < actors.member.size(); ++i)                                                               \
    add(#member " " + options.ffs.schedulers[i].name, actor_placement::placement, actors.member[i],                    \
        [this, i] { return __VA_ARGS__; });
#include "actors/tree_table.hpp"
  }

  void read_service_table() {
#define WEIR_SERVICE(id, runs, ...)                                                                                    \
  if (runs)                                                                                                            \
    add_service(service_ids::id, [this]() -> std::shared_ptr<service> { return __VA_ARGS__; });
#include "actors/service_table.hpp"
  }

  void add_service(const service_id& id, std::function<std::shared_ptr<service>()> make) {
    auto spawn = [this, id, make = std::move(make)] {
      service_parts needs{require_credential};
      if (clustered())
        needs.consensus = parts.cluster->consensus;
      return caf::actor_cast<caf::strong_actor_ptr>(service::spawn(system, id, env(), needs, make()));
    };
    auto enter = [this, id](const caf::strong_actor_ptr& relay) {
      // cast: the relay forwards to the service
      actors.directory->add(id, caf::actor_cast<service_actor>(relay));
      if (id.name == service_ids::local_store.name)
        connect_local_store(*shelf, caf::actor_cast<caf::weak_actor_ptr>(relay));
    };
    actors.started.push_back({std::string{id.name}, id.placement});
    children_.push_back({enter, spawn, std::make_shared<actor_health>(std::string{id.name}, parts.world.wall)});
  }

  /// The components that replicate pins, contents and pieces. Their handles are in the cluster's context.
  void add_replication() {
    using namespace cluster;
    constexpr auto everywhere = actor_placement::every_node;
    auto& replication = parts.cluster->replication;
    if (!replication)
      replication = std::make_shared<replication_context>();
    if (!replication->parts)
      replication->parts = std::make_shared<components>();
    replication->wall = parts.world.wall;
    replication->network = parts.ipfs_network;
    auto& c = *replication->parts;
    c.pins = shared_pin_set{pin_set{parts.records, ledger, pin_copy{{}}}};
    c.own_store = make_own_store(env(), ledger, parts.ipfs_network);
    add("ipfs_connector", everywhere, c.connector, [this] { return spawn_ipfs_connector(system, env()); });
    for (std::size_t i = 0; i < c.informers.size(); ++i)
      add(std::string{"informer "} + metrics::informed.at(i), everywhere, c.informers.at(i),
          [this, i] { return spawn_informer(system, env(), metrics::informed.at(i)); });
    add("peer_monitor", everywhere, c.monitor, [this] { return spawn_peer_monitor(system, env(), parts.chain); });
    add("pin_allocator", everywhere, c.allocator, [this] { return spawn_pin_allocator(system); });
    add_data_replication(*replication);
    add("pin_tracker", everywhere, c.tracker, [this] { return spawn_pin_tracker(system, env()); });
  }

  void add_data_replication(cluster::replication_context& replication) {
    using namespace cluster;
    constexpr auto everywhere = actor_placement::every_node;
    add("data_server", everywhere, data_server_, [this] { return spawn_data_server(system, env(), shelf); });
    add("content_holder", everywhere, replication.contents,
        [this] { return spawn_content_holder(system, env(), ledger); });
    add("piece_holder", everywhere, replication.pieces, [this] { return spawn_piece_holder(system, env(), shelf); });
  }

  template <class Handle, class Spawn>
  void add(std::string name, actor_placement placement, Handle& handle, Spawn spawn) {
    static_assert(std::is_same_v<decltype(spawn()), Handle>, "The row's spawn expression must return its interface.");
    const auto health = std::make_shared<actor_health>(name, parts.world.wall);
    actors.directory->add_actor(health, placement);
    actors.started.push_back({std::move(name), placement});
    // cast: the relay forwards to the actor that `spawn` returns
    children_.push_back({[&handle](const caf::strong_actor_ptr& relay) { handle = caf::actor_cast<Handle>(relay); },
                         [spawn, health] {
                           auto actor = caf::actor_cast<caf::strong_actor_ptr>(spawn());
                           track_lifetime(actor, health);
                           return actor;
                         },
                         health});
  }

  /// A handle points to the actor's relay, so it stays valid across restarts. All are set before any actor starts.
  std::vector<child_spec> specs(const std::vector<caf::strong_actor_ptr>& relays) {
    std::vector<child_spec> list;
    for (std::size_t i = 0; i < children_.size(); ++i) {
      children_[i].set_handle(relays[i]);
      const bool fenced = clustered() && actors.started[i].placement == actor_placement::leader_only;
      auto spawn = [self = shared_from_this(), i, fenced] {
        self->spawning_fenced_ = fenced;
        self->spawning_health_ = self->children_[i].health;
        return self->children_[i].spawn();
      };
      list.push_back({actors.started[i].name, spawn, fenced});
    }
    if (clustered())
      parts.cluster->replication->waiter = cluster::components_of(*parts.cluster).tracker;
    return list;
  }

  /// A change of the policy writes the fence, so the leader-only actors always start with the current one. Actors that
  /// run on every member read it when they use it.
  void follow_policy() {
    const auto spending = cluster::member_spending(*parts.records->snapshot(), actors.archive.get());
    if (!spending)
      return;
    options.deals.budget = spending->budget;
    options.requires_budget = spending->requires_budget;
    options.limits = spending->limits;
    options.wallet.max_fee = spending->max_fee;
    options.pieces.approve_padding = options.pieces.follow_asks && !spending->allows_padding;
  }

  leadership_hooks leadership() {
    if (!clustered())
      return {};
    auto self = shared_from_this();
    return {[self](std::uint64_t fence) {
              self->follow_policy();
              self->fence_ = revision{fence};
              self->term_ended_ = std::make_shared<std::atomic<bool>>(false);
            },
            [self](bool running) {
              self->parts.cluster->leading = running;
              self->term_ended_->store(!running);
              self->parts.cluster->on_leading_changed();
            }};
  }

  // The rest is for the rows of the table.

  bool clustered() const {
    return parts.cluster != nullptr;
  }
  bool can_fetch() const {
    return parts.fetcher || clustered();
  }
  /// Null without a network, for an actor that reads no vault.
  fetcher_actor provider_fetcher() const {
    return parts.fetcher ? actors.piece_fetcher : fetcher_actor{};
  }
  bool makes_deals() const {
    return options.core && parts.chain && parts.carrier && parts.fetcher;
  }
  /// An FFS job both receives data and makes deals, so it needs both roles.
  bool runs_ffs() const {
    return options.api && options.core;
  }

  domain env() const {
    committer commits{store_, parts.records, actors.timer, invariants_, spawning_health_};
    if (spawning_fenced_)
      commits.store = cluster::spawn_fence(system, commits, fence_);
    return {.commits = commits,
            .hub = parts.hub,
            .ticker = actors.ticker,
            .world = parts.world,
            .clock = actors.clock,
            .detach = parts.detach,
            .stopping = spawning_fenced_ ? term_ended_ : actors.stopping,
            .cluster = parts.cluster,
            .pool = actors.pool,
            .directory = actors.directory,
            .archive = actors.archive,
            .held = actors.held,
            .link = actors.link,
            .job_progress = actors.job_progress,
            .vaults = vaults_};
  }

  disk_policy disk_settings() const {
    return {options.api && options.core ? options.keep_free : 0,
            options.core ? options.buckets.threshold : 0,
            options.deals,
            options.pieces,
            options.limits,
            options.min_free,
            options.offload_early,
            parts.cluster != nullptr,
            makes_deals()};
  }

  std::shared_ptr<const dataset_backends> backends() const {
    return parts.datasets ? parts.datasets : std::make_shared<dataset_backends>();
  }

  queue::job_services job_services() const {
    queue::job_services made{queue::job_runners,  actors.keeper,        actors.content,
                             actors.object_store, parts.routing.router, parts.pieces.parent_path()};
    if (!clustered() && options.core && parts.free_disk && disk_settings().keep_free != 0)
      made.stretches = std::make_shared<const queue::stretch_parts>(
          queue::stretch_parts{ledger, actors.piece_fetcher, options.pieces, options.buckets.threshold, shelf});
    return made;
  }

  copy_check_options check_options() const {
    auto checks = options.checks;
    checks.scheduled = checks.scheduled && makes_deals();
    return checks;
  }

  /// The hot layers of scheduler `i`. An unknown layer name, which the configuration rejects, means the node's own.
  ffs::hot_layer_set hot_layers(std::size_t i) const {
    ffs::hot_layer_set set{parts.hot_layers, options.ffs.schedulers[i].hot};
    set.all[ffs::own_layer] = actors.hot_store;
    if (!set.all.contains(set.mine))
      set.mine = ffs::own_layer;
    return set;
  }

  std::vector<std::string> scheduler_names() const {
    std::vector<std::string> names;
    for (const auto& scheduler : options.ffs.schedulers)
      names.push_back(scheduler.name);
    return names;
  }

  ffs::schedulers schedulers() const {
    ffs::schedulers by_name;
    for (std::size_t i = 0; i < actors.scheduler.size(); ++i)
      by_name[options.ffs.schedulers[i].name] = {actors.scheduler[i], hot_layers(i),
                                                 options.ffs.schedulers[i].max_price};
    return by_name;
  }

  caf::actor_system& system;
  const tree_parts parts;
  tree_options options;
  pin_copy pins{parts.pieces.parent_path() / "pins"};
  std::shared_ptr<block_ledger> ledger = std::make_shared<block_ledger>(parts.records, parts.blocks);
  std::shared_ptr<collections::multipart_store> multiparts;
  std::shared_ptr<piece_shelf> shelf = std::make_shared<piece_shelf>(ledger, parts.pieces);
  std::shared_ptr<transfer_meter> meter = std::make_shared<transfer_meter>(parts.records);
  std::shared_ptr<vault_access> vaults_;
  tree actors;
  std::vector<child> children_;  ///< parallel to `actors.started`
  bool spawning_fenced_ = false; ///< `env` is called for a leader-only actor of a cluster
  std::shared_ptr<actor_health> spawning_health_ = std::make_shared<actor_health>();
  revision fence_;
  record_store_actor store_;
  std::shared_ptr<const invariant_check> invariants_ =
      std::make_shared<const invariant_check>([wall = parts.world.wall](const records::reader& state, transaction& t) {
        return check_invariants(state, t, wall());
      });
  std::shared_ptr<std::atomic<bool>> term_ended_ = std::make_shared<std::atomic<bool>>(true);
  cluster::peer_handler data_server_, job_server_;
};

} // namespace

tree spawn_tree(caf::actor_system& system, tree_parts parts, tree_options options) {
  return std::make_shared<tree_builder>(system, std::move(parts), std::move(options))->start();
}

void stop(const tree& t) {
  t.stopping->store(true);
  caf::anon_send_exit(t.supervisor, caf::exit_reason::user_shutdown);
}

} // namespace weir
