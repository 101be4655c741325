#include "actors/ipfs/routing/announcer.hpp"

#include "actors/ipfs/public_roots.hpp"
#include "actors/ipfs/routing/due_timer.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

#include <deque>

namespace weir::routing {

namespace {

/// A table whose items are announced. An item is named by the subject of its event.
struct announced_table {
  event_kind added;
  std::chrono::hours interval; ///< DHT servers drop a record after 48 hours
  /// Returns the item after `cursor` and advances it. Nothing at the end.
  result<std::optional<std::string>> (*next)(const records::reader&, std::string& cursor);
  /// Nothing if the item has been withdrawn.
  result<std::optional<announce>> (*find)(const records::reader&, const std::string& item);
};

result<std::optional<std::string>> next_public_root(const records::reader& state, std::string& cursor) {
  std::optional<cid> found;
  const auto skip_same_cid = [&](const stored<public_root>& root) {
    if (found && *found != root.value.cid)
      return false;
    found = root.value.cid;
    cursor = records::table_of<public_root>::encoded_key(root.value);
    return true;
  };
  WEIR_CHECK(state.each<public_root>(skip_same_cid, {{}, cursor}));
  return found ? std::optional{found->text()} : std::nullopt;
}

result<std::optional<announce>> find_root_announcement(const records::reader& state, const std::string& item) {
  WEIR_TRY(const auto root, cid::parse(item));
  WEIR_TRY(const auto declarations, find_public_roots(state, root));
  return declarations.empty() ? std::nullopt : std::optional{announce{root, {}}};
}

result<std::optional<std::string>> next_stored_name(const records::reader& state, std::string& cursor) {
  WEIR_TRY(const auto found, state.list<ipns_record>(1, cursor));
  return found.empty() ? std::nullopt : std::optional{cursor = found.front().value.name};
}

result<std::optional<announce>> find_name_announcement(const records::reader& state, const std::string& item) {
  WEIR_TRY(const auto found, state.find<ipns_record>(item));
  return found ? std::optional{announce{{}, found->value}} : std::nullopt;
}

struct announcer_state {
  static constexpr std::size_t max_running = 8, max_queued = 4096;
  /// A pass over the table ends after this many failures in a row, because the network is probably unreachable.
  static constexpr std::size_t max_failures = 16;

  explicit announcer_state(announcer_actor::pointer self) : self{self} {}

  /// A pass that is running is completed first, so that frequent restarts cannot starve the last items.
  void start_pass() {
    pass_wanted = true;
    fill();
  }

  void on_added(const event& e) {
    if (queue.size() >= max_queued)
      return start_pass();
    queue.push_back(e.subject);
    fill();
  }

  /// New items come before those of the pass.
  std::optional<std::string> take(const records::reader& state) {
    if (!queue.empty()) {
      auto item = std::move(queue.front());
      queue.pop_front();
      return item;
    }
    while (cursor || std::exchange(pass_wanted, false)) {
      if (!cursor) {
        cursor.emplace();
        failures = 0;
        next_pass.set(self, d, table.interval, [this] { start_pass(); });
      }
      const auto item = failures < max_failures ? table.next(state, *cursor) : std::optional<std::string>{};
      if (item && *item)
        return *item;
      if (!item)
        on_failure(item.error());
      cursor.reset();
    }
    return std::nullopt;
  }

  void fill() {
    const auto state = d.look();
    while (running < max_running) {
      const auto item = take(*state);
      if (!item)
        return;
      const auto found = table.find(*state, *item);
      if (!found)
        on_failure(found.error());
      else if (const auto& what = *found)
        send(*what);
    }
  }

  void send(const announce& what) {
    ++running;
    self->request(router, request_timeout, what)
        .then(
            [this](announced) {
              failures = 0;
              on_answer();
            },
            [this](const caf::error& e) {
              on_failure(from_caf(e));
              on_answer();
            });
  }

  void on_answer() {
    --running;
    fill();
    if (running == 0 && !retry_due)
      retry.reset();
  }

  void on_failure(const error& why) {
    spdlog::debug("announcer: {}", to_string(why));
    ++failures;
    if (std::exchange(retry_due, true))
      return;
    next_retry.set(self, d, retry.next(), [this] {
      retry_due = false;
      start_pass();
    });
  }

  static constexpr const char* name = "announcer";
  announcer_actor::pointer self;
  domain d;
  router_actor router;
  announced_table table{};
  std::deque<std::string> queue;
  std::optional<std::string> cursor; ///< set during a pass
  bool pass_wanted = false, retry_due = false;
  std::size_t running = 0, failures = 0;
  backoff retry;
  due_timer next_pass, next_retry;
};

announcer_actor::behavior_type announcer(self_of<announcer_actor, announcer_state> self, const domain& d,
                                         const router_actor& router, const announced_table& table) {
  prepare(self);
  auto& state = self->state;
  state.d = d;
  state.router = router;
  state.table = table;
  state.retry = {std::chrono::minutes{1}, table.interval};
  self->send(router, watch_joins{caf::actor_cast<join_listener>(self)});
  follow_log(self, d, d.look()->at(), {table.added});
  state.start_pass();
  return {log_handler(self, d, {table.added}, [self](const event& e) { self->state.on_added(e); }),
          [self](atom::wake) { self->state.start_pass(); }};
}

} // namespace

announcer_actor spawn_root_announcer(caf::actor_system& system, const domain& d, const router_actor& router) {
  return system.spawn(
      announcer, d, router,
      announced_table{event_kind::public_added, std::chrono::hours{22}, next_public_root, find_root_announcement});
}

announcer_actor spawn_name_announcer(caf::actor_system& system, const domain& d, const router_actor& router) {
  return system.spawn(
      announcer, d, router,
      announced_table{event_kind::name_published, std::chrono::hours{4}, next_stored_name, find_name_announcement});
}

} // namespace weir::routing
