// store stat, check, gc: of a running node, or with --data of a stopped one; store export.
#include "actors/store/holdings/stored_copies.hpp"
#include "adapters/json/value.hpp"
#include "adapters/json/writer.hpp"
#include "messages/types/units.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/store/offline/stand_in.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/operations/store/report.hpp"
#include "node/runtime/startup/first_start.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "node/support/folder/orphaned_data.hpp"
#include "node/support/folder/sharding.hpp"
#include "storage/blocks/flatfs.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/records/leveldb/other_databases.hpp"
#include "storage/records/repair/repair.hpp"
#include "storage/support/data_folder.hpp"
#include "storage/support/folder_checks.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

/// What a stopped node has. A folder that is none is not made one.
struct stopped_node {
  std::unique_ptr<stand_in> instead; ///< of a folder that can only be read
  data_folder folder;
  std::shared_ptr<block_store> blocks;

  static result<stopped_node> open(context& c, bool repair) {
    const fs::path root = c.given().get("data");
    if (repair)
      WEIR_CHECK(repair_format_files(root, [&c](const std::string& action) { c.note(action); }));
    std::error_code wrong;
    if (!fs::exists(root / "version", wrong))
      return fail(errc::not_found,
                  has_record_files(root) ? "The file `version` is missing. Run `weir store check --data DIR --repair`."
                                         : "This is not the data folder of a node.",
                  root.string());
    // The blocks can be counted and exported without the records. Opening would create any other missing part.
    if (const auto missing = missing_parts(root); !repair && !missing.empty() && missing.back() != "records")
      WEIR_CHECK(check_parts(root));
    std::unique_ptr<stand_in> instead;
    if (!repair && stand_in::is_needed(root)) {
      WEIR_TRY(instead, stand_in::of(root));
    }
    WEIR_TRY(auto folder, data_folder::open(instead ? instead->path() : root));
    if (repair)
      WEIR_CHECK(block_store::discard_index(folder.blocks()));
    WEIR_CHECK(check_sharding_fits(folder.blocks()));
    WEIR_TRY(auto blocks, block_store::open(folder.blocks()));
    return stopped_node{std::move(instead), std::move(folder), std::move(blocks)};
  }
};

result<json::value> stat_of(context& c) {
  if (!c.given().has("data"))
    return c.node().get("/store");
  WEIR_TRY(auto node, stopped_node::open(c, false));
  WEIR_TRY(auto found, node.blocks->stat());
  return json::parse(json::to_json(found));
}

std::string count_text(const json::value& v, const std::string& what, const char* count) {
  return v[count].string() + " " + what + ", " + size_text(v["bytes"].u64().value_or(0));
}

result<int> store_stat(context& c) {
  WEIR_TRY(const auto s, stat_of(c));
  if (c.json())
    return c.print(s, "");
  c.line("loose        " + count_text(s["loose"], "blocks", "blocks"));
  c.line("packed       " + count_text(s["packed"], "blocks", "blocks"));
  c.line("packs        " + count_text(s["packs"], "files", "files"));
  if (auto references = s["packs"]["references"].u64().value_or(0))
    c.line("references   " + std::to_string(references) + " of these files refer to users' files");
  if (auto missing = s["packs"]["missing"].u64().value_or(0))
    c.line("missing      " + std::to_string(missing) + " of these files");
  c.line("quarantined  " + s["quarantined"].string() + " damaged blocks");
  return 0;
}

bool repairs(context& c) {
  return c.given().has("repair") || c.given().has("salvage");
}

result<std::unique_ptr<records::record_store>> open_records(context& c, const fs::path& folder,
                                                            records::repair_report& repaired) {
  if (!repairs(c)) {
    if (auto discarded = records::incomplete_write(folder); !discarded.empty())
      c.note(discarded);
    return records::record_store::open(folder);
  }
  WEIR_CHECK(records::correct_other_databases(folder.parent_path(), repaired.actions));
  using enum records::repair_mode;
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return records::repair(folder, c.given().has("salvage") ? salvage : keep_transactions,
                         unix_ms{now / std::chrono::milliseconds{1}}, repaired);
}

/// The JSON of a check, with what the repair did and gave up.
std::string with_repair(const json::value& checked, const records::repair_report& repaired) {
  json::writer w;
  w.begin_object();
  for (const auto& [name, value] : checked.members)
    w.key(name).raw(value.dump());
  w.key("repaired").begin_array();
  for (const auto& action : repaired.actions)
    w.value(action);
  w.end_array().key("lost").begin_array();
  for (const auto& loss : repaired.losses) {
    w.begin_object().member("kind", loss.kind).member("message", loss.message);
    w.member("firstRevision", loss.first.value).member("lastRevision", loss.last.value).end_object();
  }
  w.end_array().end_object();
  return w.take();
}

std::vector<std::string> lines_of(const records::repair_report& repaired) {
  std::vector<std::string> lines;
  for (const auto& action : repaired.actions)
    lines.push_back("repaired  " + action);
  for (const auto& loss : repaired.losses)
    lines.push_back("lost  " + loss.message);
  return lines;
}

/// Checks the seed and the files beside the stores. `root` is the folder itself, also if the stores are a stand-in's.
result<damaged_files> check_files(context& c, const fs::path& root, records::record_store& records,
                                  store_report& found) {
  WEIR_TRY(const auto given, wallet_secret(c.given().get("wallet-key-file")));
  const auto secret = needs_passphrase(root) ? given : filecoin::key_secret{}; // it would seal a keystore without one
  auto files = check_folder_files(root, secret);
  std::optional<filecoin::keystore> keys;
  if (needs_passphrase(root) && secret.words.empty()) {
    c.note("The seed was not checked, nor were the keys. Pass --wallet-key-file FILE or set WEIR_WALLET_PASSPHRASE.");
  } else if (!is_blank_folder(root / "keys")) {
    if (auto opened = filecoin::keystore::open(root / "keys", secret))
      keys = *std::move(opened);
    else
      found.seed = {opened.error().code, "The keystore cannot be opened. " + opened.error().message};
  }
  WEIR_CHECK(finish_store_check(records, keys ? &*keys : nullptr, found));
  std::ranges::move(check_key_files(root, *records.snapshot(), keys ? &*keys : nullptr), std::back_inserter(files));
  return files;
}

/// Accepts the loss of the folder's parts, and keeps the data that lost records no longer account for.
status repair_folder(const stopped_node& node, const std::shared_ptr<records::record_store>& records,
                     const std::vector<std::string>& missing, records::repair_report& repaired) {
  const auto& root = node.folder.root();
  WEIR_TRY(const auto actions, repair_files(root));
  repaired.actions.insert(repaired.actions.end(), actions.begin(), actions.end());
  if (has_lost_records(root, *records)) {
    WEIR_TRY(const auto pin, keep_orphaned_data(root, records, node.blocks));
    repaired.losses.push_back(
        {"transactions",
         {},
         {},
         "All records were lost, and new ones were started. Payments are paused until `weir resume`. The piece files "
         "stay"
             + (pin.empty() ? "" : ", and the pin " + pin.text() + " keeps all other blocks")
             + ". `weir store restore` and `weir recover` bring back the names and deals."});
  }
  for (const auto& part : missing)
    if (part != "records")
      repaired.losses.push_back(
          {"folder", {}, {}, "The folder `" + part + "` was missing or empty, and a new one was started."});
  return missing.empty() ? status{} : forget_parts(root);
}

result<json::value> report_of(context& c, records::repair_report& repaired) {
  bool repair = repairs(c);
  if (c.given().has("salvage") && !c.given().has("data"))
    return fail(errc::usage, "--salvage needs --data DIR, the folder of a stopped node.");
  if (!c.given().has("data"))
    return c.node().send("POST", "/store/check", repair ? R"({"repair":true})" : "{}");
  const fs::path root = c.given().get("data");
  WEIR_CHECK(check_member_records(root));
  WEIR_CHECK(repair ? status{} : check_parts(root));
  WEIR_CHECK(repair ? status{} : records::check_derived_databases(root));
  const auto missing = missing_parts(root);
  auto opened = stopped_node::open(c, repair);
  if (!opened)
    return with_file_remedy(root, opened.error());
  const auto& node = *opened;
  WEIR_TRY(const std::shared_ptr<records::record_store> records, open_records(c, node.folder.records(), repaired));
  WEIR_CHECK(repair ? repair_folder(node, records, missing, repaired) : check_opened_records(root, *records));
  take_ownership(*node.blocks, *records);
  WEIR_TRY(auto found, check_whole_store(*node.blocks, *records, {.repair = repair}));
  WEIR_TRY(const auto files, check_files(c, root, *records, found));
  return json::parse(json::to_json(found, files));
}

void tell_records(context& c, const json::value& damaged) {
  if (damaged.items.empty())
    return;
  for (const auto& d : damaged.items)
    c.line("damaged  " + d["where"].text + ": " + d["what"].text);
  if (!c.given().has("data") || !repairs(c))
    c.line("Stop the node and run `weir store check --data DIR --repair` to rebuild the records from the journal.");
  else if (std::ranges::all_of(damaged.items, [](const auto& d) { return d["where"].text.starts_with("journal/"); }))
    c.line("The records are intact. The damaged part of the journal will be removed by compaction.");
  else
    c.line("The remaining damage cannot be repaired. Restore a backup with `weir store restore`.");
}

void tell(context& c, const json::value& r, const records::repair_report& repaired) {
  c.line(count_text(r, "block copies read", "blocks"));
  for (auto name : {"damaged", "mended", "doubled", "unreadable"})
    for (const auto& item : r[name].items)
      c.line(std::string{name} + "  " + item.text);
  if (auto count = r["unindexed"].u64().value_or(0))
    c.line(std::to_string(count) + " packed blocks were missing from the index");
  for (const auto& m : r["missing"].items)
    c.line("missing  " + m["cid"].text + "  of " + m["name"].text + " (" + m["content"].text + ")");
  tell_records(c, r["records"]);
  if (const auto& seed = r["seed"]["message"].text; !seed.empty())
    c.line("seed  " + seed + " Run `weir wallet restore` with the seed words.");
  for (const auto& f : r["files"].items)
    c.line("file  " + f["file"].text + ": " + f["message"].text + " " + f["remedy"].text);
  for (const auto& line : lines_of(repaired))
    c.line(line);
  if (r["whole"].boolean())
    return c.line(repaired.losses.empty() ? "Nothing is missing." : "Nothing else is missing.");
  if (!r["damaged"].items.empty() || !r["unreadable"].items.empty() || !r["missing"].items.empty())
    c.line(repairs(c) && !c.given().has("data")
               ? "The node fetches what providers have. Add the files that stay missing again, or remove them."
               : "Run `weir store check --repair` while the node runs, to repair from other copies and providers.");
  c.line("Some data is missing or damaged.");
}

/// Exit status 1 when something is still wrong, or when transactions were given up.
int check(context& c) {
  records::repair_report repaired;
  auto r = report_of(c, repaired);
  if (!r) {
    for (const auto& line : lines_of(repaired))
      c.note(line);
    return c.fail(r.error());
  }
  c.json() ? c.object(with_repair(*r, repaired)) : tell(c, *r, repaired);
  const bool gave_up =
      std::ranges::any_of(repaired.losses, [](const auto& loss) { return loss.kind == "transactions"; });
  return (*r)["whole"].boolean() && !gave_up ? 0 : 1;
}

void print_collected(context& c, const json::value& collected) {
  c.line(fill("{blocks} blocks removed, {bytes:size}; {packs} packs compacted, {packBytes:size}", collected));
  if (const auto left = c.node().get("/store"))
    c.note(
        fill("Left: {loose.blocks} loose blocks ({loose.bytes:size}) and {packed.blocks} packed ({packed.bytes:size}).",
             *left));
}

result<int> collect_or_count(context& c, const api_request& request) {
  if (!c.given().has("dry-run"))
    return with_printer(print_collected)(c, request);
  const auto count = as_line("would remove {blocks} blocks, {bytes:size}, and compact {packs} packs, {packBytes:size}");
  return count(c, {"GET", "/store/garbage", {}, {}});
}

/// Copies blocks in groups, each durable before the next. A damaged one is told and left out.
class exporter {
public:
  exporter(context& c, block_store& from, flatfs& to, std::uint64_t total) : c_{c}, from_{from}, to_{to} {
    bar_.start("exporting", total);
  }
  status take(bytes_view multihash, std::uint64_t size) {
    if (auto there = to_.size_of(multihash); there && *there == size)
      return count(size);
    auto id = cid::v1(codec::raw, multihash);
    if (auto read = from_.get(id, block_); !read) {
      ++left_out;
      c_.note(id.text() + " is left out: " + read.error().message);
      return {};
    }
    WEIR_TRY(auto staged, to_.stage(multihash, block_));
    group_.push_back(std::move(staged));
    WEIR_CHECK(group_.size() < 256 ? status{} : publish());
    return count(size);
  }
  status publish() { return to_.publish(std::exchange(group_, {})); }

  std::uint64_t blocks = 0, bytes_there = 0, left_out = 0;

private:
  status count(std::uint64_t size) {
    ++blocks;
    bar_.update(bytes_there += size);
    return {};
  }

  context& c_;
  block_store& from_;
  flatfs& to_;
  progress bar_{c_.err(), error_is_terminal() && !c_.json()};
  std::vector<flatfs::staged> group_;
  bytes block_;
};

result<json::value> export_to(context& c, const std::string& folder) {
  if (!c.given().has("data"))
    return fail(errc::usage, "The data folder of a stopped node is required. Pass --data DIR.");
  WEIR_TRY(auto node, stopped_node::open(c, false));
  WEIR_TRY(auto to, flatfs::open(folder));
  exporter all{c, *node.blocks, *to, node.blocks->bytes_used()};
  WEIR_CHECK(node.blocks->for_each([&](bytes_view id, std::uint64_t size) { return all.take(id, size); }));
  WEIR_CHECK(all.publish());
  json::writer w;
  w.begin_object().member("folder", folder).member("blocks", all.blocks).member("bytes", all.bytes_there);
  w.member("leftOut", all.left_out).end_object();
  return json::parse(w.take());
}

result<int> export_all(context& c) {
  WEIR_TRY(const auto done, export_to(c, c.argument(0)));
  c.print(done, count_text(done, "blocks are in " + c.argument(0), "blocks"));
  return done["leftOut"].u64() == 0u ? 0 : 1;
}

} // namespace

std::vector<command> store_commands() {
  const option data{"data", "DIR", "use the data folder of a stopped node instead of the API"};
  return {
      {"store stat", "Show the number and size of the stored blocks.", "", store_stat, {data}},
      {"store check",
       "Verify every block, every record, the keys and the node's other files, and list what is damaged, duplicated or "
       "missing.",
       "--data ~/weir --repair",
       check,
       {data,
        {"repair", "", "repair from other copies and the journal, remove duplicates and rebuild the pack index"},
        {"salvage", "", "like --repair, but also give up transactions that a damaged journal has lost, and list them"},
        {"wallet-key-file", "FILE", "with --data: as for `weir node`"}}},
      {"store export DIR",
       "Copy every block into a folder in Kubo's flatfs format.",
       "~/.ipfs/blocks --data ~/weir",
       export_all,
       {{"data", "DIR", "the data folder of a stopped node; required"}}},
      api_command("store gc", "store.gc", "", collect_or_count, {dry_run_option}),
      api_command("store held", "store.held", "",
                  as_table({{"KIND", "{kind}"}, {"SUBJECT", "{subject}"}, {"REASON", "{reason}"}})),
      api_command("store release COLLECTION", "store.release", "restic", as_line("deletions released: {deletions}")),
  };
}

} // namespace weir::cli
