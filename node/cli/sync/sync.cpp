// sync: makes a collection match a folder.
#include "actors/folder_sync/target_name.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/units.hpp"
#include "node/cli/commands/add_tree.hpp"
#include "node/cli/commands/collections.hpp"
#include "node/cli/commands/copies_warning.hpp"
#include "node/cli/commands/encryption.hpp"
#include "node/cli/commands/path_filter.hpp"
#include "node/cli/commands/run_recorder.hpp"
#include "node/cli/sync/sync_sender.hpp"
#include "node/cli/trees/tree_reads.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::cli::folder_sync {

struct sync_totals {
  std::uint64_t files = 0, bytes = 0, updated = 0, deleted = 0;
};

/// Avoids the cost of the collection's verdict, unless the node is of an earlier release and lacks the route.
result<json::value> read_settings(context& c, const std::string& name) {
  const auto route = "/collections/" + coded(name);
  auto found = c.node().get(route + "/settings");
  return !found && found.error().code == errc::not_found ? c.node().get(route) : found;
}

struct destination {
  std::string name, folder;
  result<json::value> settings;
};

destination find_destination(context& c) {
  constexpr std::string_view s3_prefix = "s3://";
  destination to{c.argument(1), c.given().get("to"), read_settings(c, c.argument(1))};
  if (!to.settings && to.settings.error().code == errc::not_found && to.name.starts_with(s3_prefix)) {
    const auto [bucket, path] = take_apart(to.name.substr(s3_prefix.size()));
    to.name = bucket;
    to.folder = path.empty() ? to.folder : path + "/" + to.folder;
    to.settings =
        bucket.empty() ? fail(errc::usage, "Give the name of the collection after s3://.") : read_settings(c, bucket);
  }
  to.folder += to.folder.empty() || to.folder.ends_with('/') ? "" : "/";
  return to;
}

/// Creates or changes the collection, unless this is a dry run.
result<sync_target> prepare_target(context& c) {
  const auto& given = c.given();
  const bool dry_run = given.has("dry-run");
  WEIR_TRY(const auto encryption, chosen_encryption(c));
  auto to = find_destination(c);
  const auto& name = to.name;
  auto& found = to.settings;
  sync_target target{{}, to.folder};
  const auto is_missing = [&found] { return !found && found.error().code == errc::not_found; };
  if (!target.folder.empty() && !is_safe_path(target.folder.substr(0, target.folder.size() - 1)))
    c.note("warning: '" + target.folder + "' is not a plain relative path, so `weir get " + name + "` leaves it out.");
  target.keeps_versions = given.has("versions");
  const auto has_collection = [&c](const std::string& other) -> result<bool> {
    const auto settings = read_settings(c, other);
    return settings || !is_outage(settings.error()) ? result<bool>{settings.ok()} : settings.error();
  };
  if (is_missing())
    WEIR_CHECK(weir::folder_sync::check_new_target(name, has_collection));
  if (is_missing() && name.find('/') != std::string::npos)
    c.note("note: the name of the new collection is '" + name + "'. For a folder of a collection, pass --to PATH.");
  const auto choice = encryption.empty() && found ? (*found)["encryption"].text : encryption;
  target.is_encrypted =
      choice == "on" || (choice != "off" && c.node().get("/encryption").value_or({})["encrypt"].boolean());
  if (!target.is_encrypted)
    warn_of_plain_data(c, choice);
  if (is_missing() && dry_run)
    return target;
  if (is_missing()) {
    auto settings = json::object({{"name", name}});
    if (encryption == "on") // an append-only key cannot change it afterwards
      member_at(settings, "encryption") = json_string(encryption);
    found = c.node().send("POST", "/collections", settings.dump());
  }
  WEIR_TRY(const auto collection, std::move(found));
  target.route = "/collections/" + collection["id"].text;
  target.has_modes = collection.has("versioning");
  if (collection["versioning"].text == "on")
    target.keeps_versions = true;
  else if (target.keeps_versions && !dry_run)
    WEIR_CHECK(c.node().send("PATCH", target.route, R"({"versions":true})"));
  if (!dry_run && !encryption.empty() && collection["encryption"].text != encryption) {
    WEIR_CHECK(c.node().send("PATCH", target.route, one_member("encryption", encryption)));
    if (encryption == "on" && collection["entries"].u64().value_or(0) != 0)
      c.note("Files that the collection already has are not changed. `weir reencrypt` encrypts them.");
  }
  if (const auto storage = c.given().get("storage");
      !dry_run && !storage.empty() && collection["storage"].text != storage) {
    WEIR_CHECK(c.node().send("PATCH", target.route, one_member("storage", storage)));
    if (collection["entries"].u64().value_or(0) != 0)
      c.note("Files that the collection already has keep their kind of storage.");
  }
  return target;
}

/// Whether only the mode or the time of a file has changed.
bool is_update(const planned_file& f) {
  return !f.is_parent && !f.is_restamped && f.source == f.path;
}

bool is_moved(const planned_file& f) {
  return f.source != f.path;
}

template <class Items, class Predicate>
std::uint64_t count_of(const Items& items, Predicate predicate) {
  return static_cast<std::uint64_t>(std::ranges::count_if(items, predicate));
}

sync_totals list_plan(context& c, const sync_plan& plan) {
  sync_totals totals{.updated = count_of(plan.copies, is_update)};
  const auto show = [&c](const std::string& text, std::uint64_t& count) {
    ++count;
    if (!c.json())
      c.line(text);
  };
  for (const auto& f : plan.files) {
    totals.bytes += f.size;
    if (!f.is_parent)
      show(f.path, totals.files);
  }
  for (const auto& f : plan.copies)
    if (is_moved(f))
      show(f.path, totals.files);
  for (const auto& path : plan.extra_paths)
    if (!path.ends_with('/'))
      show("delete " + path, totals.deleted);
  return totals;
}

/// Copies come first, while their sources are unchanged, and deletions last.
result<sync_totals> apply_plan(context& c, const sync_target& target, sync_plan& plan) {
  progress bar{c.err(), error_is_terminal() && !c.json()};
  sync_sender sender{c.node(), target, bar};
  WEIR_TRY(const auto not_copied, sender.copy(plan.copies));
  plan.unchanged -= count_of(not_copied, [](const planned_file& f) { return !f.is_parent && !is_moved(f); });
  plan.files.insert(plan.files.end(), not_copied.begin(), not_copied.end());
  if (!plan.files.empty()) {
    std::uint64_t bytes = 0;
    for (const auto& f : plan.files)
      bytes += f.size;
    const auto files = count_of(plan.files, [](const planned_file& f) { return !f.is_parent; });
    bar.start(counted(files, "file"), bytes);
    WEIR_CHECK(sender.send(plan.files));
    if (files > 0)
      bar.finish();
  }
  sync_totals totals{sender.sent_files() + count_of(plan.copies, is_moved) - count_of(not_copied, is_moved),
                     sender.sent_bytes(), count_of(plan.copies, is_update) - count_of(not_copied, is_update)};
  if (sender.grown().count > 0)
    c.note("warning: these files grew while they were read, and are stored up to their earlier length: "
           + sender.grown().text());
  WEIR_TRY(totals.deleted, sender.remove(plan.extra_paths));
  plan.failures.insert(plan.failures.end(), sender.failures().begin(), sender.failures().end());
  return totals;
}

int report(context& c, const sync_plan& plan, const sync_totals& totals) {
  const bool dry_run = c.given().has("dry-run");
  json::value summary;
  member_at(summary, "files") = json::scalar(totals.files);
  member_at(summary, "bytes") = json::scalar(totals.bytes);
  member_at(summary, "unchanged") = json::scalar(plan.unchanged);
  auto text = (dry_run ? "would send " : "sent ") + counted(totals.files, "file")
              + fill(" ({bytes:size}); {unchanged} unchanged", summary);
  if (totals.updated > 0)
    text += ", " + std::to_string(totals.updated) + " of them with new metadata";
  if (c.given().has("delete")) {
    member_at(summary, "deleted") = json::scalar(totals.deleted);
    text += (dry_run ? "; would delete " : "; deleted ") + std::to_string(totals.deleted);
  }
  if (plan.skipped_links > 0)
    text += "; " + counted(plan.skipped_links, "link") + " skipped";
  if (!plan.failures.empty()) {
    auto& failed = member_at(summary, "failed") = json::array();
    for (const auto& e : plan.failures) {
      c.note("not stored: " + e.value + ": " + e.message);
      failed.items.push_back(json::object({{"path", e.value}, {"message", e.message}}));
    }
    text += "; " + counted(plan.failures.size(), "path") + " not stored";
  }
  c.print(summary, text);
  return plan.failures.empty() ? 0 : 1;
}

/// Runs and attributes came with the same release, and a cluster records a run only if all its members have that.
status begin_run(context& c, sync_target& target, run_recorder& recorder) {
  WEIR_CHECK(target.with_retries([&]() -> status {
    WEIR_TRY(target.mount_points, recorder.read_mount_points());
    return {};
  }));
  if (c.given().has("dry-run")) {
    target.has_attributes = target.route.empty() || c.node().get(target.route + "/runs?limit=1").ok();
    return {};
  }
  const auto top = read_top_attributes(c.argument(0));
  if (!top.dropped.empty())
    c.note("warning: some extended attributes of " + printable(c.argument(0)) + " are not stored.");
  const auto mounted = weir::folder_sync::entered_mount_points({c.argument(0), limits_of(c)});
  WEIR_CHECK(target.with_retries([&] { return recorder.begin(c.given().has("delete"), top.text, mounted); }));
  target.has_attributes = recorder.is_recorded();
  return {};
}

result<sync_totals> plan_and_apply(context& c, const sync_target& target, const ignore_rules& excluded,
                                   run_recorder& recorder, sync_plan& plan) {
  WEIR_TRY(plan, make_plan(c, target, excluded));
  if (!c.given().has("force"))
    WEIR_CHECK(target.with_retries([&] { return recorder.check_deletion(plan.extra_files(), plan.existing); }));
  return c.given().has("dry-run") ? list_plan(c, plan) : apply_plan(c, target, plan);
}

/// A disk that is not mounted must count as a failed run. Creates no collection.
void record_missing_source(context& c) {
  const auto [name, folder, found] = find_destination(c);
  if (!found)
    return;
  run_recorder recorder{c.node(), "/collections/" + (*found)["id"].text, c.argument(0), folder};
  if (recorder.begin(false))
    (void)recorder.end({}, {}, "The source is not a folder. Its disk may not be mounted.");
}

result<int> run(context& c) {
  if (std::error_code ignored; !std::filesystem::is_directory(c.argument(0), ignored)) {
    if (!c.given().has("dry-run"))
      record_missing_source(c);
    return fail(errc::invalid_argument, "The first argument must be a folder.", printable(c.argument(0)));
  }
  WEIR_CHECK(check_outside_data_folders(c.argument(0))); // before the collection is created
  WEIR_TRY(const auto excluded, exclude_rules(c, c.argument(0)));
  WEIR_TRY(const auto retry_for, parse_seconds(c.given().get("retry-for", "2m")));
  WEIR_TRY(auto target, prepare_target(c));
  target.retry_for = std::chrono::seconds{std::min<std::uint64_t>(retry_for, UINT32_MAX)};
  run_recorder recorder{c.node(), target.route, c.argument(0), target.folder};
  WEIR_CHECK(begin_run(c, target, recorder));
  sync_plan plan;
  const auto done = plan_and_apply(c, target, excluded, recorder, plan);
  if (!done) {
    if (!is_outage(done.error()))
      (void)recorder.end({}, plan.failures, failure_of({}, done.error()).message);
    return done.error();
  }
  const auto& totals = *done;
  WEIR_CHECK(target.with_retries([&] {
    return recorder.end({totals.files, totals.bytes, plan.unchanged, totals.deleted}, plan.failures, {},
                        plan.mount_points);
  }));
  return report(c, plan, totals);
}

} // namespace weir::cli::folder_sync

namespace weir::cli {

command sync_command() {
  return {"sync DIR COLLECTION",
          "Upload the new and changed files of a folder to a collection, which is created if needed. Modes, times and "
          "symbolic links are recorded, and an interrupted large file is resumed. Files that cannot be stored are "
          "named, and the exit status is then 1. The files get deals, which are public unless they are encrypted.",
          "~/Pictures photos",
          folder_sync::run,
          {{"to", "PATH", "put the files below this folder of the collection"},
           {"delete", "", "delete the entries that the folder no longer has, except excluded ones"},
           {"allow-empty", "", "let --delete mirror a folder that has no files left, as an unmounted disk has none"},
           {"force", "", "let --delete remove most files although an earlier run had another source"},
           {"versions", "", "make the collection keep replaced and deleted files from now on"},
           {"checksum", "", "compare the bytes of every file, even if its times are unchanged"},
           {"ignore-ctime", "", "trust size and modification time, where change times or inodes are not stable"},
           {"retry-for", "DURATION", "how long to retry when the node stops answering (default: 2m)"},
           {"encrypt", "", "encrypt what is uploaded into the collection from now on"},
           {"no-encrypt", "", "do not encrypt what is uploaded into the collection from now on"},
           {"storage", "KIND", "the kind of the copies of what is uploaded from now on", false, {"market", "warm"}},
           exclude_option,
           ignore_file_option,
           {"exclude-caches", "", "leave out folders that are named .cache or have a CACHEDIR.TAG"},
           {"one-file-system", "", "leave out the other file systems that are mounted below DIR, and name each"},
           {"dry-run", "", "list what would be sent and deleted, and change nothing"}}};
}

} // namespace weir::cli
