#include "node/cli/backup/remote_backup.hpp"

#include "actors/model/queue/daily_time.hpp"
#include "actors/support/service/task.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/arrival_rhythm.hpp"
#include "node/cli/backup/backup.hpp"
#include "node/cli/backup/backup_watch.hpp"
#include "node/cli/collections/collections.hpp"
#include "node/cli/collections/sync/sync.hpp"
#include "node/cli/collections/sync/sync_target.hpp"
#include "node/cli/saved_login.hpp"
#include "node/cli/setup/systemd_service.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/config/default_file.hpp"
#include "node/support/backup_source.hpp"
#include "storage/hash/digest.hpp"
#include "storage/import/saved_patterns.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <ostream>
#include <sstream>

#include <fcntl.h>
#include <sys/file.h>

namespace weir::cli {

namespace remote_backup {

namespace fs = std::filesystem;

struct settings {
  std::string source;     ///< a `typed_source`
  std::string unit;       ///< the name of its timer, which is derived from its first source
  fs::path file;          ///< that has the following
  std::string collection; ///< its id, so that another login cannot send the files to another account; empty if new
  std::string at;
  std::vector<std::string> exclude;
  bool delete_excluded = false;
  std::string api, key; ///< an append-only key, and the node that it is for; empty if the timer uses the login
  bool ignore_ctime = false;
  std::string moved_from{}; ///< set while a command gives the backup another folder
};

result<settings> read_settings_file(const fs::path& file) {
  WEIR_TRY(const auto text, read_small_file(file));
  const auto saved = json::parse(text).value_or({});
  settings s{saved["source"].text, file.stem().string(), file, saved["collection"].text, saved["at"].text};
  s.api = saved["api"].text;
  s.key = saved["key"].text;
  s.delete_excluded = saved["deleteExcluded"].boolean();
  s.ignore_ctime = saved["ignoreCtime"].boolean();
  for (const auto& pattern : saved["exclude"].items)
    s.exclude.push_back(pattern.text);
  if (s.collection.empty())
    return fail(errc::invalid_argument, "The backup's settings are damaged. Remove the file, and set it up again.",
                file.string());
  return s;
}

/// The backups whose settings are in the same folder as `file`, and can be read.
std::vector<settings> saved_beside(const fs::path& file) {
  std::vector<settings> all;
  std::error_code failed;
  for (fs::directory_iterator at{file.parent_path(), failed}; !failed && at != end(at); at.increment(failed))
    if (auto s = at->path().extension() == ".json" ? read_settings_file(at->path()) : fail(errc::not_found))
      all.push_back(*std::move(s));
  return all;
}

void move_source(settings& s, const std::string& source) {
  for (auto& pattern : s.exclude)
    pattern = moved_pattern(pattern, s.source, source);
  s.source = source;
}

/// Those of a new backup if the folder has none. A path with a link replaces another path of the same folder.
result<settings> load(const std::string& folder) {
  constexpr std::size_t hash_digits = 12;
  settings made{typed_source(folder).string()};
  WEIR_TRY(const auto config, default_config_file());
  std::error_code ignored;
  for (made.unit = made.source; made.file.empty() || fs::exists(made.file, ignored);) { // a moved backup keeps its name
    if (!made.file.empty())
      WEIR_CHECK(read_settings_file(made.file));
    made.unit = "weir-backup-" + to_hex(sha2_256(as_bytes(made.unit))).substr(0, hash_digits);
    made.file = config.parent_path() / "backups" / (made.unit + ".json");
  }
  auto all = saved_beside(made.file);
  if (const auto same = std::ranges::find(all, made.source, &settings::source); same != all.end())
    return *same;
  const auto other =
      std::ranges::find_if(all, [&](const settings& s) { return fs::equivalent(s.source, made.source, ignored); });
  if (other != all.end() && fs::canonical(made.source, ignored) != made.source)
    move_source(*other, made.source);
  return other != all.end() ? *other : made;
}

/// Takes the settings and the timer of this machine's backup to the named collection, if it has one.
void adopt_named_backup(context& c, settings& s, const std::string& name) {
  const auto all = s.collection.empty() && !name.empty() ? saved_beside(s.file) : std::vector<settings>{};
  const auto named = all.empty() ? json::value{} : folder_sync::read_settings(c, name).value_or({});
  if (const auto found = std::ranges::find(all, named["id"].text, &settings::collection); found != all.end()) {
    const auto source = std::exchange(s, *found).source;
    s.moved_from = s.source;
    move_source(s, source);
  }
}

json::value to_json(const settings& s) {
  return json::object({{"source", s.source},
                       {"collection", s.collection},
                       {"at", s.at},
                       {"exclude", json::array_of(s.exclude)},
                       {"deleteExcluded", s.delete_excluded},
                       {"ignoreCtime", s.ignore_ctime}});
}

/// As HH:MM. Without a text it is the present time, at which this machine is evidently on.
result<std::string> daily_time(const std::string& text) {
  const auto now = std::time(nullptr);
  std::tm local{};
  ::localtime_r(&now, &local);
  int minutes = (local.tm_hour * 60) + local.tm_min;
  if (!text.empty()) {
    WEIR_TRY(minutes, queue::parse_time_of_day(text));
  }
  return queue::time_of_day_text(minutes);
}

status apply_request(settings& s, const json::value& wanted) {
  WEIR_TRY(s.at, daily_time(wanted["at"].text.empty() ? s.at : wanted["at"].text));
  s.delete_excluded = wanted.has("deleteExcluded") ? wanted["deleteExcluded"].boolean() : s.delete_excluded;
  s.ignore_ctime = wanted.has("ignoreCtime") ? wanted["ignoreCtime"].boolean() : s.ignore_ctime;
  if (wanted.has("exclude"))
    s.exclude.clear();
  const auto patterns = [&](const char* field) {
    std::vector<std::string> found;
    for (const auto& pattern : wanted[field].items)
      found.push_back(with_source_spelling(pattern.text, s.source));
    return found;
  };
  std::ranges::copy(patterns("exclude"), std::back_inserter(s.exclude));
  WEIR_CHECK(edit_saved_patterns(s.exclude, patterns("removeExclude"), patterns("addExclude")));
  ignore_rules scratch;
  WEIR_CHECK(add_saved_patterns(scratch, s.exclude, s.source));
  return wanted.has("expectEvery") ? to_status(arrival_rhythm::parse(wanted["expectEvery"].text)) : status{};
}

/// The command line of `weir sync` that mirrors the folder as a backup does.
parsed sync_arguments(const context& c, const settings& s, std::initializer_list<const char*> switches) {
  parsed made{{s.source, s.collection}, {{"exclude", s.exclude}}};
  for (const char* name : {"delete", "exclude-caches", "one-file-system"})
    made.options[name] = {""};
  for (const char* name : switches)
    made.options[name] = {""};
  if (s.ignore_ctime)
    made.options["ignore-ctime"] = {""};
  for (const auto& common : common_options())
    if (c.given().has(common.name))
      made.options[common.name] = c.given().all(common.name);
  return made;
}

/// A backup deletes what its folder lacks, so it takes over a collection only if that loses nothing.
status check_takeover(context& c, const settings& s, const json::value& collection, bool is_named) {
  const auto& name = collection["name"].text;
  if (collection["entries"].u64() == 0U || c.given().has("allow-deletions"))
    return {};
  if (!is_named)
    return fail(errc::already_exists,
                "A collection of this name has files. Give its name to continue it from this folder, or another name.",
                name);
  const auto sync = sync_command();
  std::ostringstream unused;
  context preview{sync, sync_arguments(c, s, {"dry-run", "force", "allow-empty"}), unused, unused};
  WEIR_TRY(const auto missing, folder_sync::find_deletions(preview));
  if (missing.size() <= (s.moved_from.empty() ? 0 : collection["entries"].u64().value_or(0) / 2))
    return {};
  return fail(errc::precondition,
              "The folder lacks " + std::to_string(missing.size()) + " of the collection's files, such as " + missing[0]
                  + ". A backup would delete them, and their versions would expire. "
                    "Restore them, give another name, or pass --allow-deletions.",
              name);
}

/// Returns the collection with versions and a rhythm, and sets its id in `s`. A rhythm that it has stays, unless
/// `wanted` has one.
result<json::value> prepare_collection(context& c, settings& s, const json::value& wanted) {
  const auto is_missing = [](const result<json::value>& r) { return !r && r.error().code == errc::not_found; };
  const bool is_named = !wanted["name"].text.empty();
  const auto name = is_named ? wanted["name"].text : default_backup_name(s.source);
  auto found = folder_sync::read_settings(c, is_named || s.collection.empty() ? name : s.collection);
  if (is_missing(found))
    found = folder_sync::read_settings(c, name);
  const auto rhythm = wanted.has("expectEvery") ? wanted["expectEvery"].text : "3d"; // a weekend off is no alarm
  if (is_missing(found)) {
    WEIR_CHECK(folder_sync::check_new_collection(c, name));
    const auto request = json::object({{"name", name}, {"versions", true}, {"expectEvery", rhythm}});
    found = c.node().send("POST", "/collections", request.dump());
  }
  WEIR_TRY(auto collection, std::move(found));
  const bool is_same = std::exchange(s.collection, collection["id"].text) == collection["id"].text;
  if (!is_same || !s.moved_from.empty())
    WEIR_CHECK(check_takeover(c, s, collection, is_named));
  auto change = json::object();
  if (collection["versioning"].text != "on")
    member_at(change, "versions") = json::scalar(true);
  const auto stated = arrival_rhythm::parse(collection["expectEvery"].text).value_or({});
  if ((wanted.has("expectEvery") || !stated.is_stated()) && arrival_rhythm::parse(rhythm).value_or({}) != stated)
    member_at(change, "expectEvery") = json_string(rhythm);
  if (change.members.empty())
    return collection;
  auto changed = c.node().send("PATCH", "/collections/" + s.collection, change.dump());
  if (changed || changed.error().code != errc::forbidden)
    return changed;
  if (change.has("versions"))
    return fail(errc::forbidden,
                "The collection keeps no versions, which this key cannot change. Give another name, "
                "or run `weir collection change NAME --versions` with a full key.",
                name);
  c.note("warning: this key cannot change how often the node expects a run. With a full key, run `weir collection "
         "change "
         + name + " --expect-every " + rhythm + "`.");
  return collection;
}

/// Unless the command names a token or another node. Call it before the first request.
void use_saved_key(context& c, const settings& s) {
  const auto given_or = [&c](const char* option, const char* variable) {
    const char* value = std::getenv(variable);
    return c.given().get(option, value != nullptr ? value : "");
  };
  const auto api = given_or("api", "WEIR_API");
  if (s.key.empty() || !given_or("token", "WEIR_TOKEN").empty() || (!api.empty() && base_of(api) != s.api))
    return;
  c.given().options["api"] = {s.api};
  c.given().options["token"] = {s.key};
}

/// The timer has neither this command's options nor its environment, and its unit gets no secret. An append-only key
/// goes into the settings.
result<std::vector<std::string>> timer_arguments(context& c, settings& s) {
  const auto api = c.node().base();
  const auto login = read_saved_login().value_or({});
  const bool is_saved = login && login->api == api;
  const char* variable = std::getenv("WEIR_TOKEN");
  const auto token = c.given().get("token", variable != nullptr ? variable : "");
  std::vector<std::string> words{"backup", s.source, "--from-here", "--once"};
  s.api = s.key = {};
  if (!token.empty() && token != (is_saved ? login->token : default_token(api))) {
    WEIR_TRY(const auto session, c.node().get("/session"));
    if (!session["appendOnly"].boolean())
      return fail(errc::usage, "The timer cannot use --token or WEIR_TOKEN, unless that is an append-only key. Get one "
                               "with `weir user key new me --level append`, or save a login with `weir user login NAME "
                               "--save` and repeat the command without the token.");
    s.api = api;
    s.key = token;
    return words;
  }
  if (!is_saved && (login || api != base_of(default_api_address().value_or(""))))
    words.insert(words.end(), {"--api", api});
  return words;
}

result<int> run_once(context& c, const settings& s) {
  WEIR_TRY(const auto lock, open_descriptor(fs::path{s.file}.replace_extension(".lock"), O_RDWR | O_CREAT, 0600));
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    c.note("Another run of this backup is under way, so none was started.");
    return 0;
  }
  if (const auto found = folder_sync::read_settings(c, s.collection); !found)
    return found.error().code != errc::not_found
               ? found.error()
               : fail(errc::not_found,
                      "The backup's collection was removed, or belongs to another login. Log in as "
                      "before, or repeat `weir backup DIR --from-here` to start a new one.",
                      s.source);
  auto arguments = sync_arguments(c, s, {});
  if (s.delete_excluded)
    arguments.options["delete-excluded"] = {""};
  if (c.given().has("allow-deletions") || c.given().has("allow-empty"))
    arguments.options["force"] = {""};
  if (c.given().has("allow-empty"))
    arguments.options["allow-empty"] = {""};
  const auto sync = sync_command();
  context run{sync, std::move(arguments), c.out(), c.err()};
  return folder_sync::run(run, true);
}

result<int> preview(context& c, const settings& s, const std::string& name) {
  auto job = to_json(s);
  member_at(job, "target") = json_string(!name.empty()          ? name
                                         : s.collection.empty() ? default_backup_name(s.source)
                                                                : s.collection);
  return preview_backup_run(c, job);
}

} // namespace remote_backup

json::value read_remote_backup(const std::string& source) {
  const auto s = remote_backup::load(source);
  if (!s || s->collection.empty())
    return {};
  auto job = remote_backup::to_json(*s);
  for (const char* name : {"excludeCaches", "oneFileSystem"})
    member_at(job, name) = json::scalar(true);
  return job;
}

result<int> preview_backup_run(context& c, const json::value& job) {
  remote_backup::settings s{.source = job["source"].text, .collection = job["target"].text};
  s.ignore_ctime = job["ignoreCtime"].boolean();
  for (const auto& pattern : job["exclude"].items)
    s.exclude.push_back(pattern.text);
  if (!s.exclude.empty())
    c.note(fill("Patterns: {exclude:list}", job));
  auto arguments = remote_backup::sync_arguments(c, s, {"dry-run", "force", "versions"});
  if (job["deleteExcluded"].boolean())
    arguments.options["delete-excluded"] = {""};
  const auto sync = sync_command();
  context run{sync, std::move(arguments), c.out(), c.err()};
  return folder_sync::run(run, true);
}

result<int> set_up_remote_backup(context& c, const json::value& wanted) {
  if (c.given().has("on-node"))
    return fail(errc::usage, "Give only one of --from-here and --on-node.");
  WEIR_TRY(auto s, remote_backup::load(wanted["source"].text));
  if (std::error_code ignored; !std::filesystem::is_directory(s.source, ignored) || !is_utf8(s.source))
    return fail(errc::invalid_argument, "DIR must be a folder whose path is UTF-8.", printable(c.argument(0)));
  WEIR_CHECK(check_outside_data_folders(s.source));
  remote_backup::adopt_named_backup(c, s, wanted["name"].text);
  auto dropped = wanted.has("exclude") ? s.exclude : std::vector<std::string>{};
  WEIR_CHECK(remote_backup::apply_request(s, wanted));
  remote_backup::use_saved_key(c, s);
  std::erase_if(dropped, [&s](const std::string& pattern) { return std::ranges::count(s.exclude, pattern) > 0; });
  warn_of_dropped_excludes(c, json::array_of(dropped));
  if (c.given().has("dry-run"))
    return remote_backup::preview(c, s, wanted["name"].text);
  WEIR_TRY(const auto arguments, remote_backup::timer_arguments(c, s));
  WEIR_TRY(const auto collection, remote_backup::prepare_collection(c, s, wanted));
  auto shown = remote_backup::to_json(s);
  auto saved = shown;
  if (!s.key.empty()) {
    member_at(saved, "api") = json_string(s.api);
    member_at(saved, "key") = json_string(s.key);
    c.note("The append-only key is kept in " + s.file.string() + ", which only you can read.");
  }
  WEIR_CHECK(write_private_file(s.file, saved.dump() + "\n"));
  const auto timer = has_user_manager() ? start_user_timer(c, {s.unit, s.at, arguments})
                                        : status{fail(errc::precondition, "This user has no systemd.")};
  member_at(shown, "target") = collection["name"];
  member_at(shown, "expectEvery") = collection["expectEvery"];
  member_at(shown, "timer") = json_string(timer ? s.unit + ".timer" : "");
  c.print(shown, fill(timer ? "Backing up {source} to the collection {target}, now and every day at {at}."
                            : "Backing up {source} to the collection {target}.",
                      shown));
  if (!s.moved_from.empty())
    c.note("The backup has moved from " + s.moved_from + ", and keeps its settings and its history.");
  if (timer)
    c.note("`journalctl --user -u " + s.unit + "` shows the daily runs.");
  c.note(fill("The node expects a run every {expectEvery}. If this machine is off for longer, pass --expect-every.",
              shown));
  c.out().flush();
  WEIR_TRY(const int code, remote_backup::run_once(c, s));
  if (timer)
    return code;
  return fail(errc::precondition, "The first run has ended, but no further one is planned. " + timer.error().message
                                      + " Let cron run `weir " + join_with(arguments, " ") + "` every day.");
}

result<int> run_remote_backup(context& c, const std::string& source) {
  for (const char* name : {"at", "expect-every", "exclude", "ignore-file", "add-exclude", "remove-exclude",
                           "delete-excluded", "ignore-ctime", "on-node"})
    if (c.given().has(name) || c.given().arguments.size() > 1)
      return fail(errc::usage, "--once uses the saved settings. To change them, repeat the command without --once.");
  WEIR_TRY(const auto s, remote_backup::load(source));
  if (s.collection.empty())
    return fail(errc::not_found, "This folder has no backup. Set one up with `weir backup DIR --from-here`.", s.source);
  remote_backup::use_saved_key(c, s);
  if (c.given().has("dry-run"))
    return remote_backup::preview(c, s, {});
  auto outcome = remote_backup::run_once(c, s);
  const bool is_outage = !outcome && folder_sync::is_outage(outcome.error());
  const watched_backup watched{s.source, s.collection, std::filesystem::path{s.file}.replace_extension(".told")};
  report_backup_trouble(c, watched, to_status(outcome), is_outage);
  if (!is_outage)
    return outcome;
  c.fail(outcome.error());
  return retry_later_status;
}

} // namespace weir::cli
