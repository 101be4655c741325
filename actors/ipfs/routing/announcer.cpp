#include "actors/ipfs/routing/announcer.hpp"

#include "actors/ipfs/routing/public_entries.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "messages/support/log.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/hash/digest.hpp"

#include <caf/typed_event_based_actor.hpp>

#include <deque>
#include <set>

namespace weir::routing {

namespace announcing {

/// Receives an item and its position in the sweep.
using item_visitor = std::function<void(std::string position, std::string item)>;

/// A table whose items are announced. An item is named by the subject of its event.
struct announced_table {
  service_id announcer;
  event_kind added;
  std::chrono::hours interval; ///< DHT servers drop a record after 48 hours
  std::function<status(const records::reader&, const item_visitor&)> each;
  /// Nothing if the item has been withdrawn.
  std::function<result<std::optional<announce>>(const records::reader&, const std::string& item)> find;
  /// If set, the files and folders below the roots are items too, and are named "ROOT/ENTRY".
  std::optional<public_entries> entries{};
  std::shared_ptr<announcer_gauges> gauges = std::make_shared<announcer_gauges>();
};

status each_public_root(const records::reader& state, const item_visitor& visit) {
  cid previous;
  return state.each<public_root>([&](const stored<public_root>& root) {
    if (const auto& id = root.value.cid; std::exchange(previous, id) != id)
      visit(to_hex(sha2_256(id.multihash())), id.text());
  });
}

std::string entry_item(const cid& root, const cid& entry) {
  return root.text() + "/" + entry.text();
}

result<std::optional<announce>> find_root_announcement(const std::function<bool(const cid&)>& is_denied,
                                                       const records::reader& state, const std::string& item) {
  const auto slash = item.find('/');
  const bool is_entry = slash != item.npos;
  WEIR_TRY(const auto root, cid::parse(item.substr(0, slash)));
  WEIR_TRY(const auto block, cid::parse(item.substr(is_entry ? slash + 1 : 0)));
  WEIR_TRY(const auto declarations, find_public_roots(state, root));
  const bool is_public =
      std::ranges::any_of(declarations, [&](const auto& d) { return d.value.recursive || !is_entry; });
  if (!is_public || (is_denied && (is_denied(root) || is_denied(block))))
    return std::optional<announce>{};
  return std::optional{announce{block, {}}};
}

status each_stored_name(const records::reader& state, const item_visitor& visit) {
  return state.each<ipns_record>(
      [&](const stored<ipns_record>& record) { visit(record.value.name, record.value.name); });
}

result<std::optional<announce>> find_name_announcement(const records::reader& state, const std::string& item) {
  WEIR_TRY(const auto found, state.find<ipns_record>(item));
  return found ? std::optional{announce{{}, found->value}} : std::nullopt;
}

/// The keys of the pass that sweeps and retries, of the one that asks for a new sweep, and of the one that lists the
/// entries of new roots.
constexpr const char *sweep_key = "*", *join_key = "+", *entries_key = "/";
constexpr const char* position_table = "announcer-positions"; // the service's name → the last position announced

/// Orders positions from the one after `start` to the end, and then from the beginning to `start`.
using sweep_rank = std::pair<bool, std::string>;

/// The next items of a sweep. The table is not in their order, so each slice costs a scan.
struct sweep_slice {
  static constexpr std::size_t max_items = 32'768;
  std::map<sweep_rank, std::string> items;
  std::uint64_t later = 0; ///< items that did not fit
};

result<sweep_slice> read_slice(const records::reader& state, const announced_table& table, const std::string& start,
                               const sweep_rank& done) {
  sweep_slice slice;
  const item_visitor add = [&](std::string position, std::string item) {
    const bool wraps = position <= start;
    if (sweep_rank rank{wraps, std::move(position)}; rank > done)
      slice.items.emplace(std::move(rank), std::move(item));
    if (slice.items.size() > sweep_slice::max_items) {
      slice.items.erase(std::prev(slice.items.end()));
      ++slice.later;
    }
  };
  WEIR_CHECK(table.each(state, add));
  if (table.entries)
    WEIR_CHECK(table.entries->each(state, [&](const cid& root, const cid& entry) {
      add(to_hex(sha2_256(entry.multihash())), entry_item(root, entry));
    }));
  return slice;
}

join_listener::behavior_type announce_after_joins(join_listener::pointer self,
                                                  const std::shared_ptr<service_directory>& directory, service_id to) {
  return {[self, directory, to](atom::wake) { std::ignore = directory->ask(self, to, {}, reconcile_key{join_key}); }};
}

class announcer : public service {
public:
  announcer(router_actor router, const announced_table& table)
      : service{{.events = {table.added}, .parallel = max_running + 2}}, router_{std::move(router)}, table_{table} {
    serve(&announcer::show);
  }

private:
  static constexpr std::size_t max_running = 16, max_queued = 4096, batch_size = 64;
  /// Beyond this number of failed items, the retry is a whole sweep.
  static constexpr std::size_t max_failed = 4096;
  /// A pass pauses after this many failures in a row, because the network is probably unreachable.
  static constexpr std::size_t max_failures = 16;
  /// Beyond this number, the entries of a new root are left to a sweep, which needs fewer lookups.
  static constexpr std::size_t max_queued_entries = 512;

  status start(const records::reader& /* state */) override {
    if (table_.entries) {
      table_.entries->store = env().commits.records;
      table_.entries->stopping = env().stopping;
    }
    WEIR_TRY(const auto saved, env().records().local_find(position_table, table_.announcer.name));
    done_.second = saved.value_or("");
    const auto listener = self()->spawn(announce_after_joins, env().directory, table_.announcer);
    self()->attach_functor([listener] { caf::anon_send_exit(listener, caf::exit_reason::user_shutdown); });
    caf::anon_send(router_, watch_joins{listener});
    mark(sweep_key);
    return {};
  }

  task<announcer_status> show(const request_context& /* c */, const get_root_announcer_status& /* q */) {
    return announcer_status{waiting(), failed_.size(), last_sweep_, failed_.empty() ? "" : last_error_};
  }

  std::uint64_t waiting() const { return queued_.size() + slice_.items.size() + slice_.later; }

  void update_gauges() const {
    table_.gauges->waiting = waiting();
    table_.gauges->failed = failed_.size();
    table_.gauges->last_sweep_ms = last_sweep_.value_or(unix_ms{}).value;
  }

  void on_event(const event& e) override {
    enqueue(e.subject);
    if (!table_.entries)
      return;
    if (unlisted_.size() >= max_queued)
      return request_sweep();
    unlisted_.push_back(e.subject);
    mark(entries_key);
  }

  void enqueue(const std::string& item) {
    if (queued_.size() >= max_queued)
      return request_sweep();
    queued_.insert(item);
    mark(item);
  }

  task<nothing> list_new_roots() {
    while (!unlisted_.empty()) {
      const auto root = cid::parse(unlisted_.front()).value_or({});
      unlisted_.pop_front();
      auto list = [entries = *table_.entries, root] { return entries.add_root(root, max_queued_entries + 1); };
      WEIR_AWAIT(const auto found, run_blocking(pool_lane::transfer, list));
      if (found.size() > max_queued_entries)
        request_sweep();
      else
        for (const auto& entry : found)
          enqueue(entry_item(root, entry));
    }
    co_return nothing{};
  }

  /// A failure must not keep the roots from being announced.
  task<nothing> update_entries() {
    auto update = [entries = *table_.entries] { return entries.update(); };
    WEIR_AWAIT_RESULT(const auto updated, run_blocking(pool_lane::transfer, update));
    if (!updated && !*env().stopping)
      spdlog::warn("{}: cannot list the files of the public roots: {}", table_.announcer.name,
                   to_string(updated.error()));
    co_return nothing{};
  }

  void request_sweep() {
    next_sweep_ = {};
    mark(sweep_key);
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == sweep_key)
      return sweep();
    if (key == entries_key)
      return list_new_roots();
    if (key != join_key)
      return announce_item(key);
    request_sweep();
    return nothing{};
  }

  task<nothing> announce_item(std::string item) {
    queued_.erase(item);
    WEIR_CO_TRY(const auto what, table_.find(*newest(), item));
    result<announced> sent = announced{};
    if (what) {
      WEIR_AWAIT_RESULT(sent, ask(request_timeout, router_, *what));
      failures_ = sent ? 0 : failures_ + 1;
    }
    if (sent && !sent->is_partial)
      failed_.erase(item);
    else
      on_failure(item, (sent ? partial_announcement() : sent.error()).message);
    update_gauges();
    co_return nothing{};
  }

  void on_failure(const std::string& item, const std::string& reason) {
    last_error_ = reason;
    if (failed_.size() < max_failed)
      failed_.insert(item);
    else
      has_lost_failures_ = has_lost_failures_ || !failed_.contains(item);
    if (!is_in_pass_)
      schedule_retry();
  }

  void schedule_retry() {
    if (!retry_at_) {
      const auto wait = retry_policy{std::chrono::minutes{1}, table_.interval}.delay_after(++retries_);
      retry_at_ = unix_ms{now().value + wait.count()};
      // The first failure is usual while the node joins the network.
      spdlog::log(retries_ > 1 ? spdlog::level::warn : spdlog::level::debug,
                  "{}: {} announcements failed, and are retried in {} s: {}", table_.announcer.name, failed_.size(),
                  wait.count() / 1000, last_error_);
    }
    mark_at(sweep_key, *retry_at_);
  }

  /// It queues one batch at a time, so that new items do not wait for the whole table.
  task<nothing> announce_batch(std::vector<std::string> items) {
    std::vector<task<nothing>> passes;
    passes.reserve(items.size());
    for (const auto& item : items)
      passes.push_back(await_pass(item));
    for (auto& pass : passes)
      WEIR_AWAIT_CHECK(std::move(pass));
    co_return nothing{};
  }

  task<nothing> retry_failed() {
    for (std::string after; failures_ < max_failures;) {
      std::vector<std::string> batch;
      for (auto next = failed_.upper_bound(after); next != failed_.end() && batch.size() < batch_size; ++next)
        batch.push_back(after = *next);
      if (batch.empty())
        break;
      WEIR_AWAIT_CHECK(announce_batch(std::move(batch)));
    }
    co_return nothing{};
  }

  void begin_sweep() {
    start_ = done_.second;
    done_.first = false;
    slice_ = {};
    is_last_slice_ = has_lost_failures_ = false;
    failed_.clear();
    sweep_began_ = now();
    next_sweep_ = unix_ms{now().value + std::chrono::milliseconds{table_.interval}.count()};
  }

  /// Announces the next batch of the sweep, or ends it.
  task<nothing> continue_sweep() {
    if (slice_.items.empty() && is_last_slice_) {
      last_sweep_ = std::exchange(sweep_began_, std::nullopt);
      co_return nothing{};
    }
    const auto store = env().commits.records;
    if (slice_.items.empty()) {
      auto read = [store, table = table_, start = start_, done = done_] {
        return read_slice(*store->snapshot(), table, start, done);
      };
      WEIR_AWAIT(slice_, run_blocking(pool_lane::read, read));
      is_last_slice_ = slice_.later == 0;
      co_return nothing{};
    }
    std::vector<std::string> batch;
    auto end = slice_.items.begin();
    for (; end != slice_.items.end() && batch.size() < batch_size; ++end)
      batch.push_back(end->second);
    WEIR_AWAIT_CHECK(announce_batch(std::move(batch)));
    done_ = std::prev(end)->first;
    slice_.items.erase(slice_.items.begin(), end);
    if (failures_ > 0 || (slice_.items.empty() && is_last_slice_))
      co_return nothing{};
    auto save = [store, name = std::string{table_.announcer.name}, position = done_.second] {
      const records::local_mutation row{position_table, name, position};
      return store->local_write({&row, 1}, records::durability::lazy);
    };
    WEIR_AWAIT_RESULT(std::ignore, run_blocking(pool_lane::file, save)); // Without it a restart only repeats work.
    co_return nothing{};
  }

  task<nothing> announce_due() {
    if (has_lost_failures_ && !sweep_began_)
      next_sweep_ = {};
    if (next_sweep_ > now())
      WEIR_AWAIT_CHECK(retry_failed());
    while (failures_ < max_failures && (sweep_began_ || next_sweep_ <= now())) {
      if (next_sweep_ <= now()) {
        begin_sweep();
        if (table_.entries)
          WEIR_AWAIT_CHECK(update_entries());
      }
      WEIR_AWAIT_CHECK(continue_sweep());
    }
    co_return nothing{};
  }

  task<nothing> sweep() {
    failures_ = 0;
    retry_at_.reset();
    is_in_pass_ = true;
    WEIR_AWAIT_RESULT(const auto outcome, announce_due());
    is_in_pass_ = false;
    update_gauges();
    if (failed_.empty() && !sweep_began_ && !has_lost_failures_)
      retries_ = 0;
    else
      schedule_retry();
    mark_at(sweep_key, next_sweep_);
    co_return outcome;
  }

  router_actor router_;
  announced_table table_;
  std::set<std::string> queued_;     ///< new items that wait for their pass
  std::deque<std::string> unlisted_; ///< new roots whose entries have not been listed

  unix_ms next_sweep_;
  std::optional<unix_ms> sweep_began_, last_sweep_; ///< the first is set until the current sweep is complete
  std::string start_;                               ///< the position after which that sweep began
  sweep_rank done_;                                 ///< of the last item that it has announced
  sweep_slice slice_;
  bool is_last_slice_ = false, is_in_pass_ = false;

  std::set<std::string> failed_;
  bool has_lost_failures_ = false; ///< some did not fit into `failed_`
  std::size_t failures_ = 0;       ///< in a row
  unsigned retries_ = 0;
  std::optional<unix_ms> retry_at_;
  std::string last_error_;
};

} // namespace announcing

std::shared_ptr<service> make_root_announcer(const routing_parts& parts, std::shared_ptr<block_store> blocks) {
  using namespace announcing;
  announced_table table{service_ids::root_announcer, event_kind::public_added, std::chrono::hours{22}, each_public_root,
                        std::bind_front(find_root_announcement, parts.is_denied)};
  table.gauges = parts.root_gauges;
  if (parts.announces_files)
    table.entries = public_entries{{}, std::move(blocks), {}};
  return std::make_shared<announcer>(parts.router, table);
}

std::shared_ptr<service> make_name_announcer(const router_actor& router) {
  using namespace announcing;
  return std::make_shared<announcer>(router,
                                     announced_table{service_ids::name_announcer, event_kind::name_published,
                                                     std::chrono::hours{4}, each_stored_name, find_name_announcement});
}

} // namespace weir::routing
