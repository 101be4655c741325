#include "node/cli/collections/sync/remote_sink.hpp"

#include "storage/import/extra_attributes.hpp"

#include <algorithm>

namespace weir::cli::folder_sync {

task<nothing> remote_sink::open(weir::folder_sync::plan_options& options) {
  options.folder = target_.folder;
  options.keeps_versions = target_.keeps_versions;
  WEIR_CHECK(target_.with_retries([&]() -> status {
    WEIR_TRY(options.mount_points, recorder_.read_mount_points());
    return {};
  }));
  if (!dry_run_)
    WEIR_CHECK(begin_run(options));
  return to_result(target_.route.empty() ? status{} : target_.with_retries([this] { return read_listing(); }));
}

status remote_sink::begin_run(const weir::folder_sync::plan_options& options) {
  const auto top = read_top_attributes(options.source);
  const auto mounted = weir::folder_sync::entered_mount_points({options.source, options.limits});
  return target_.with_retries([&] { return recorder_.begin(options.deletes, top.text, mounted); });
}

status remote_sink::read_listing() {
  entries_.clear();
  const auto remember = [this](const json::value& entry) {
    const auto& metadata = entry["metadata"];
    entries_[entry["path"].text] = {entry["size"].u64().value_or(0),
                                    metadata["x-amz-meta-mtime"].text,
                                    metadata[weir::folder_sync::change_stamp_header].text,
                                    metadata[extra_attributes_header].text,
                                    entry["cid"].text,
                                    entry["etag"].text,
                                    metadata["content-type"].text,
                                    entry["mode"].u64(),
                                    entry["symlink"].boolean(),
                                    entry["needsSource"].boolean() || entry["verdict"].text == "lost",
                                    entry["version"].text,
                                    entry["chunker"].text};
    return true;
  };
  return node_.each(target_.route + "/entries", {{"path", target_.folder}, {"recursive", "1"}}, remember);
}

result<std::optional<remote_sink::stored_file>> remote_sink::find(const std::string& path) const {
  const auto found = entries_.find(path);
  return found == entries_.end() ? std::nullopt : std::optional{found->second};
}

result<std::string> remote_sink::next_path(const std::string& prefix, const std::string& after) const {
  const auto found = after < prefix ? entries_.lower_bound(prefix) : entries_.upper_bound(after);
  return found != entries_.end() && found->first.starts_with(prefix) ? found->first : std::string{};
}

status remote_sink::each_file(const std::function<void(const weir::folder_sync::listed_file&)>& visit) const {
  for (const auto& [path, file] : entries_)
    visit({path, file.size, file.cid, file.mtime, file.chunker});
  return {};
}

status remote_sink::check_deletion(const weir::folder_sync::sync_plan& plan) {
  const auto existing = static_cast<std::uint64_t>(
      std::ranges::count_if(entries_, [](const auto& entry) { return !entry.first.ends_with('/'); }));
  return target_.with_retries([&] { return recorder_.check_deletion(plan.extra_files(), existing); });
}

task<nothing> remote_sink::close(const weir::folder_sync::run_report& report, const status& done) {
  if (!done && is_outage(done.error()))
    return done.error();
  return to_result(target_.with_retries([&] { return recorder_.end(report); }));
}

} // namespace weir::cli::folder_sync
