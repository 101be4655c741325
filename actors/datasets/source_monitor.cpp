#include "actors/datasets/source_monitor.hpp"

#include "actors/datasets/preparation_leases.hpp"
#include "actors/datasets/sources.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "messages/support/log.hpp"
#include "storage/datasets/remote_source.hpp"

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <deque>
#include <filesystem>

#include <fcntl.h>
#include <unistd.h>

namespace weir::datasets {

namespace source_checks {

namespace fs = std::filesystem;

constexpr const char* view_method = "dataset.source.view";
/// Members that both count this many entries are taken to see the same.
constexpr std::uint64_t max_counted_entries = 20'000;
constexpr std::size_t max_asked_paths = 1'000;

struct source_query {
  static constexpr std::uint32_t version = 1;
  std::string path;
  std::uint64_t max_entries = 1;
  std::vector<std::string> paths{}; ///< relative to `path`

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("path", s.path);
    v("maxEntries", s.max_entries);
    v("paths", s.paths);
  }
};

struct source_view {
  static constexpr std::uint32_t version = 1;
  std::string path; ///< empty if the member may not read the source, or lacks the folder
  std::uint64_t entries = 0;
  std::vector<std::string> readable{}; ///< of the query's paths

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("path", s.path);
    v("entries", s.entries);
    v("readable", s.readable);
  }
};

/// Follows no links, and passes over the folders that it cannot list.
std::uint64_t count_entries(const fs::path& root, std::uint64_t limit) {
  std::uint64_t count = 0;
  for (std::deque<fs::path> folders{root}; !folders.empty() && count < limit; folders.pop_front()) {
    std::error_code code;
    for (fs::directory_iterator it{folders.front(), code}, end; !code && it != end && count < limit;
         it.increment(code)) {
      ++count;
      if (std::error_code ignored; !it->is_symlink(ignored) && it->is_directory(ignored))
        folders.push_back(it->path());
    }
  }
  return count;
}

bool is_readable_below(const fs::path& root, const std::string& relative) {
  const auto inside = fs::path{relative}.lexically_normal();
  return !inside.empty() && inside.is_relative() && *inside.begin() != ".."
         && ::faccessat(AT_FDCWD, (root / inside).c_str(), R_OK, AT_EACCESS | AT_SYMLINK_NOFOLLOW) == 0;
}

/// An S3 source looks the same from every member that is configured for it.
source_view view_source(const dataset_backends& backends, const source_query& query) {
  source_view view{allowed_dataset_source(backends, query.path).value_or("")};
  if (view.path.empty())
    return view;
  if (is_remote_source(view.path))
    return {view.path, 1, query.paths};
  view.entries = count_entries(view.path, std::min(query.max_entries, max_counted_entries));
  for (const auto& path : query.paths)
    if (is_readable_below(view.path, path))
      view.readable.push_back(path);
  return view;
}

/// Fails for a member that is down.
result<source_view> ask_for_view(const domain& d, const cluster::member_id& id, const source_query& query) {
  if (!cluster::is_responsive(*d.cluster, id))
    return fail(errc::unreachable);
  WEIR_TRY(const auto reply, cluster::call_member(d, id, view_method, records::encode(query)));
  return records::decode<source_view>(reply);
}

cluster::peer_handler::behavior_type source_server(cluster::peer_handler::pointer self, const domain& d,
                                                   const std::shared_ptr<const dataset_backends>& backends) {
  prepare(self);
  self->send(d.cluster->peers,
             cluster::register_method{view_method, cluster::call_policy::members, cluster::peer_handler{self}});
  // A call that hangs on a dead mount keeps its thread, so the number of open calls is limited.
  constexpr std::size_t max_open_calls = 16;
  return {[self, pool = d.pool, backends, open = std::make_shared<std::size_t>(0)](const cluster::peer_request& call) {
    auto answer = self->make_response_promise<cluster::peer_reply>();
    if (*open >= max_open_calls) {
      answer.deliver(to_caf(fail(errc::overloaded, "The member is checking too many sources.")));
      return answer;
    }
    const auto serve = [backends, body = call.body]() -> result<cluster::peer_reply> {
      WEIR_TRY(const auto query, records::decode<source_query>(body));
      return cluster::peer_reply{records::encode(view_source(*backends, query))};
    };
    ++*open;
    pool->run(self, {pool_lane::transfer}, serve)
        .then([answer, open](const result<cluster::peer_reply>& served) mutable {
          --*open;
          served ? answer.deliver(*served) : answer.deliver(to_caf(served.error()));
        });
    return answer;
  }};
}

} // namespace source_checks

status source_monitor::confirm(const dataset& set, std::vector<std::string> unread) {
  return examine(set, std::move(unread), true) ? status{} : fail(errc::cancelled);
}

status source_monitor::confirm_skips(const dataset& set, const skip_report& skipped) {
  std::vector<std::string> unread(skipped.named.size());
  std::ranges::transform(skipped.named, unread.begin(), &skipped_entry::path);
  return skipped.count == 0 ? status{} : confirm(set, std::move(unread));
}

status source_monitor::confirm_failure(const dataset& set, const error& why) {
  // The value of an error of the source is the path that could not be read.
  const auto below = std::filesystem::path{why.value}.lexically_relative(set.path);
  return below.empty() || *below.begin() == ".." ? status{} : confirm(set, {below.string()});
}

bool source_monitor::examine(const dataset& set, std::vector<std::string> unread, bool must_compare) {
  std::unique_lock lock{mutex_};
  const auto known = findings_.find(set.id);
  const auto before = known != findings_.end() && known->second.scan == set.scan ? known->second : finding{set.scan};
  lock.unlock();
  if (!before.unread.empty())
    unread.insert(unread.begin(), before.unread);
  unread.resize(std::min(unread.size(), source_checks::max_asked_paths));
  const auto own = source_checks::view_source(*backends_, {set.path, 1, unread});
  std::erase_if(unread, [&own](const std::string& path) { return std::ranges::count(own.readable, path) > 0; });
  if (own.path.empty() || (own.entries == 0 && set.next_generation > 0)) {
    set_missing(set);
    return false;
  }
  if (before.is_seen && before.is_compared && own.entries > 0 && !must_compare)
    return true;
  auto found = compare(set, unread, before);
  found.is_seen = found.better.empty() && (own.entries > 0 || found.is_compared);
  const bool is_seen = found.is_seen;
  store(set.id, std::move(found));
  return is_seen;
}

source_monitor::finding source_monitor::compare(const dataset& set, const std::vector<std::string>& unread,
                                                const finding& before) const {
  using namespace source_checks;
  finding found{.scan = set.scan, .is_compared = true};
  const auto members = d_.look()->list<cluster::member>();
  d_.health().report("cannot list the members to compare a source", to_status(members));
  if (!members) { // the next check compares again
    found = before;
    found.is_compared = false;
    return found;
  }
  for (const auto& stored : *members) {
    const auto& id = stored.value.id;
    if (!stored.value.core || id == d_.cluster->self)
      continue;
    const auto view = ask_for_view(d_, id, {set.path, max_counted_entries, unread});
    if (!view && id == before.better)
      return before;
    found.is_compared = found.is_compared && view.ok();
    if (!view)
      continue;
    // This member counts last, so that a source that grows meanwhile is no difference.
    if (!view->readable.empty() || view_source(*backends_, {set.path, view->entries}).entries < view->entries)
      return {.scan = set.scan, .better = id, .unread = view->readable.empty() ? "" : view->readable.front()};
  }
  return found;
}

void source_monitor::store(const std::string& id, finding found) {
  const std::lock_guard lock{mutex_};
  const auto [entry, is_new] = findings_.try_emplace(id);
  const bool has_changed = is_new || entry->second.is_seen != found.is_seen;
  if (has_changed && !found.is_seen)
    spdlog::info("data set {}: this member does not see the source, and leaves it to the others", id);
  entry->second = std::move(found);
  if (has_changed)
    report();
}

void source_monitor::keep_only(const std::vector<dataset>& sets) {
  const std::lock_guard lock{mutex_};
  auto before = std::exchange(findings_, {});
  for (const auto& set : sets)
    findings_.insert(before.extract(set.id));
  report(); // also for a peer monitor that has restarted
}

cluster::source_access source_monitor::access(const dataset& set) const {
  const std::lock_guard lock{mutex_};
  const auto found = findings_.find(set.id);
  if (found == findings_.end() || found->second.scan != set.scan)
    return cluster::source_access::unknown;
  return found->second.is_seen ? cluster::source_access::readable : cluster::source_access::missing;
}

void source_monitor::report() const {
  cluster::member_abilities own;
  for (const auto& [id, found] : findings_)
    if (own.sources.size() < cluster::max_reported_sources)
      own.sources.emplace(cluster::short_dataset_id(id), found.is_seen);
  caf::anon_send(components_of(*d_.cluster).monitor, atom::log_metric_v,
                 cluster::metric{cluster::metrics::sources, d_.cluster->self, own.text(), {}});
}

result<std::optional<std::string>> find_source_on_members(const domain& d, const std::string& path,
                                                          bool needs_entries) {
  WEIR_TRY(const auto others, other_core_members(*d.cluster, *d.look()));
  for (const auto& id : others)
    if (const auto view = source_checks::ask_for_view(d, id, {path});
        view && !view->path.empty() && (view->entries > 0 || !needs_entries))
      return std::optional{view->path};
  return std::optional<std::string>{};
}

cluster::peer_handler spawn_source_server(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<const dataset_backends>& backends) {
  return system.spawn(source_checks::source_server, d, backends);
}

} // namespace weir::datasets
