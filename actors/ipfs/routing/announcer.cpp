#include "actors/ipfs/routing/announcer.hpp"

#include "actors/ipfs/records/public_roots.hpp"
#include "messages/support/log.hpp"

#include <set>

namespace weir::routing {

namespace {

/// A table whose items are announced. An item is named by the subject of its event.
struct announced_table {
  service_id announcer;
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

/// The key of the pass over the whole table.
constexpr const char* all_announced_items = "*";

join_listener::behavior_type announce_after_joins(join_listener::pointer self,
                                                  const std::shared_ptr<service_directory>& directory, service_id to) {
  return {[self, directory, to](atom::wake) {
    std::ignore = directory->ask(self, to, {}, reconcile_key{all_announced_items});
  }};
}

class announcer : public service {
public:
  announcer(router_actor router, const announced_table& table)
      : service{{.events = {table.added}, .parallel = max_running + 1}}, router_{std::move(router)}, table_{table} {}

private:
  static constexpr std::size_t max_running = 8, max_queued = 4096, batch_size = 32;
  /// A pass over the table ends after this many failures in a row, because the network is probably unreachable.
  static constexpr std::size_t max_failures = 16;

  status start(const records::reader& /* state */) override {
    const auto listener = self()->spawn(announce_after_joins, env().directory, table_.announcer);
    self()->attach_functor([listener] { caf::anon_send_exit(listener, caf::exit_reason::user_shutdown); });
    caf::anon_send(router_, watch_joins{listener});
    mark(all_announced_items);
    return {};
  }

  void on_event(const event& e) override {
    if (queued_.size() >= max_queued)
      return mark(all_announced_items);
    queued_.insert(e.subject);
    mark(e.subject);
  }

  /// A failure leads to an early pass over the table, so that a node without peers does not retry each item.
  task<nothing> reconcile(const std::string& key) override {
    queued_.erase(key);
    auto work = key == all_announced_items ? announce_all() : announce_item(key);
    WEIR_AWAIT_RESULT(const auto done, std::move(work));
    if (!done) {
      spdlog::debug("announcer: {}", to_string(done.error()));
      ++failures_;
      if (!std::exchange(has_failed_, true)) {
        const retry_policy retries{std::chrono::minutes{1}, table_.interval};
        announce_all_after(retries.delay_after(++failed_passes_));
      }
    }
    co_return nothing{};
  }

  task<nothing> announce_item(const std::string& item) {
    WEIR_TRY(const auto what, table_.find(*newest(), item));
    if (!what)
      return nothing{};
    return ask(request_timeout, router_, *what).map([this](announced) {
      failures_ = 0;
      return nothing{};
    });
  }

  /// It queues one batch at a time, so that new items do not wait for the whole table.
  task<nothing> announce_all() {
    announce_all_after(table_.interval);
    failures_ = 0;
    has_failed_ = false;
    std::string cursor;
    for (bool more = true; more && failures_ < max_failures;) {
      std::vector<task<nothing>> batch;
      while (more && batch.size() < batch_size) {
        WEIR_CO_TRY(const auto item, table_.next(*newest(), cursor));
        more = item.has_value();
        if (more)
          batch.push_back(await_pass(*item));
      }
      for (auto& announced_item : batch)
        WEIR_AWAIT_CHECK(std::move(announced_item));
    }
    if (!has_failed_)
      failed_passes_ = 0;
    co_return nothing{};
  }

  void announce_all_after(std::chrono::milliseconds time) {
    mark_at(all_announced_items, unix_ms{now().value + time.count()});
  }

  router_actor router_;
  announced_table table_;
  std::set<std::string> queued_; ///< new items that wait for their pass
  std::size_t failures_ = 0;     ///< in a row
  bool has_failed_ = false;      ///< since the last pass over the table began
  unsigned failed_passes_ = 0;
};

} // namespace

std::shared_ptr<service> make_root_announcer(const router_actor& router) {
  return std::make_shared<announcer>(router,
                                     announced_table{service_ids::root_announcer, event_kind::public_added,
                                                     std::chrono::hours{22}, next_public_root, find_root_announcement});
}

std::shared_ptr<service> make_name_announcer(const router_actor& router) {
  return std::make_shared<announcer>(router,
                                     announced_table{service_ids::name_announcer, event_kind::name_published,
                                                     std::chrono::hours{4}, next_stored_name, find_name_announcement});
}

} // namespace weir::routing
