// sync: makes a collection match a folder.
#include "node/cli/collections/sync/sync.hpp"

#include "actors/collections/folder_sync/sync_executor.hpp"
#include "actors/collections/folder_sync/target_name.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/arrival_rhythm.hpp"
#include "messages/types/units.hpp"
#include "node/cli/collections/collections.hpp"
#include "node/cli/collections/sync/remote_sink.hpp"
#include "node/cli/collections/sync/run_recorder.hpp"
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/filecoin/placement.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/store/downloads/tree_reads.hpp"
#include "node/cli/support/collection_owner.hpp"
#include "node/cli/support/copies_warning.hpp"
#include "node/cli/support/path_filter.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/import/folder_walker.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::cli::folder_sync {

using weir::folder_sync::remark;
using weir::folder_sync::run_notes;
using weir::folder_sync::sync_executor;

bool names_other_owner(context& c) {
  return c.given().has("owner") && c.given().get("owner") != owner_of_caller(c.node()).value_or({});
}

/// Avoids the cost of the collection's verdict.
result<json::value> read_settings(context& c, const std::string& name) {
  WEIR_TRY(const auto id, names_other_owner(c) ? find_collection_id(c, name) : name);
  return c.node().get("/collections/" + coded(id) + "/settings");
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

status check_new_collection(context& c, const std::string& name) {
  return weir::folder_sync::check_new_target(name, [&c](const std::string& other) -> result<bool> {
    const auto settings = read_settings(c, other);
    return settings || !is_outage(settings.error()) ? result<bool>{settings.ok()} : settings.error();
  });
}

/// Creates or changes the collection, unless this is a dry run.
result<sync_target> prepare_target(context& c) {
  const auto& given = c.given();
  const bool dry_run = given.has("dry-run");
  WEIR_TRY(const auto encryption, chosen_encryption(c));
  std::optional<arrival_rhythm> rhythm;
  if (given.has("expect-every")) {
    WEIR_TRY(rhythm, arrival_rhythm::parse(given.get("expect-every")));
  }
  auto to = find_destination(c);
  const auto& name = to.name;
  auto& found = to.settings;
  sync_target target{{}, to.folder};
  const auto is_missing = [&found] { return !found && found.error().code == errc::not_found; };
  if (!target.folder.empty() && !is_safe_path(target.folder.substr(0, target.folder.size() - 1)))
    c.note("warning: '" + target.folder + "' is not a plain relative path, so `weir get " + name + "` leaves it out.");
  target.keeps_versions = given.has("versions");
  if (is_missing() && names_other_owner(c)) // only its owner creates a collection
    return found.error();
  if (is_missing())
    WEIR_CHECK(check_new_collection(c, name));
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
    if (rhythm)
      member_at(settings, "expectEvery") = json_string(rhythm->text());
    found = c.node().send("POST", "/collections", settings.dump());
  }
  WEIR_TRY(const auto collection, std::move(found));
  target.route = "/collections/" + collection["id"].text;
  if (const auto& backup = collection["backup"]; backup.is_object() && target.folder.starts_with(backup["folder"].text))
    target.backup = backup;
  if (collection["versioning"].text == "on")
    target.keeps_versions = true;
  else if (target.keeps_versions && !dry_run)
    WEIR_CHECK(c.node().send("PATCH", target.route, R"({"versions":true})"));
  if (!dry_run && !encryption.empty() && collection["encryption"].text != encryption) {
    WEIR_CHECK(c.node().send("PATCH", target.route, one_member("encryption", encryption)));
    if (encryption == "on" && collection["entries"].u64().value_or(0) != 0)
      c.note("Files that the collection already has are not changed. `weir reencrypt` encrypts them.");
  }
  if (!dry_run && rhythm && collection["expectEvery"].text != rhythm->text())
    WEIR_CHECK(c.node().send("PATCH", target.route, one_member("expectEvery", rhythm->text())));
  if (const auto storage = c.given().get("storage");
      !dry_run && !storage.empty() && collection["storage"].text != storage) {
    WEIR_CHECK(c.node().send("PATCH", target.route, one_member("storage", storage)));
    if (collection["entries"].u64().value_or(0) != 0)
      c.note("Files that the collection already has keep their kind of storage.");
  }
  return target;
}

bool deletes(const context& c) {
  return c.given().has("delete") || c.given().has("delete-excluded");
}

weir::folder_sync::sync_options options_of(const context& c, const ignore_rules& excluded) {
  const auto& given = c.given();
  const auto mask = ::umask(0);
  ::umask(mask);
  return {.plan = {.source = c.argument(0),
                   .excluded = excluded,
                   .deletes = deletes(c),
                   .allow_empty = given.has("allow-empty"),
                   .deletes_excluded = given.has("delete-excluded"),
                   .stores_busy = given.has("store-busy"),
                   .checksum = given.has("checksum"),
                   .ignore_ctime = given.has("ignore-ctime"),
                   .default_folder_mode = 0777 & ~mask,
                   .limits = {given.has("exclude-caches"), given.has("one-file-system")}},
          .reuses_bytes = !given.has("encrypt"), // the stored ones may be plain
          .force = given.has("force"),
          .dry_run = given.has("dry-run")};
}

/// Prints the notes and warnings of the walk, before anything is sent.
class walk_printer : public weir::folder_sync::sync_observer {
public:
  walk_printer(context& c, const sync_target& target, const remote_sink& sink, const ignore_rules& excluded)
      : c_{c}, target_{target}, sink_{sink}, filter_{excluded, c.argument(0)} {}

  void visit(const std::string& inside, bool is_folder) override { filter_.skip(inside, is_folder); }

  void note(remark what, const std::string& inside) override {
    if (what == remark::skipped_link)
      c_.note("skipped " + printable(c_.argument(0) + "/" + inside)
              + ": a symbolic link replaces stored data only with --delete or --versions");
    if (what != remark::data_folder)
      return;
    const auto prefix = target_.folder + datasets::escape_name(inside) + "/";
    for (auto path = sink_.next_path(prefix, {}); path && !path->empty(); path = sink_.next_path(prefix, *path))
      if (!path->ends_with('/'))
        of_nodes_.add(*path);
  }

  void on_planned(const run_notes& notes) override {
    filter_.report(c_, target_.is_encrypted);
    for (const auto& [what, text] : notes.list())
      if (what != remark::unmatched_exclude && what != remark::skipped_link) // these are printed already
        c_.note((what == remark::dropped_attributes ? "warning: " : "") + text);
    if (of_nodes_.count > 0)
      c_.note("warning: the collection has " + counted(of_nodes_.count, "path") + " from a data folder, such as "
              + printable(of_nodes_.first.front())
              + ". They may hold the node's keys, and --delete keeps them. Remove them with `weir forget`.");
  }

private:
  context& c_;
  const sync_target& target_;
  const remote_sink& sink_;
  path_filter filter_;
  noted_paths of_nodes_;
};

void list_plan(context& c, const weir::folder_sync::sync_plan& plan) {
  for (const auto& f : plan.files)
    if (!f.is_parent)
      c.line(f.path);
  for (const auto& f : plan.copies)
    if (f.is_copy())
      c.line(f.path);
  for (const auto& path : plan.extra_paths)
    if (!path.ends_with('/'))
      c.line("delete " + path);
}

int report(context& c, const sync_executor& executor) {
  const auto& plan = executor.plan();
  const auto& totals = executor.totals();
  const bool dry_run = c.given().has("dry-run");
  json::value summary;
  member_at(summary, "files") = json::scalar(totals.files);
  member_at(summary, "bytes") = json::scalar(totals.bytes);
  member_at(summary, "unchanged") = json::scalar(plan.unchanged);
  auto text = (dry_run ? "would send " : "sent ") + counted(totals.files, "file")
              + fill(" ({bytes:size}); {unchanged} unchanged", summary);
  if (totals.updated > 0)
    text += ", " + std::to_string(totals.updated) + " of them with new metadata";
  if (deletes(c)) {
    member_at(summary, "deleted") = json::scalar(totals.deleted);
    text += (dry_run ? "; would delete " : "; deleted ") + std::to_string(totals.deleted);
  }
  if (const auto busy = executor.notes().count(remark::busy); busy > 0) {
    member_at(summary, "busy") = json::scalar(busy);
    text += "; " + std::to_string(busy) + " busy";
  }
  if (const auto links = executor.notes().count(remark::skipped_link); links > 0)
    text += "; " + counted(links, "link") + " skipped";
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

/// A disk that is not mounted must count as a failed run. Creates no collection.
void record_missing_source(context& c) {
  const auto [name, folder, found] = find_destination(c);
  if (!found)
    return;
  run_recorder recorder{c.node(), "/collections/" + (*found)["id"].text, resolved_source(c.argument(0)), folder};
  if (recorder.begin(false))
    (void)recorder.end(sync_outcome{.problem = "The source is not a folder. Its disk may not be mounted."});
}

result<std::vector<std::string>> find_deletions(context& c) {
  WEIR_TRY(const auto excluded, exclude_rules(c, c.argument(0)));
  WEIR_TRY(const auto target, prepare_target(c));
  progress bar{c.err(), false};
  remote_sink sink{c.node(), target, resolved_source(c.argument(0)), bar, true};
  weir::folder_sync::sync_observer silent;
  sync_executor executor{options_of(c, excluded), sink, silent};
  WEIR_CHECK(executor.run().take());
  auto paths = executor.plan().extra_paths;
  std::erase_if(paths, [](const std::string& path) { return path.ends_with('/'); });
  return paths;
}

result<int> run(context& c, bool is_backup) {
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
  auto options = options_of(c, excluded);
  options.is_backup = is_backup;
  const auto resolved = resolved_source(c.argument(0));
  options.plan.source = is_backup ? resolved : options.plan.source;
  if (std::error_code ignored; !is_backup && target.backup.is_object()
                               && !std::filesystem::equivalent(c.argument(0), target.backup["source"].text, ignored))
    c.note(fill("warning: this collection is a backup of {host}:{source}. Its next run deletes what that folder lacks.",
                target.backup));
  if (!options.dry_run && !read_top_attributes(c.argument(0)).dropped.empty())
    c.note("warning: some extended attributes of " + printable(c.argument(0)) + " are not stored.");
  if (options.plan.stores_busy && !target.keeps_versions)
    c.note("warning: a busy file replaces an undisturbed one only with --versions.");
  std::optional<progress> bar{std::in_place, c.err(), error_is_terminal() && !c.json()};
  remote_sink sink{c.node(), target, is_backup ? c.argument(0) : resolved, *bar, options.dry_run};
  walk_printer printer{c, target, sink, excluded};
  sync_executor executor{options, sink, printer};
  WEIR_CHECK(executor.run().take()); // it has ended, because the sink blocks
  bar.reset();                       // ends its line
  if (options.dry_run && !c.json())
    list_plan(c, executor.plan());
  for (const auto& [what, text] : executor.notes().list())
    if (what == remark::grown || what == remark::busy)
      c.note("warning: " + text);
  for (const auto& text : sink.notes_of_node())
    c.note("warning: " + text);
  return report(c, executor);
}

} // namespace weir::cli::folder_sync

namespace weir::cli {

command sync_command() {
  return {"sync DIR COLLECTION",
          "Upload the new and changed files of a folder to a collection, which is created if needed. Modes, times and "
          "symbolic links are recorded, and an interrupted large file is resumed. Files that cannot be stored are "
          "named, and the exit status is then 1. The files get deals, which are public unless they are encrypted.",
          "~/Pictures photos",
          [](context& c) { return folder_sync::run(c, false); },
          {{"to", "PATH", "put the files below this folder of the collection"},
           {"delete", "", "delete the entries that the folder no longer has, except excluded ones"},
           {"delete-excluded", "", "as --delete, and also delete the entries that are excluded"},
           {"allow-empty", "", "let --delete mirror a folder that has no files left, as an unmounted disk has none"},
           {"force", "", "let --delete remove most files although an earlier run had another source"},
           {"versions", "", "make the collection keep replaced and deleted files from now on"},
           {"store-busy", "", "store a file that is rewritten during two reads as it was read, and name it"},
           {"checksum", "", "compare the bytes of every file, even if its times are unchanged"},
           {"ignore-ctime", "", "trust size and modification time, where change times or inodes are not stable"},
           {"retry-for", "DURATION", "how long to retry when the node stops answering (default: 2m)"},
           {"encrypt", "", "encrypt what is uploaded into the collection from now on"},
           {"no-encrypt", "", "do not encrypt what is uploaded into the collection from now on"},
           {"storage", "KIND", "the kind of the copies of what is uploaded from now on", false, {"market", "warm"}},
           expect_every_option,
           exclude_option,
           ignore_file_option,
           {"exclude-caches", "", "leave out folders that are named .cache or have a CACHEDIR.TAG"},
           {"one-file-system", "", "leave out the other file systems that are mounted below DIR, and name each"},
           {"dry-run", "", "list what would be sent and deleted, and change nothing"}}};
}

} // namespace weir::cli
