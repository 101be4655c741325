#include "node/cli/collections/sync/run_recorder.hpp"

#include "actors/model/queue/job_progress.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/ids.hpp"
#include "messages/types/text.hpp"
#include "node/cli/support/api_command.hpp"
#include "storage/datasets/name_escape.hpp"

#include <condition_variable>
#include <filesystem>
#include <sys/utsname.h>

namespace weir::cli {

namespace {

std::string as_utf8_text(const std::string& text) {
  return is_utf8(text) ? text : datasets::escape_name(text);
}

void add_text_list(json::value& body, const std::string& name, const std::vector<std::string>& texts) {
  auto& listed = member_at(body, name) = json::array();
  for (const auto& text : texts)
    listed.items.push_back(json_string(text));
}

void send_run_heartbeats(const std::stop_token& stop, const client& node, const std::string& route,
                         const std::string& body) {
  client own{node};
  std::mutex mutex;
  std::condition_variable_any stopped;
  std::unique_lock lock{mutex};
  while (!stopped.wait_for(lock, stop, run_heartbeat_interval, [&stop] { return stop.stop_requested(); }))
    (void)own.send("POST", route, body); // the run's own requests report an outage
}

} // namespace

run_recorder::run_recorder(client& node, std::string route, const std::string& source, std::string folder)
    : node_{node}, route_{std::move(route)}, folder_{std::move(folder)}, key_{make_uuid()} {
  if (utsname machine{}; uname(&machine) == 0)
    host_ = as_utf8_text(machine.nodename);
  source_ = as_utf8_text(source);
}

result<std::optional<run_recorder::path_list>> run_recorder::read_mount_points() {
  std::optional<path_list> paths;
  if (route_.empty())
    return paths;
  const query asked{{"host", host_}, {"source", source_}, {"folder", folder_}};
  WEIR_TRY(const auto found, node_.get(route_ + "/mount-points" + query_text(asked)));
  if (found["known"].boolean()) {
    paths.emplace();
    for (const auto& path : found["mountPoints"].items)
      paths->push_back(path.text);
  }
  return paths;
}

status run_recorder::begin(bool deletes, const std::string& attributes, const path_list& mount_points) {
  auto body = json::object({{"host", host_},
                            {"source", source_},
                            {"folder", folder_},
                            {"deletes", deletes},
                            {"key", key_},
                            {"attributes", attributes}});
  add_text_list(body, "mountPoints", mount_points);
  WEIR_TRY(const auto run, node_.send("POST", route_ + "/runs", body.dump()));
  number_ = run["number"].u64().value_or(0);
  heartbeat_ = std::jthread{send_run_heartbeats, std::cref(node_), route_ + "/runs", body.dump()};
  return {};
}

status run_recorder::check_deletion(std::uint64_t deleting, std::uint64_t existing) {
  if (route_.empty() || deleting == 0)
    return {};
  const query asked{{"host", host_},
                    {"source", source_},
                    {"folder", folder_},
                    {"deleting", std::to_string(deleting)},
                    {"existing", std::to_string(existing)}};
  WEIR_CHECK(node_.get(route_ + "/check-deletion" + query_text(asked)));
  return {};
}

status run_recorder::end(const weir::folder_sync::run_report& report) {
  const auto& outcome = report.outcome;
  if (number_ == 0)
    return {};
  heartbeat_.request_stop();
  auto listed = json::array();
  for (const auto& e : outcome.failures)
    listed.items.push_back(json::object({{"path", as_utf8_text(e.path)}, {"message", as_utf8_text(e.message)}}));
  auto body = json::object({{"run", number_},
                            {"files", outcome.files},
                            {"bytes", outcome.bytes},
                            {"unchanged", outcome.unchanged},
                            {"deleted", outcome.deleted},
                            {"failed", outcome.failed},
                            {"failures", listed},
                            {"problem", as_utf8_text(outcome.problem)}});
  if (report.mount_points)
    add_text_list(body, "mountPoints", *report.mount_points);
  add_text_list(body, "notes", outcome.notes);
  member_at(body, "busy") = json::scalar(outcome.busy);
  member_at(body, "reachedEnd") = json::scalar(outcome.reached_end);
  member_at(body, "isBackup") = json::scalar(report.is_backup);
  if (report.is_backup) {
    add_text_list(body, "mountedFolders", report.mounted_folders);
    member_at(body, "deletedExcluded") = json::scalar(report.deleted_excluded);
    member_at(body, "allowsDeletions") = json::scalar(report.allows_deletions);
  }
  WEIR_TRY(const auto run, node_.send("POST", route_ + "/end-run", body.dump()));
  for (const auto& note : run["notes"].items)
    if (note.text.starts_with("Deleted "))
      notes_of_node_.push_back(note.text);
  return {};
}

} // namespace weir::cli
