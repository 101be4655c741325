#include "node/runtime/cluster/cluster_runtime.hpp"

#include "actors/cluster/consensus/admission.hpp"
#include "actors/cluster/consensus/consensus.hpp"
#include "actors/cluster/consensus/diverged_members.hpp"
#include "actors/cluster/consensus/peer_rpc.hpp"
#include "actors/records/record_writer.hpp"
#include "adapters/raft/peer_network.hpp"
#include "adapters/raft/raft_log.hpp"
#include "messages/support/log.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/runtime/cluster/folder_origin.hpp"
#include "node/runtime/cluster/joining.hpp"
#include "node/runtime/cluster/member_repair.hpp"
#include "node/runtime/cluster/shared_keys.hpp"
#include "node/runtime/cluster/startup_waiter.hpp"
#include "node/runtime/startup/ask.hpp"
#include "node/runtime/startup/first_start.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/records/leveldb/database_files.hpp"

#include <caf/send.hpp>
#include <csignal>
#include <future>
#include <latch>
#include <unistd.h>

namespace weir::cluster {

namespace {

using namespace std::chrono_literals;

std::uint64_t monotonic_ms() {
  return static_cast<std::uint64_t>(std::chrono::steady_clock::now().time_since_epoch() / 1ms);
}

/// Never 0 or 1, which the fence and the recovery use as sessions.
std::uint64_t random_session() {
  std::array<std::uint8_t, 7> data{};
  fill_random(data);
  std::uint64_t number = 1;
  for (const auto byte : data)
    number = number << 8U | byte;
  return number;
}

} // namespace

struct cluster_runtime::state {
  state(caf::actor_system& system, node_options options, parts given)
      : system{system}, options{std::move(options)}, given{std::move(given)} {}

  /// The consensus actor and the applier both change the file.
  void change_file(const std::function<void(member_file&)>& change) {
    const std::lock_guard lock{file_mutex};
    change(given.file);
    if (const auto written = write_member_file(given.folder->root(), given.file); !written)
      spdlog::warn("cluster: cannot write the member file: {}", to_string(written.error()));
  }

  void on_members(const std::vector<member>& reachable, const std::vector<member>* members) {
    std::set<libp2p::peer_id> ids;
    for (const auto& m : reachable)
      if (const auto id = libp2p::peer_id::parse(m.id); id && m.id != context->self)
        ids.insert(*id);
    given.ipfs->set_cluster_members(std::move(ids));
    if (members != nullptr)
      change_file([members](member_file& file) { file.members = *members; });
  }

  void on_applied(const committed& c) {
    keys->install(c, context->leading);
    for (const auto& m : c.mutations) {
      if (m.table == table_id::cluster_members || m.table == table_id::member_health)
        context->members_changed = c.rev.value;
      if (m.table == table_id::cluster_members && m.key == records::encode_key(context->self))
        context->is_removed = !m.value;
    }
  }

  /// `reason` makes the change that `stop_reason` reads.
  void stop_node(const std::function<void(member_file&)>& reason) {
    if (stopping.exchange(true))
      return;
    change_file([&](member_file& file) {
      reason(file);
      context->is_removed = file.is_removed;
      spdlog::warn("cluster: stopping: {}", to_string(stop_reason(file).error()));
    });
    ::kill(::getpid(), SIGTERM);
  }

  /// The member refuses requests at once. It stops a moment later, so that it can answer its own removal and hand the
  /// leadership over. Only closed listeners make every proxy choose another member.
  void on_removed() {
    constexpr int checks_until_stop = 3;
    if (++checks_since_removal >= checks_until_stop)
      stop_node([](member_file& file) { file.is_removed = true; });
  }

  void restart_for_copy() {
    stop_node([](member_file& file) { file.needs_copy = true; });
  }

  void publish(const divergence& now) const {
    const records::local_mutation row{member_table, divergence_key, records::encode(now)};
    (void)given.records->local_write({&row, 1}, records::durability::lazy); // the log has it too
  }

  /// Runs before this member sends or accepts a frame, so one that must not run neither votes nor pays.
  status check_membership(std::uint64_t session) {
    const auto members = given.file.members;
    if (std::ranges::count(members, context->self, &member::id) == 0 && !members.empty())
      return fail(errc::precondition, removed_member_text, context->self);
    transport->set_members(members);
    const auto answered = std::make_shared<std::latch>(std::ssize(members));
    for (const auto& m : members)
      ask_member_check(
          *transport, m.id, session, [this](const auto& reason) { change_file(reason); },
          [answered] { answered->count_down(); });
    answered->wait();
    return stop_reason(given.file);
  }

  /// A full disk must not prevent the start, and the previous mark remains valid.
  void mark_original() const { (void)mark_folder_original(given.folder->root()); }

  consensus_parts make_consensus_parts(std::uint64_t session) {
    const auto timeout = options.cluster.election_timeout_ms;
    const auto log_folder = raft_folder(given.folder->root());
    consensus_parts made;
    made.options.self = context->self;
    made.options.session = session;
    made.options.known_members = given.file.members;
    made.options.leader_wait_ms = std::max<std::uint64_t>(3000, 5 * timeout);
    made.options.commit_timeout_ms = made.options.leader_wait_ms + 7000;
    made.options.clock = monotonic_ms;
    made.options.wall = wall_clock;
    made.options.abstains = is_copy;
    made.options.abilities = [this] { return context->abilities.load(); };
    made.make_log = [self = context->self, log_folder, session, timeout] {
      return make_raft_log(
          {self, records::make_synced_map(log_folder), monotonic_ms, session, static_cast<unsigned>(timeout)});
    };
    made.tick_interval = std::chrono::milliseconds{std::min<std::uint64_t>(timeout / 12, 50)};
    made.records = given.records;
    made.transport = transport;
    made.applier = applier;
    made.compactor = compactor;
    made.before_commit = [this](transaction& t) { return keys->share_for(t); };
    made.on_members = [this](const auto& reachable, const auto* members) { on_members(reachable, members); };
    made.on_caught_up = [this] {
      if (!context->caught_up.exchange(true) && is_copy)
        mark_original();
      waiter->notify();
    };
    made.retired = given.file.retired;
    made.check_membership = [this, session](const member_id& peer) {
      ask_member_check(*transport, peer, session, [this](const auto& reason) { stop_node(reason); });
    };
    made.on_removed = [this] { on_removed(); };
    made.on_divergence = [this](const divergence& now) { publish(now); };
    made.on_diverged = [this](const member_id& source) {
      stop_node([&](member_file& file) { file.differs_from = source; });
    };
    made.delete_log = [log_folder]() -> status {
      std::error_code failed;
      std::filesystem::remove_all(log_folder, failed);
      return failed ? os_error(failed.value(), "The Raft log cannot be deleted", log_folder) : status{};
    };
    return made;
  }

  /// A member that has forgotten its votes and its entries could elect a leader that lacks acknowledged writes.
  status check_log() const {
    const auto& members = given.file.members;
    WEIR_TRY(const auto log, records::inspect_database(raft_folder(given.folder->root()), records::log_use::synced));
    if (std::ranges::find(members, context->self, &member::id) == members.end() || !log.is_new
        || given.file.bound_swarm.empty())
      return {};
    return fail(errc::corrupt,
                "The Raft log of this member is missing. Remove the member and join with a new folder, or run `weir "
                "cluster recover-majority` if it is the only one.",
                raft_folder(given.folder->root()).string());
  }

  caf::actor_system& system;
  const node_options options;
  parts given;
  std::mutex file_mutex;
  std::atomic<bool> stopping = false;
  int checks_since_removal = 0; ///< only the consensus actor uses it
  bool is_copy = false;         ///< the folder was a copy at the start
  std::shared_ptr<cluster_context> context = std::make_shared<cluster_context>();
  std::optional<shared_keys> keys;
  std::shared_ptr<startup_waiter> waiter = std::make_shared<startup_waiter>();
  std::shared_ptr<peer_transport> network;
  std::shared_ptr<peer_transport> transport; ///< shares `network` with the actors
  std::future<void> transport_released;
  peer_rpc_service rpc;
  applier_actor applier;
  record_writer_actor compactor;
  consensus_service consensus;
  peer_handler state_server;
  admission_actor admission;
};

cluster_runtime::cluster_runtime(caf::actor_system& system, const node_options& options, parts given)
    : state_{std::make_unique<state>(system, options, std::move(given))} {}

cluster_runtime::~cluster_runtime() {
  auto& s = *state_;
  if (s.consensus && ask_and_wait<nothing>(s.system, 30s, s.consensus, clean_log{})) // a member refuses it
    spdlog::info("cluster: this node was removed from its cluster, so its Raft log is deleted");
  for (const auto& actor : {caf::actor_cast<caf::actor>(s.admission), caf::actor_cast<caf::actor>(s.consensus),
                            caf::actor_cast<caf::actor>(s.applier), caf::actor_cast<caf::actor>(s.compactor),
                            caf::actor_cast<caf::actor>(s.state_server), caf::actor_cast<caf::actor>(s.rpc)})
    if (!end_and_wait(s.system, actor, 30s))
      spdlog::warn("cluster: an actor did not stop in time");
  // An actor releases its state after its DOWN, and the transport must not outlive the host.
  if (std::exchange(s.transport, {}))
    s.transport_released.wait_for(5s);
  s.network.reset(); // its callbacks use the handles
  s.context->consensus = consensus_actor{};
  s.context->peers = peer_rpc_actor{};
  s.context->replication.reset();
}

status cluster_runtime::start() {
  auto& s = *state_;
  const auto& store = s.given.records;
  s.context->self = s.given.file.self;
  s.context->settings = s.options.cluster;
  s.context->on_leading_changed = [waiter = s.waiter] { waiter->notify(); };
  if (s.given.ipfs->host->self().id().text() != s.context->self)
    return fail(errc::corrupt, "The file swarm.key is not that of this member. Restore it, or join with a new folder.",
                s.given.ipfs->identity_file.string());
  WEIR_CHECK(s.check_log());
  const records::local_mutation own_id{member_table, "self", s.context->self};
  (void)store->local_write({&own_id, 1}, records::durability::lazy); // a full disk must not prevent the start
  s.publish({});
  s.is_copy = is_copied_folder(s.given.folder->root());
  if (s.is_copy)
    spdlog::warn("cluster: this folder was copied or restored, so the member does not vote until it has caught up or "
                 "all members are up");
  else
    s.mark_original();
  s.keys.emplace(s.given.secret, *s.given.keys, s.given.folder->root(), store);
  if (const auto installed = s.keys->install_all(); !installed)
    spdlog::error("cluster: cannot store a shared key: {}", to_string(installed.error()));

  const auto session = random_session();
  const auto machine = std::make_shared<state_machine>(store, session, s.given.folder->records());
  auto loaded = machine->load();
  s.context->members_changed = loaded.head.value;
  s.network = make_peer_network(*s.given.ipfs->host);
  const auto released = std::make_shared<std::promise<void>>();
  s.transport_released = released->get_future();
  s.transport.reset(s.network.get(), [network = s.network, released](peer_transport*) mutable {
    network.reset();
    released->set_value();
  });
  WEIR_CHECK(s.check_membership(session));
  s.context->peers = s.rpc = spawn_peer_rpc(s.system, s.context->self, s.transport);
  s.applier = spawn_applier(s.system, {store, machine, s.given.hub, s.rpc,
                                       [&s](const committed& c) { s.on_applied(c); }, [&s] { s.restart_for_copy(); }});
  s.compactor = s.system.spawn<caf::detached>(record_writer, store);
  auto consensus = s.make_consensus_parts(session);
  consensus.loaded = std::move(loaded);
  s.context->consensus = s.consensus = spawn_consensus(s.system, std::move(consensus));
  s.state_server = spawn_state_server(s.system, store);
  s.admission = spawn_admission(s.system, {{s.consensus, store, s.given.timer},
                                           wall_clock,
                                           [data = s.given.folder->root()] { return chain_identity(data); },
                                           s.given.secret});
  caf::anon_send(s.consensus, watch_leadership{s.rpc});
  caf::anon_send(s.rpc, register_method{state_copy_method, call_policy::members, s.state_server});
  caf::anon_send(s.rpc, register_method{journal_continue_method, call_policy::members, s.state_server});
  caf::anon_send(s.rpc, register_method{join_method, call_policy::anyone, s.admission});
  caf::anon_send(s.rpc, register_method{secret_method, call_policy::members, s.admission});
  caf::anon_send(s.rpc, register_method{member_check::method, call_policy::anyone, s.consensus});
  WEIR_CHECK(
      s.transport->listen({[&s](const member_id& from, auto frame) {
                             caf::anon_send(s.consensus, peer_frame{from, std::move(frame)});
                           },
                           [&s](const member_id& peer) {
                             caf::anon_send(s.consensus, peer_frame{peer, nullptr});
                           },
                           [&s](peer_transport::incoming_call call) { caf::anon_send(s.rpc, std::move(call)); }}));
  WEIR_CHECK(ask_and_wait<nothing>(s.system, 10min, s.consensus, atom::start_v));
  return {};
}

status cluster_runtime::catch_up() {
  auto& s = *state_;
  // The wait goes on for as long as revisions arrive.
  const auto quiet = s.given.is_joining ? 60s : 3s;
  for (auto head = s.given.records->head();; head = s.given.records->head()) {
    const bool stops = !s.waiter->wait(quiet, [&] { return s.context->caught_up.load(); });
    if (s.context->caught_up || stops || head == s.given.records->head())
      break;
    spdlog::info("cluster: catching up, now at revision {}", s.given.records->head().value);
  }
  if (s.context->caught_up)
    return {};
  if (s.given.is_joining)
    return fail(errc::no_quorum, "This node is a member now, but did not catch up with the cluster. Start it again.");
  spdlog::warn("cluster: no majority is reachable yet; this member serves what it holds");
  return {};
}

void cluster_runtime::wait_for_leader_actors() const {
  auto& s = *state_;
  if (ask_and_wait<leadership>(s.system, 5s, s.consensus, get_leader{}).value_or({}).leading)
    s.waiter->wait(5s, [&] { return s.context->leading.load(); });
}

void cluster_runtime::announce(const std::map<std::string, std::string>& urls, const std::string& piece_url) {
  auto& s = *state_;
  auto own = describe_member(s.options);
  own.id = s.context->self;
  own.piece_url = piece_url;
  for (const auto& [name, url] : urls)
    own.urls.push_back({name, url});
  for (const auto& multiaddr : s.given.ipfs->host->info().addresses)
    own.addresses.push_back(multiaddr.text());
  s.change_file([&](member_file& file) {
    const auto known = std::ranges::find(file.members, own.id, &member::id);
    if (own.name.empty())
      own.name = known == file.members.end() ? default_member_name(*s.given.folder) : known->name;
    file.bound_swarm = s.options.swarm;
    auto& first = file.bound_swarm.front();
    const auto listening = s.given.ipfs->host->own_state().listening;
    if (first.ends_with("/tcp/0") && s.options.swarm_announce.empty() && !listening.empty())
      first.replace(first.size() - 1, 1, listening.front().parts()[1].value);
  });
  // The commit goes on after the timeout.
  (void)ask_and_wait<nothing>(s.system, s.context->caught_up ? 5000ms : 1ms, s.admission, add_peer{own});
  // Otherwise the first requests would see members as down that have not greeted this one yet.
  (void)ask_and_wait<nothing>(s.system, s.given.is_joining ? 3s : 1s, s.consensus, await_peers{});
  if (s.given.is_joining)
    (void)ask_and_wait<nothing>(s.system, 5s, s.consensus, await_peers{raft_options{}.max_voters});
}

record_store_actor cluster_runtime::store() const {
  return state_->consensus;
}

const std::shared_ptr<cluster_context>& cluster_runtime::context() const {
  return state_->context;
}

status finish_run(const std::filesystem::path& data) {
  const auto file = read_member_file(data).value_or({});
  if (file && !file->differs_from.empty())
    restart_process();
  return file && !file->is_removed ? stop_reason(*file) : status{}; // a service manager must not start it again
}

} // namespace weir::cluster
