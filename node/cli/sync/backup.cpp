// backup: saves a daily folder job, and starts its first run.
#include "node/cli/sync/backup.hpp"

#include "actors/folder_sync/mount_table.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/text.hpp"
#include "node/cli/commands/add_tree.hpp"
#include "node/cli/commands/api_command.hpp"
#include "node/cli/commands/copies_warning.hpp"
#include "node/cli/commands/path_filter.hpp"

#include <filesystem>

namespace weir::cli {

namespace backup_command {

/// The node may run as another user, in another folder, and reads JSON. So the patterns are expanded here.
result<json::value> exclude_patterns(const context& c, const std::string& source) {
  namespace fs = std::filesystem;
  const auto typed = (fs::path{c.argument(0)} / "").lexically_normal();
  auto patterns = json::array();
  WEIR_CHECK(each_exclude_pattern(c, [&](std::string_view line) {
    auto pattern = expand_pattern(is_utf8(line) ? std::string{line} : latin1_to_utf8(line));
    const std::size_t start = pattern.starts_with('!') ? 1 : 0;
    std::error_code ignored;
    if (typed.is_relative() && pattern.substr(start).starts_with(typed.native()) && !fs::exists(typed / typed, ignored))
      pattern.replace(start, typed.native().size(), (fs::path{source} / "").string());
    if (!trim_spaces(pattern).empty() && !pattern.starts_with('#'))
      patterns.items.push_back(json_string(std::move(pattern)));
    return status{};
  }));
  return patterns;
}

result<int> run(context& c) {
  const auto& given = c.given();
  std::error_code failed;
  const auto source = c.argument(0) == "~" || c.argument(0).starts_with("~/")
                          ? expand_pattern(c.argument(0) + "/")
                          : std::filesystem::absolute(c.argument(0), failed).string();
  auto body = json::object({{"source", source}, {"at", given.get("at")}});
  if (given.arguments.size() > 1)
    member_at(body, "name") = json_string(c.argument(1));
  if (given.has("exclude") || given.has("ignore-file")) {
    WEIR_TRY(auto patterns, exclude_patterns(c, source));
    member_at(body, "exclude") = std::move(patterns);
  }
  WEIR_TRY(const auto job, c.node().send("POST", "/queue/backups", body.dump()));
  c.print(job,
          fill(job["at"].text.empty() ? "Backing up {source} to the collection {target}, now and then once a day."
                                      : "Backing up {source} to the collection {target}, now and every day at {at}.",
               job));
  for (const auto& path : job["leftOut"].items)
    c.note(weir::folder_sync::left_out_note(weir::folder_sync::remark::other_file_system, printable(path.text)));
  if (!job["exclude"].items.empty())
    c.note(fill("Excluded: {exclude:list}", job));
  if (const auto settings = c.node().get("/collections/" + coded(job["target"].text) + "/settings"))
    warn_of_plain_data(c, (*settings)["encryption"].text);
  c.note("Caches are left out. `weir status` shows whether the files are safe.");
  return 0;
}

} // namespace backup_command

std::vector<command> backup_commands() {
  return {{"backup DIR [NAME]",
           "Back up a folder of the node's machine now and every day. The collection NAME mirrors it, and keeps "
           "replaced and deleted files as versions. Caches and other file systems are left out. A run that the machine "
           "has missed is made up. Repeat the command to change the time or the excludes.",
           "~ --at 02:00",
           backup_command::run,
           {{"at", "HH:MM", "the time of the daily run, in the node's time zone (default: a day after the last run)"},
            exclude_option,
            ignore_file_option}}};
}

} // namespace weir::cli
