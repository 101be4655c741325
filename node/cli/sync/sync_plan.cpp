#include "node/cli/sync/sync_plan.hpp"

#include "messages/support/retry.hpp"
#include "node/cli/commands/path_filter.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/support/problem.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/import/extra_attributes.hpp"

#include <map>
#include <thread>

namespace weir::cli::folder_sync {

namespace {

using weir::folder_sync::remark;

class listed_collection : public weir::folder_sync::planner_host {
public:
  listed_collection(context& c, const sync_target& target, const ignore_rules& excluded)
      : c_{c}, target_{target}, filter_{excluded, c.argument(0)} {}

  status load() {
    remote_.clear();
    by_size_and_time_.clear();
    return c_.node().each(target_.route + "/entries", {{"path", target_.folder}, {"recursive", "1"}},
                          std::bind_front(&listed_collection::remember, this));
  }

  std::uint64_t count_files() const {
    return static_cast<std::uint64_t>(
        std::ranges::count_if(remote_, [](const auto& entry) { return !entry.first.ends_with('/'); }));
  }

  void report() const {
    filter_.report(c_, target_.is_encrypted);
    if (caches_.count > 0)
      c_.note("Left out " + counted(caches_.count, "cache") + ": " + caches_.text());
    if (special_.count > 0)
      c_.note("Skipped sockets, pipes and devices: " + special_.text());
    if (dropped_.count > 0)
      c_.note("warning: extended attributes that are unreadable or too large are not stored for " + dropped_.text());
    if (of_nodes_.count > 0)
      c_.note("warning: the collection has " + counted(of_nodes_.count, "path") + " from a data folder, such as "
              + printable(of_nodes_.first.front())
              + ". They may hold the node's keys, and --delete keeps them. Remove them with `weir rm`.");
  }

private:
  using remote_file = weir::folder_sync::stored_file;

  bool remember(const json::value& entry) {
    const auto& metadata = entry["metadata"];
    const auto& file =
        remote_[entry["path"].text] = {entry["size"].u64().value_or(0),
                                       metadata["x-amz-meta-mtime"].text,
                                       metadata[weir::folder_sync::change_stamp_header].text,
                                       metadata[extra_attributes_header].text,
                                       entry["cid"].text,
                                       entry["etag"].text,
                                       metadata["content-type"].text,
                                       entry["mode"].u64(),
                                       entry["symlink"].boolean(),
                                       entry["needsSource"].boolean() || entry["verdict"].text == "lost"};
    if (file.size > 0 && !file.is_link && !file.is_lost && target_.has_modes && !c_.given().has("encrypt"))
      by_size_and_time_[{file.size, file.mtime}] = entry["path"].text;
    return true;
  }

  result<std::optional<remote_file>> find(const std::string& path) const override {
    const auto found = remote_.find(path);
    return found == remote_.end() ? std::nullopt : std::optional{found->second};
  }

  result<std::string> next_path(const std::string& prefix, const std::string& after) const override {
    const auto found = after < prefix ? remote_.lower_bound(prefix) : remote_.upper_bound(after);
    return found != remote_.end() && found->first.starts_with(prefix) ? found->first : std::string{};
  }

  /// A moved file keeps its size and time.
  std::string find_similar(const planned_file& f) const override {
    const auto found = by_size_and_time_.find({f.size, f.mtime});
    return found == by_size_and_time_.end() ? std::string{} : found->second;
  }

  void visit(const std::string& inside, bool is_folder) override { filter_.skip(inside, is_folder); }

  void note(remark what, const std::string& inside) override {
    if (what == remark::data_folder) {
      filter_.add_data_folder(inside);
      const auto prefix = target_.folder + datasets::escape_name(inside) + "/";
      for (auto at = remote_.lower_bound(prefix); at != remote_.end() && at->first.starts_with(prefix); ++at)
        of_nodes_.add(at->first);
    } else if (what == remark::own_mount || what == remark::other_file_system) {
      c_.note(weir::folder_sync::left_out_note(what, printable(inside + "/")));
    } else if (what == remark::cache) {
      caches_.add(printable(inside + "/"));
    } else if (what == remark::skipped_link) {
      c_.note("skipped " + printable(c_.argument(0) + "/" + inside)
              + (target_.has_modes ? ": a symbolic link replaces stored data only with --delete or --versions"
                                   : ": the node is too old to store symbolic links"));
    } else {
      (what == remark::special_file ? special_ : dropped_).add(printable(inside));
    }
  }

  context& c_;
  const sync_target& target_;
  path_filter filter_;
  std::map<std::string, remote_file> remote_;
  std::map<std::pair<std::uint64_t, std::string>, std::string> by_size_and_time_;
  noted_paths caches_, special_, dropped_, of_nodes_;
};

} // namespace

bool is_outage(const error& e) {
  constexpr std::array codes{errc::unreachable, errc::timeout,    errc::overloaded,     errc::shutting_down,
                             errc::no_quorum,   errc::not_leader, errc::outcome_unknown};
  // A broken connection and a reverse proxy's own answers are protocol errors.
  return std::ranges::count(codes, e.code) > 0 || (e.code == errc::protocol && !json::is_foreign_refusal(e));
}

status sync_target::with_retries(const std::function<status()>& attempt) const {
  constexpr retry_policy pauses{.first = std::chrono::milliseconds{250}, .max = std::chrono::seconds{8}};
  constexpr unsigned max_timeouts = 3; // each can take a quarter of an hour
  std::chrono::milliseconds paused{};
  for (unsigned failures = 1, timeouts = 0;; ++failures) {
    auto outcome = attempt();
    if (outcome || !is_outage(outcome.error()) || paused >= retry_for)
      return outcome;
    timeouts += outcome.error().code == errc::timeout ? 1 : 0;
    if (timeouts == max_timeouts)
      return outcome;
    const auto pause = pauses.delay_after(failures);
    std::this_thread::sleep_for(pause);
    paused += pause;
  }
}

weir::folder_sync::folder_limits limits_of(const context& c) {
  return {c.given().has("exclude-caches"), c.given().has("one-file-system")};
}

result<sync_plan> make_plan(context& c, const sync_target& target, const ignore_rules& excluded) {
  listed_collection listed{c, target, excluded};
  if (!target.route.empty())
    WEIR_CHECK(target.with_retries([&listed] { return listed.load(); }));
  const auto mask = ::umask(0);
  ::umask(mask);
  const weir::folder_sync::plan_options options{.source = c.argument(0),
                                                .folder = target.folder,
                                                .excluded = excluded,
                                                .has_modes = target.has_modes,
                                                .has_attributes = target.has_attributes,
                                                .keeps_versions = target.keeps_versions,
                                                .links = target.has_modes,
                                                .deletes = c.given().has("delete"),
                                                .allow_empty = c.given().has("allow-empty"),
                                                .checksum = c.given().has("checksum"),
                                                .ignore_ctime = c.given().has("ignore-ctime"),
                                                .default_folder_mode = 0777 & ~mask,
                                                .limits = limits_of(c),
                                                .mount_points = target.mount_points};
  sync_plan plan;
  plan.existing = listed.count_files();
  weir::folder_sync::folder_planner planner{options, listed, plan};
  for (bool more = true; more;) {
    WEIR_TRY(more, planner.step());
  }
  listed.report();
  std::ranges::sort(plan.extra_paths);
  return plan;
}

} // namespace weir::cli::folder_sync
