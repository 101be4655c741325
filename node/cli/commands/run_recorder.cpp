#include "node/cli/commands/run_recorder.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/ids.hpp"
#include "messages/types/text.hpp"
#include "node/cli/commands/api_command.hpp"
#include "storage/datasets/name_escape.hpp"

#include <filesystem>
#include <sys/utsname.h>

namespace weir::cli {

namespace {

std::string as_utf8_text(const std::string& text) {
  return is_utf8(text) ? text : datasets::escape_name(text);
}

status ignore_earlier_release(const result<json::value>& answer) {
  if (answer || answer.error().code == errc::not_found || answer.error().code == errc::unsupported)
    return {};
  return answer.error();
}

void add_mount_points(json::value& body, const std::vector<std::string>& paths) {
  auto& listed = member_at(body, "mountPoints") = json::array();
  for (const auto& path : paths)
    listed.items.push_back(json_string(path));
}

} // namespace

run_recorder::run_recorder(client& node, std::string route, const std::string& source, std::string folder)
    : node_{node}, route_{std::move(route)}, folder_{std::move(folder)}, key_{make_uuid()} {
  if (utsname machine{}; uname(&machine) == 0)
    host_ = as_utf8_text(machine.nodename);
  std::error_code failed;
  const auto resolved = std::filesystem::canonical(source, failed);
  source_ = as_utf8_text(failed ? source : resolved.string());
}

result<std::optional<run_recorder::path_list>> run_recorder::read_mount_points() {
  std::optional<path_list> paths;
  if (route_.empty())
    return paths;
  const query asked{{"host", host_}, {"source", source_}, {"folder", folder_}};
  const auto found = node_.get(route_ + "/mount-points" + query_text(asked));
  WEIR_CHECK(ignore_earlier_release(found));
  takes_mount_points_ = found.ok();
  if (found && (*found)["known"].boolean()) {
    paths.emplace();
    for (const auto& path : (*found)["mountPoints"].items)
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
  if (takes_mount_points_)
    add_mount_points(body, mount_points);
  const auto run = node_.send("POST", route_ + "/runs", body.dump());
  if (run)
    number_ = (*run)["number"].u64().value_or(0);
  return ignore_earlier_release(run);
}

status run_recorder::check_deletion(std::uint64_t deleting, std::uint64_t existing) {
  if (route_.empty() || deleting == 0)
    return {};
  const query asked{{"host", host_},
                    {"source", source_},
                    {"folder", folder_},
                    {"deleting", std::to_string(deleting)},
                    {"existing", std::to_string(existing)}};
  return ignore_earlier_release(node_.get(route_ + "/check-deletion" + query_text(asked)));
}

status run_recorder::end(const run_counts& counts, const std::vector<error>& failures, const std::string& problem,
                         const std::optional<path_list>& mount_points) {
  constexpr std::size_t max_sent_failures = 10;
  if (number_ == 0)
    return {};
  auto listed = json::array();
  for (const auto& e : std::span{failures}.first(std::min(failures.size(), max_sent_failures)))
    listed.items.push_back(json::object({{"path", as_utf8_text(e.value)}, {"message", as_utf8_text(e.message)}}));
  auto body = json::object({{"run", number_},
                            {"files", counts.files},
                            {"bytes", counts.bytes},
                            {"unchanged", counts.unchanged},
                            {"deleted", counts.deleted},
                            {"failed", failures.size()},
                            {"failures", listed},
                            {"problem", as_utf8_text(problem)}});
  if (takes_mount_points_ && mount_points)
    add_mount_points(body, *mount_points);
  WEIR_CHECK(node_.send("POST", route_ + "/end-run", body.dump()));
  return {};
}

} // namespace weir::cli
