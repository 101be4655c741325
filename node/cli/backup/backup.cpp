// backup: saves a daily folder job, and starts its first run. With --from-here, this machine makes the runs.
#include "node/cli/backup/backup.hpp"

#include "actors/collections/folder_sync/mount_table.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/text.hpp"
#include "node/cli/backup/remote_backup.hpp"
#include "node/cli/filecoin/placement.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/copies_warning.hpp"
#include "node/cli/support/path_filter.hpp"
#include "node/cli/support/shared.hpp"
#include "node/support/folder_identity.hpp"
#include "storage/import/saved_patterns.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::cli {

namespace backup_command {

/// The node may run as another user, in another folder, and reads JSON. So the patterns are expanded here.
void add_pattern(json::value& patterns, std::string_view line, const context& c, const std::string& source) {
  namespace fs = std::filesystem;
  const auto typed = (fs::path{c.argument(0)} / "").lexically_normal();
  auto pattern = expand_pattern(is_utf8(line) ? std::string{line} : latin1_to_utf8(line));
  const std::size_t start = pattern.starts_with("- ") ? 0 : pattern_mark_size(pattern);
  std::error_code ignored;
  if (typed.is_relative() && pattern.substr(start).starts_with(typed.native())
      && !fs::exists(fs::path{source} / typed, ignored))
    pattern.replace(start, typed.native().size(), (fs::path{source} / "").string());
  if (!trim_spaces(pattern).empty() && (!pattern.starts_with('#') || pattern.starts_with(ignore_file_mark)))
    patterns.items.push_back(json_string(std::move(pattern)));
}

/// Only its path is saved, so it must be the same file for every run.
result<std::string> ignore_file_pattern(const std::string& file) {
  std::error_code ignored;
  const auto path = std::filesystem::absolute(file, ignored).lexically_normal().string();
  if (!std::filesystem::is_regular_file(path, ignored) || path.starts_with("/dev/") || path.starts_with("/proc/")
      || !is_utf8(path))
    return fail(errc::usage, "--reread-ignore-file needs a regular file whose path is UTF-8.", printable(file));
  return std::string{ignore_file_mark} + path;
}

status add_exclude_fields(const context& c, const std::string& source, json::value& body) {
  const auto& given = c.given();
  const auto add_all = [&](const char* option, json::value& patterns) {
    patterns.type = json::value::kind::array;
    for (const auto& line : given.all(option))
      add_pattern(patterns, line, c, source);
  };
  if (given.has("reread-ignore-file")) {
    for (const auto& file : given.all("ignore-file")) {
      WEIR_TRY(auto pattern, ignore_file_pattern(file));
      member_at(body, "exclude").items.push_back(json_string(std::move(pattern)));
    }
    add_all("exclude", member_at(body, "exclude"));
  } else if (given.has("exclude") || given.has("ignore-file")) {
    auto& patterns = member_at(body, "exclude") = json::array();
    WEIR_CHECK(each_exclude_pattern(c, [&](std::string_view line) {
      add_pattern(patterns, line, c, source);
      return status{};
    }));
  }
  if (given.has("add-exclude"))
    add_all("add-exclude", member_at(body, "addExclude"));
  if (given.has("remove-exclude"))
    add_all("remove-exclude", member_at(body, "removeExclude"));
  return {};
}

std::string short_list(const json::value& patterns) {
  noted_paths noted;
  for (const auto& pattern : patterns.items)
    noted.add(pattern.text);
  return noted.text();
}

/// Whether the word can continue a time of day, as "pm", "UTC", "+01:00" and a second time do.
bool continues_time(const std::string& word) {
  const auto consists_of = [&word](const char* characters) {
    return word.find_first_not_of(characters) == std::string::npos;
  };
  const auto endings = split_at("am pm a.m. p.m. a.m p.m h o'clock daily utc gmt", ' ');
  std::error_code ignored;
  return std::ranges::count(endings, ascii_lower(word)) > 0 || consists_of("0123456789:+")
         || (word.size() <= 4 && word.ends_with('T') && consists_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ"))
         || (word.find('/') != std::string::npos && std::filesystem::exists("/usr/share/zoneinfo/" + word, ignored));
}

/// Says what else NAME was probably meant to be; empty if it looks like a name.
std::string mistake_in_name(const parsed& given, const std::string& source) {
  namespace fs = std::filesystem;
  const auto& name = given.arguments.at(1);
  std::error_code ignored;
  const auto folder = (fs::path{source} / "").lexically_normal().parent_path();
  const bool is_home = folder.parent_path() == "/home" || fs::equivalent(folder, expand_pattern("~/"), ignored);
  if (name.empty() || name == folder.filename() || (name == "home" && is_home))
    return {};
  const auto option = given.preceding_options.contains(1) ? given.preceding_options.at(1) : "";
  if (option.ends_with("exclude") || option == "ignore-file" || name.find('*') != std::string::npos)
    return "NAME looks like a further pattern or file of an option. Repeat the option for each, and quote wildcards.";
  if (option == "at" && continues_time(name))
    return "NAME looks like the rest of the time. Give one time in the node's time zone, as one word: 21:00 or 9pm.";
  const auto first = name.substr(0, name.find('/'));
  if (first.empty() || first == "." || first == ".." || first == "~" || fs::exists(name, ignored))
    return "NAME looks like a second folder or file, which would not be stored. Run the command once for each folder.";
  return {};
}

status check_new_name(context& c, const std::string& source) {
  const auto mistake = c.given().has("allow-name") ? "" : mistake_in_name(c.given(), source);
  if (mistake.empty())
    return {};
  bool exists = false;
  WEIR_CHECK(c.node().each("/collections", {}, [&](const json::value& each) {
    exists = each["name"].text == c.argument(1) && !each.has("access");
    return !exists;
  }));
  if (exists)
    return {};
  return fail(errc::usage, mistake + " If it is the name of the backup, pass --allow-name.", c.argument(1));
}

result<json::value> save_backup(context& c, const json::value& body, const std::string& source) {
  if (!c.given().has("on-node")) {
    auto checked = body;
    member_at(checked, "callerFolder") = json_string(folder_identity(source));
    if (auto job = c.node().send("POST", "/queue/backups", checked.dump()); job || job.error().value != "callerFolder")
      return job;
    c.note("warning: the node is too old to check that its folder is yours, and that it has all stored files.");
  }
  return c.node().send("POST", "/queue/backups", body.dump());
}

/// A backup that would be refused for its deletions is shown too, because the list is what the user must decide on.
result<int> preview(context& c, json::value body, const std::string& source, const result<json::value>& planned) {
  auto job = planned;
  if (!job && !c.given().has("allow-deletions")) {
    member_at(body, "allowDeletions") = json::scalar(true);
    if (job = save_backup(c, body, source); job)
      c.note("warning: this backup would be refused. " + planned.error().message);
  }
  if (!job)
    return planned.error();
  warn_of_dropped_excludes(c, (*job)["droppedExcludes"]);
  return preview_backup_run(c, *job);
}

result<int> run(context& c) {
  const auto& given = c.given();
  std::error_code failed;
  const auto source = c.argument(0) == "~" || c.argument(0).starts_with("~/")
                          ? expand_pattern(c.argument(0) + "/")
                          : std::filesystem::absolute(c.argument(0), failed).string();
  if (given.has("once") && !given.has("from-here"))
    return fail(errc::usage, "--once needs --from-here. To run a backup of the node now, use `weir queue run`.");
  if (given.has("reread-ignore-file") && !given.has("ignore-file"))
    return fail(errc::usage, "--reread-ignore-file needs --ignore-file FILE.");
  if (given.has("dry-run") && given.has("on-node"))
    return fail(errc::usage, "--dry-run reads DIR itself, so it cannot be combined with --on-node.");
  if (given.has("once"))
    return run_remote_backup(c, source);
  auto body = json::object({{"source", source}, {"at", given.get("at")}});
  if (given.arguments.size() > 1) {
    WEIR_CHECK(check_new_name(c, source));
    member_at(body, "name") = json_string(c.argument(1));
  }
  if (given.has("delete-excluded"))
    member_at(body, "deleteExcluded") = json::scalar(given.get("delete-excluded") == "true");
  if (given.has("ignore-ctime"))
    member_at(body, "ignoreCtime") = json::scalar(given.get("ignore-ctime") == "true");
  if (given.has("allow-empty"))
    member_at(body, "allowEmpty") = json::scalar(true);
  if (given.has("expect-every"))
    member_at(body, "expectEvery") = json_string(given.get("expect-every"));
  if (given.has("allow-deletions"))
    member_at(body, "allowDeletions") = json::scalar(true);
  if (given.has("dry-run"))
    member_at(body, "dryRun") = json::scalar(true);
  WEIR_CHECK(add_exclude_fields(c, source, body));
  if (given.has("from-here"))
    return set_up_remote_backup(c, body);
  auto saved = save_backup(c, body, source);
  if (!saved && saved.error().code == errc::forbidden)
    return fail(
        errc::forbidden,
        "Only the operator can back up a folder of the node's machine. For one of this machine, pass --from-here.");
  if (given.has("dry-run"))
    return preview(c, body, source, saved);
  WEIR_TRY(const auto job, std::move(saved));
  c.print(job,
          fill(job["at"].text.empty() ? "Backing up {source} to the collection {target}, now and then once a day."
                                      : "Backing up {source} to the collection {target}, now and every day at {at}.",
               job));
  if (job.has("movedFrom"))
    c.note(fill("The backup has moved from {movedFrom}, and keeps its settings and its history.", job));
  for (const auto& path : job["leftOut"].items)
    c.note(weir::folder_sync::left_out_note(weir::folder_sync::remark::other_file_system, printable(path.text)));
  if (!job["exclude"].items.empty())
    c.note("Excluded: " + short_list(job["exclude"]));
  warn_of_dropped_excludes(c, job["droppedExcludes"]);
  if (job["deleteExcluded"].boolean())
    c.note("Stored files that are excluded count as deleted, and their versions expire.");
  if (const auto missing = job["missingFiles"].u64().value_or(0); missing > 0)
    c.note("warning: this run deletes " + counted(missing, "stored file")
           + " that the folder lacks. Deleted files stay as versions until those expire.");
  if (const auto settings = c.node().get("/collections/" + coded(job["target"].text) + "/settings"))
    warn_of_plain_data(c, (*settings)["encryption"].text);
  c.note("Caches are left out. `weir status` shows whether the files are safe.");
  return 0;
}

} // namespace backup_command

void warn_of_dropped_excludes(context& c, const json::value& patterns) {
  if (!patterns.items.empty())
    c.note("warning: the new patterns replace the saved ones, so these no longer apply: "
           + backup_command::short_list(patterns) + ". --add-exclude keeps the saved ones.");
}

std::vector<command> backup_commands() {
  return {{"backup DIR [NAME]",
           "Back up a folder of the node's machine, or with --from-here of this one, now and every day. The collection "
           "NAME mirrors it, and keeps "
           "replaced and deleted files as versions. Caches and other file systems are left out. A run that the machine "
           "has missed is made up. Repeat the command to change the time or the excludes. With NAME, another DIR moves "
           "the backup.",
           "~ --at 02:00",
           backup_command::run,
           {{"at", "HH:MM",
             "the time of the daily run, such as 21:00 or 9pm, in the node's time zone (default: a day after the last "
             "run)"},
            expect_every_option,
            exclude_option,
            ignore_file_option,
            {"reread-ignore-file", "", "save the path of --ignore-file instead of its lines, and read it for each run"},
            {"add-exclude", "PATTERN", "add a pattern to the saved ones, which --exclude would replace", true},
            {"remove-exclude", "PATTERN", "remove a saved pattern, or an ignore file by its absolute path", true},
            {"dry-run", "", "list what a run would send and delete, and change nothing"},
            {"delete-excluded",
             "true|false",
             "delete stored files that are excluded, so that their versions expire",
             false,
             {"true", "false"}},
            {"allow-deletions", "", "start although the collection has files that DIR lacks, and delete them"},
            {"allow-empty", "", "let this one run mirror folders that have no files left"},
            {"ignore-ctime",
             "true|false",
             "trust size and modification time, where change times are not stable",
             false,
             {"true", "false"}},
            {"allow-name", "", "accept a new NAME that looks like a folder or the rest of an option"},
            {"on-node", "", "back up the node's DIR although this command sees another folder there"},
            {"from-here", "", "back up DIR of this machine with a systemd user timer; --at is then in its time zone"},
            {"once", "", "with --from-here, make one run of the backup that is set up for DIR, as its timer does"}}}};
}

} // namespace weir::cli
