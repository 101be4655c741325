#include "actors/ipfs/swarm/swarm_service.hpp"

#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>
#include <sstream>

namespace weir::ipfs {

namespace swarm_rules {

constexpr const char* peering_table = "peering";             // peer id → its multiaddrs, separated by spaces
constexpr const char* peering_state_table = "peering-state"; // `peering_stopped` → nothing
constexpr const char* peering_stopped = "stopped";
constexpr const char* sample_key = "sample";
constexpr std::size_t max_peering_entries = 256, max_peering_addresses = 32, max_watchers = 1024;
constexpr std::chrono::seconds sample_interval{1};

/// The stored peering list and the running one. Its functions block, and only one may run at a time.
struct peering_list {
  std::shared_ptr<records::record_store> store;
  std::shared_ptr<swarm_host> host;

  result<std::map<std::string, std::vector<std::string>>> read() const {
    std::map<std::string, std::vector<std::string>> peers;
    WEIR_CHECK(store->local_scan(peering_table, {}, [&peers](std::string_view id, std::string_view addresses) {
      std::istringstream words{std::string{addresses}};
      peers[std::string{id}].assign(std::istream_iterator<std::string>{words}, {});
      return true;
    }));
    return peers;
  }

  status write(const records::local_mutation& row) const {
    WEIR_CHECK(store->local_write({&row, 1}, records::durability::synced));
    crash_point("peering.stored");
    return {};
  }

  result<peering_view> view() const {
    if (!host->require_swarm())
      return peering_view{};
    WEIR_TRY(const auto stopped, store->local_find(peering_state_table, peering_stopped));
    return peering_view{!stopped, host->peering_entries()};
  }

  status restore() const {
    WEIR_TRY(const auto current, view());
    WEIR_TRY(const auto peers, read());
    host->set_peering_running(current.running);
    for (const auto& [id, addresses] : peers)
      host->start_peering({id, addresses});
    return {};
  }

  status add(peer_address peer) const {
    if (peer.id == host->sample().id)
      return fail(errc::invalid_argument,
                  "A peering entry needs the address of another peer, as in /ip4/192.0.2.1/tcp/4001/p2p/ID.", peer.id);
    WEIR_TRY(auto peers, read());
    if (!peers.contains(peer.id) && peers.size() >= max_peering_entries)
      return fail(errc::too_large, "The peering list is full. Remove a peer first.", {},
                  std::to_string(max_peering_entries));
    for (const auto& known : peers[peer.id])
      if (peer.addresses.size() < max_peering_addresses && std::ranges::count(peer.addresses, known) == 0)
        peer.addresses.push_back(known);
    std::string addresses;
    for (const auto& address : peer.addresses)
      addresses += address + " ";
    WEIR_CHECK(write({peering_table, peer.id, addresses}));
    host->start_peering(peer);
    return {};
  }

  status remove(const std::string& id) const {
    WEIR_TRY(const auto listed, store->local_find(peering_table, id));
    if (!listed)
      return no_such("peer in the peering list", id);
    WEIR_CHECK(write({peering_table, id, std::nullopt}));
    host->stop_peering(id);
    return {};
  }

  status set_running(bool running) const {
    WEIR_CHECK(host->require_swarm());
    WEIR_CHECK(write({peering_state_table, peering_stopped, running ? std::nullopt : std::optional{std::string{}}}));
    host->set_peering_running(running);
    return {};
  }
};

class swarm_service : public service {
public:
  explicit swarm_service(std::shared_ptr<swarm_host> host) : host_{std::move(host)} {
    serve(&swarm_service::show);
    serve(&swarm_service::list_peers);
    serve(&swarm_service::connect);
    serve(&swarm_service::disconnect);
    serve(&swarm_service::list_peering);
    serve(&swarm_service::add_peering);
    serve(&swarm_service::remove_peering);
    serve(&swarm_service::run_peering<start_peering_request, true>);
    serve(&swarm_service::run_peering<stop_peering_request, false>);
    serve(&swarm_service::await_change);
  }

private:
  status start(const records::reader& /* state */) override {
    if (host_->require_swarm())
      change_peering(&peering_list::restore).then([](const result<peering_view>& restored) {
        if (!restored)
          spdlog::error("cannot read the peering list: {}", to_string(restored.error()));
      });
    return {};
  }

  task<swarm_sample> sample() const {
    return run_blocking(pool_lane::file, [host = host_]() -> result<swarm_sample> { return host->sample(); });
  }

  task<swarm_view> show(const request_context& /* c */, const get_swarm_request& /* q */) {
    return sample().map([](const swarm_view& view) { return view; });
  }

  task<ffs::page_of<swarm_peer_view>> list_peers(const request_context& /* c */,
                                                 const list_swarm_peers_request& /* q */) {
    return sample().map([at = env().records().head()](swarm_sample taken) {
      return ffs::page_of<swarm_peer_view>{std::move(taken.items), {}, at};
    });
  }

  /// Calls `start` on the pool with a callback. The host answers on its own thread, so the pool does not wait for it.
  template <class T, class Start>
  task<T> ask_host(Start start) const {
    const task_promise<T> done;
    const auto outcome = std::make_shared<result<T>>(T{});
    const actor_wakeup wakeup{self(), [done, outcome] { done(*outcome); }};
    const auto answer = [outcome, wakeup](result<T> given) {
      *outcome = std::move(given);
      wakeup.send();
    };
    run_blocking(pool_lane::file, [start, answer] {
      start(answer);
      return status{};
    }).then([answer](const result<nothing>& started) {
      if (!started)
        answer(started.error());
    });
    return done.get_task();
  }

  task<nothing> dial(const peer_address& peer) const {
    return ask_host<nothing>([host = host_, peer](const auto& answer) {
      host->connect(peer, [answer](const status& connected) { answer(to_result(connected)); });
    });
  }

  /// /dnsaddr/HOST alone stands for all the peers that the name lists.
  task<std::vector<peer_address>> peers_at(const std::string& address) const {
    if (address.starts_with("/dnsaddr/") && std::ranges::count(address, '/') == 2)
      return ask_host<std::vector<peer_address>>(
          [host = host_, address](const auto& answer) { host->list_peers(address, answer); });
    WEIR_TRY(const auto peer, host_->parse_peer(address));
    return std::vector<peer_address>{peer};
  }

  /// Dials the peers at once, and answers with the first of them that is connected.
  task<swarm_peer_view> connect(const request_context& /* c */, const connect_peer_request& q) {
    WEIR_CO_CHECK(host_->require_swarm());
    WEIR_AWAIT(const auto peers, peers_at(q.address));
    std::vector<task<nothing>> dials;
    dials.reserve(peers.size());
    for (const auto& peer : peers)
      dials.push_back(dial(peer));
    auto failure = fail(errc::unreachable, "The peer closed the connection.", peers.front().id);
    for (auto& pending : dials) {
      WEIR_AWAIT_RESULT(const auto dialed, std::move(pending));
      if (!dialed)
        failure = dialed.error();
    }
    WEIR_AWAIT(const auto taken, sample());
    for (const auto& peer : peers)
      if (const auto found = std::ranges::find(taken.items, peer.id, &swarm_peer_view::id); found != taken.items.end())
        co_return *found;
    co_return failure;
  }

  result<std::string> id_of(const peer_id_field& q) const {
    WEIR_CHECK(host_->require_swarm());
    return host_->parse_peer_id(q.id.substr(q.id.rfind('/') + 1));
  }

  task<nothing> disconnect(const request_context& /* c */, const disconnect_peer_request& q) {
    WEIR_TRY(const auto id, id_of(q));
    return run_blocking(pool_lane::file, [host = host_, id, given = q.id]() -> status {
      return host->disconnect(id) ? status{} : no_such("connected peer", given);
    });
  }

  /// Runs the change on the pool after all earlier ones, and returns the list.
  task<peering_view> change_peering(std::function<status(const peering_list&)> change) {
    const task_promise<nothing> ended;
    WEIR_AWAIT_CHECK(std::exchange(last_change_, ended.get_task()));
    auto work = [list = peering_list{env().commits.records, host_}, change]() -> result<peering_view> {
      WEIR_CHECK(change(list));
      return list.view();
    };
    WEIR_AWAIT_RESULT(auto view, run_blocking(pool_lane::file, work));
    ended(nothing{});
    co_return view;
  }

  task<peering_view> list_peering(const request_context& /* c */, const list_peering_request& /* q */) {
    return change_peering([](const peering_list&) { return status{}; });
  }

  task<peering_view> add_peering(const request_context& /* c */, const add_peering_request& q) {
    WEIR_TRY(const auto peer, host_->parse_peer(q.address));
    WEIR_CHECK(host_->require_swarm());
    return change_peering([peer](const peering_list& list) { return list.add(peer); });
  }

  task<nothing> remove_peering(const request_context& /* c */, const remove_peering_request& q) {
    WEIR_TRY(const auto id, id_of(q));
    return change_peering([id](const peering_list& list) { return list.remove(id); }).map([](const peering_view&) {
      return nothing{};
    });
  }

  template <class Request, bool Running>
  task<peering_view> run_peering(const request_context& /* c */, const Request& /* q */) {
    return change_peering([](const peering_list& list) { return list.set_running(Running); });
  }

  task<swarm_sample> await_change(const request_context& /* c */, const await_swarm_change_request& q) {
    if (is_fresh_ && q.version != latest_.version)
      return latest_;
    if (watchers_.size() >= max_watchers) // Those that have not gone ask again.
      answer_watchers(true);
    mark(sample_key);
    return watchers_.emplace_back(q.version, task_promise<swarm_sample>{}).second.get_task();
  }

  void answer_watchers(bool all) {
    for (auto& [version, done] : std::exchange(watchers_, {}))
      if (all || version != latest_.version)
        done(latest_);
      else
        watchers_.emplace_back(version, std::move(done));
  }

  /// A pass lasts for `sample_interval`, which limits the rate of samples.
  task<nothing> reconcile(const std::string& key) override {
    if (watchers_.empty())
      co_return nothing{};
    if (!std::exchange(is_listening_, true))
      host_->on_next_peer_event(
          std::bind_front(&actor_wakeup::send, actor_wakeup{self(), [this] { on_peer_event(); }}));
    WEIR_AWAIT(auto taken, sample());
    if (static_cast<const swarm_view&>(taken) != latest_ || taken.items != latest_.items) {
      taken.version = latest_.version + 1;
      latest_ = std::move(taken);
    }
    latest_.time = now();
    answer_watchers(false);
    is_fresh_ = true;
    WEIR_AWAIT_CHECK(delay(sample_interval));
    is_fresh_ = false;
    if (!latest_.items.empty())
      mark(key);
    co_return nothing{};
  }

  void on_peer_event() {
    is_listening_ = false;
    mark(sample_key);
  }

  std::shared_ptr<swarm_host> host_;
  task<nothing> last_change_{nothing{}}; ///< ends with the newest change of the peering list
  std::vector<std::pair<std::uint64_t, task_promise<swarm_sample>>> watchers_; ///< with the version that each has
  swarm_sample latest_;
  bool is_fresh_ = false; ///< `latest_` is younger than `sample_interval`
  bool is_listening_ = false;
};

} // namespace swarm_rules

std::shared_ptr<service> make_swarm_service(std::shared_ptr<swarm_host> host) {
  return std::make_shared<swarm_rules::swarm_service>(std::move(host));
}

} // namespace weir::ipfs
