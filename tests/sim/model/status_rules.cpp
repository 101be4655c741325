#include "tests/sim/model/status_rules.hpp"

#include "tests/sim/model/deadlines.hpp"
#include "tests/sim/system/files.hpp"
#include "tests/sim/system/trace.hpp"

namespace weir::sim {

namespace {

constexpr const char* progress_rule = "there is progress or a condition";

/// 0 for a null run or a missing count.
std::int64_t number_in(const json::value& field) {
  return field.is_null() ? 0 : field.i64().value();
}

std::string condition_text(const json::value& condition) {
  return condition["id"].text + " (" + condition["severity"].text + ": " + condition["problem"]["message"].text + ") ";
}

} // namespace

bool status_rules::check_daily() {
  site_.copies.audit();
  for (const auto& provider : site_.copies.holders_without_sound_copy())
    failed_all_checks_at_[provider] = now();
  check_conditions();
  const auto& disk = site_.node.hardware;
  if (disk.disk_size != 0 && !site_.troubles.is_blocked() && used_bytes(disk.disk_folder) > disk.disk_size)
    fail_run("work reserves its room", "The data folder is larger than the disk.");
  return !site_.setup.has_backup() || check_backup();
}

bool status_rules::has_settled() const {
  return site_.troubles.last_fault() < now() - deadline::repair - deadline::replacement_round;
}

bool status_rules::is_everything_readable() const {
  return std::ranges::all_of(site_.copies.packed_contents(),
                             [this](const auto& id) { return site_.copies.truth_of(id).is_readable; });
}

std::int64_t status_rules::spare_providers(const std::string& content) const {
  const std::int64_t all =
      site_.setup.is_warm() ? filecoin_network::warm_providers : filecoin_network::market_providers;
  const auto& copies = site_.copies;
  auto barred = copies.holders_without_sound_copy(); // they fail every check, which excludes them
  for (const auto& [provider, last] : failed_all_checks_at_)
    if (now() - last < deadline::exclusion + deadline::first_copies)
      barred.insert(provider);
  barred.insert(site_.troubles.lasting_provider);
  auto spare = all;
  for (const auto& piece : copies.pieces_of(content)) {
    auto taken = barred;
    taken.insert_range(copies.holders_of(piece));
    std::erase_if(taken, [](const std::string& holder) { return holder.empty() || holder == local_disk; });
    spare = std::min(spare, all - std::ssize(taken));
  }
  return spare;
}

void status_rules::check_conditions() {
  std::string alarms;
  for (const auto& condition : site_.node.get("conditions")["items"].items)
    if (condition["severity"].text != "notice")
      alarms += condition_text(condition);
  if (alarms != alarms_)
    trace(trace_level::events, "the alarms are: " + (alarms.empty() ? "none" : alarms));
  alarms_ = alarms;
  if (!alarms.empty() && has_settled() && site_.troubles.open_faults == 0 && is_everything_readable())
    fail_run("nothing alarms in a healthy world", alarms);
}

bool status_rules::check_backup() {
  const auto backup = site_.node.get("collections/" + backup_name);
  const auto& newest = backup["runs"]["newest"];
  const auto& files = site_.source.files();
  const auto number = number_in(newest["number"]);
  // The folder changes only after this check, so each run since the last one has read the present files.
  const auto& complete = backup["lastCompleteRun"];
  const auto last_complete = number_in(complete["number"]);
  if (number != newest_run_ && last_complete > (site_.runs.empty() ? 0 : site_.runs.rbegin()->first))
    site_.runs[last_complete] = {files, now(), number_in(complete["ended"])};
  const bool is_running = newest["state"].text == "unfinished";
  if (number != newest_run_)
    newest_run_seen_at_ = now();
  if (number > std::max(newest_run_ + 1, last_complete) || newest["state"].text == "partial")
    site_.note_partial_runs();
  if (number != newest_run_ && !is_running) {
    newest_run_ = number;
    if (newest["state"].text == "complete"
        && (backup["files"].u64() != files.size() || backup["size"].u64() != size_of(files)))
      fail_run("the totals are right", "The folder has " + std::to_string(files.size()) + " files of "
                                           + std::to_string(size_of(files)) + " bytes: " + backup.dump());
  }
  const auto safe = number_in(backup["runs"]["safe"]["number"]);
  const auto named = std::max(safe, number_in(backup["runs"]["recoverable"]["number"]));
  days_without_new_run_ = named > site_.named_run ? 0 : days_without_new_run_ + 1;
  site_.named_run = std::max(site_.named_run, named);
  trace(trace_level::events, "the newest run is " + std::to_string(number) + ", the recoverable one "
                                 + std::to_string(named) + ", the safe one " + std::to_string(safe));
  check_progress_of_runs(safe);
  return !is_running;
}

void status_rules::check_progress_of_runs(std::int64_t safe_run) {
  if (days_without_new_run_ * day > deadline::backup_alarm && alarms_.empty())
    fail_run(progress_rule, "No run has become recoverable on " + std::to_string(days_without_new_run_) + " days.");
  if (!has_settled())
    return;
  if (now() - newest_run_seen_at_ > 2 * day)
    fail_run(progress_rule, "The backup has not run for two days.");
  for (const auto& [number, run] : site_.runs)
    if (number > safe_run && now() - run.seen_at > deadline::first_copies)
      fail_run(progress_rule, "Run " + std::to_string(number) + " is not safe, although nothing is in its way: "
                                  + site_.node.get("collections/" + backup_name)["runs"].dump());
}

/// The user has just attached both disks.
void status_rules::check_vaults() {
  if (site_.troubles.is_blocked() || site_.troubles.has_vault_fault || !is_everything_readable())
    return;
  for (const auto& name : vault_names)
    if (const auto synced = site_.node.run({"vault", "sync", name, "--wait"}); synced.status != 0 && has_settled())
      fail_run("an attached vault gets up to date", synced.output);
  site_.copies.audit();
  for (const auto& vault : site_.node.get("vaults")["items"].items) {
    const auto files = site_.disks.piece_files(vault["name"].text);
    for (const auto& id : vault["upToDate"].boolean() ? site_.copies.packed_contents() : std::vector<std::string>{})
      if (const auto pieces = site_.copies.pieces_of(id);
          std::ranges::none_of(pieces, [&files](const auto& piece) { return files.contains(piece); })
          && site_.node.get("contents/" + id)["state"].text != "removed")
        fail_run("what is said of a vault is true", "It lacks " + pieces.front() + ": " + vault.dump());
  }
}

void status_rules::check_contents() {
  if (site_.setup.has_vaults)
    check_vaults();
  check_conditions();
  const auto revision = [this] { return site_.node.get("summary")["revision"].text; };
  const auto before = revision();
  const auto contents = site_.node.list("contents?");
  if (before == revision())
    check_totals(contents, before);
  site_.copies.audit();
  for (const auto& content : contents)
    check_content(content);
  for (auto& each : site_.archives) {
    const auto listed =
        std::ranges::find(contents, each.content, [](const auto& content) { return content["id"].text; });
    if (listed == contents.end())
      fail_run("what was stored stays", "The content of " + each.name + " is gone.");
    each.was_called_safe = each.was_called_safe || (*listed)["verdict"].text == "safe";
  }
  if (site_.troubles.is_blocked()) // the link may be down
    return;
  std::erase_if(site_.runs, [this](const auto& run) {
    return run.first < site_.named_run && now() - run.second.seen_at > deadline::retention - 2 * day;
  });
  if (!site_.archives.empty() && dice_.one_in(2))
    check_archive(dice_.pick(site_.archives));
  else if (!site_.runs.empty())
    check_run(dice_.pick(site_.runs).second);
}

void status_rules::check_content(const json::value& content) {
  const auto& id = content["id"].text;
  const auto truth = site_.copies.truth_of(id);
  const auto first_seen = first_seen_.try_emplace(id, now()).first->second;
  const auto& troubles = site_.troubles;
  const bool has_all_copies = truth.sound_remote >= (site_.setup.has_network ? number_in(content["copies"]) : 1);
  const auto fail = [&](const char* rule, const std::string& what) {
    fail_run(rule, what + " It has " + site_.copies.describe(id) + ". " + content.dump());
  };
  const auto since_harm = troubles.unblocked_time(truth.last_harm);
  const bool should_know = truth.harms == 0 || since_harm > deadline::detection;
  if (content["verdict"].text == "safe" && !has_all_copies && should_know)
    fail("what is called safe can be read", "A content is called safe without its copies.");
  if (truth.is_packed && !truth.is_readable && should_know && alarms_.empty())
    fail(progress_rule, "No copy of a content can be read, and nothing alarms.");
  if (has_all_copies || (truth.is_packed && !truth.is_readable)
      || troubles.unblocked_time(first_seen) < deadline::first_copies)
    return;
  // Room and time exist, and so do funds unless the owner's have ended.
  const bool is_paid = troubles.open_faults == 0 || !troubles.unpaid_owners.contains(content["owner"].text);
  if (has_settled() && is_paid && spare_providers(id) > 0)
    fail(progress_rule, "A content lacks copies, although nothing is in its way.");
  if (has_settled() && alarms_.empty())
    fail(progress_rule, "A content lacks copies, and nothing alarms.");
  if (truth.sound_remote == 0 && alarms_.empty() && since_harm > deadline::repair
      && troubles.unblocked_time(first_seen) > deadline::repair)
    fail(progress_rule, "No provider returns a content, and nothing alarms.");
}

void status_rules::check_totals(const std::vector<json::value>& contents, const std::string& listed_at) {
  const auto summary = site_.node.get("summary");
  if (summary["revision"].text != listed_at)
    return;
  const auto check_sum = [&](const json::value& sum, const std::string& verdict) {
    std::int64_t count = 0, bytes = 0;
    for (const auto& content : contents)
      if (verdict.empty() || content["verdict"].text == verdict) {
        ++count;
        bytes += number_in(content["size"]);
      }
    if (count != number_in(sum["count"]) || bytes != number_in(sum["bytes"]))
      fail_run("the totals are right", "The list has " + std::to_string(count) + " " + verdict + " contents of "
                                           + std::to_string(bytes) + " bytes, and the summary " + sum.dump() + ".");
  };
  check_sum(summary["contents"], {});
  check_sum(summary["safe"], "safe");
  check_sum(summary["health"]["lost"], "lost");
}

void status_rules::check_archive(const archive& stored) {
  if (const auto truth = site_.copies.truth_of(stored.content); truth.is_packed && !truth.is_readable)
    return;
  const auto folder = site_.download(stored.name, stored.owner);
  if (folder.empty() || !first_difference(folder, {{archive::file_name, stored.file}}).empty())
    fail_run("what has a copy can be read", stored.name + " has " + site_.copies.describe(stored.content) + ".");
}

/// A wrong clock dates runs out of order, and a run is read by its time.
void status_rules::check_run(const backup_run& run) {
  if (site_.troubles.has_had_wrong_clock || now() - run.seen_at > deadline::retention - 2 * day
      || !is_everything_readable())
    return;
  const auto folder = site_.download(backup_name + "@" + std::to_string(run.ended_ms));
  if (const auto path = folder.empty() ? "every file" : first_difference(folder, run.files); !path.empty())
    fail_run("a night comes back as it was", "The download differs in " + path + ".");
}

void status_rules::check_everything_is_readable() {
  for (const auto& each : site_.archives)
    check_archive(each);
  if (!site_.runs.empty())
    check_run(site_.runs.rbegin()->second);
}

} // namespace weir::sim
