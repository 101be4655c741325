#include "actors/health/conditions/condition.hpp"

#include <algorithm>
#include <cctype>

namespace weir::health {

std::span<const condition_kind> condition_kinds() {
  using enum condition_code;
  using enum severity;
  static constexpr auto all = std::to_array<condition_kind>({
      {disk_refuses_writes, "disk-refuses-writes", serious, "The disk refuses writes.",
       "Free space on the disk of the data folder, or repair that disk."},
      {records_damaged, "records-damaged", serious, "The node's records are damaged.",
       "Stop the node and run `weir store check --data DIR --repair`."},
      {seed_unreadable, "seed-unreadable", serious, "The node cannot read its seed.",
       "The operator must run `weir wallet restore` with the seed words."},
      {no_majority, "no-majority", serious, "This member hears no majority of its cluster.",
       "Start the members that are down, or repair the network between them."},
      {records_diverged, "records-diverged", serious, "The records of a member differ from the cluster's.",
       "Start all members. One that differs then copies the records again."},
      {data_lost, "data-lost", serious, "Data is lost.",
       "Store it again from its source, or remove it. `weir explain NAME` says what happened."},
      {replicas_lost, "replicas-lost", serious, "Some data has no copy on any member of the cluster.",
       "Start the members that held them. `weir cluster status --state failed` lists them."},
      {clock_wrong, "clock-wrong", warning, "The node's clock is more than a day from the chain's time.",
       "Set the clock of this machine. If it is right, the endpoint in `chain` is behind."},
      {deals_not_followed, "deals-not-followed", serious, "Data is at risk, because its deals are not followed.",
       "Run `weir doctor`, in a cluster on the leader."},
      {warm_sets_unread, "warm-sets-unread", warning, "The node cannot read the proofs of its warm copies.",
       "Run `weir doctor`, in a cluster on the leader. If the contracts have changed, upgrade Weir."},
      {data_at_risk, "data-at-risk", serious, "Data is at risk.",
       "`weir explain NAME` shows which copies are missing, and whether they are being replaced."},
      {data_failed, "data-failed", serious, "No provider has taken some data for three months.",
       "Remove the cause that `weir explain NAME` shows. Add the data again if the node no longer has it."},
      {data_blocked, "data-blocked", warning, "Data cannot get its copies.",
       "Do what the message says. `weir explain NAME` has the details."},
      {data_stalled, "data-stalled", serious, "Data has made no progress towards its copies for three days.",
       "`weir explain NAME` shows the attempts, and `weir deal show UUID` why one has failed. If none has, restart the "
       "node."},
      {config_unmet, "config-unmet", serious, "A storage config lacks copies, and nothing makes them.",
       "Push the config again, with repair and renewal on."},
      {config_refused, "config-refused", warning,
       "A storage config or a scheduler has settings that warm copies cannot meet.",
       "Reset them with `weir ffs config --set FIELD=VALUE`, or for a CID with `weir ffs push CID --override`. Or set "
       "cold.storage=market."},
      {chain_unreachable, "chain-unreachable", warning, "Data waits for a chain that the node does not reach.",
       "Check `chain` in the configuration, and run `weir doctor`."},
      {payments_paused, "payments-paused", warning, "Payments are paused, so nothing is repaired or renewed.",
       "Make sure that the old node is off, and run `weir resume`."},
      {seed_not_shown, "seed-not-shown", warning, "The seed words were never shown.",
       "Run `weir wallet seed show --yes`, and keep the words away from this machine."},
      {warm_account, "warm-account", warning, "The account of warm storage needs attention.",
       "`weir warm` shows the account, and `weir wallet deposit AMOUNT` adds to it."},
      {deposit_blocked, "deposit-blocked", warning, "USDFC has been in the wallet for a day, and is not deposited.",
       "Remove the cause that the message names, or run `weir wallet deposit AMOUNT`."},
      {sync_failing, "sync-failing", serious, "The syncs of a collection keep failing.",
       "`weir status COLLECTION` lists what failed. Fix or exclude it, and sync again."},
      {sync_overdue, "sync-overdue", serious, "The schedule of a collection has brought no complete run.",
       "`weir queue log JOB` shows its runs, and `weir queue resume JOB` ends a pause."},
      {job_failing, "job-failing", serious, "A job keeps failing.",
       "`weir queue log JOB` shows its runs. Remove the cause, and run `weir queue run JOB`."},
      {uploads_refused, "uploads-refused", warning, "Uploads have been refused for three days.",
       "Remove the cause that the message names. The operator changes a quota with `weir user set`. The next upload "
       "that succeeds ends this."},
      {source_stopped, "source-stopped", warning, "A source has stopped sending data.",
       "Check the machine or the program that writes to it. If its rhythm has changed, its owner runs `weir collection "
       "set "
       "COLLECTION --expect-every DURATION`, or `never` if it has ended."},
      {backup_stale, "backup-stale", warning, "A backup has had no new recoverable run for a week or more.",
       "Remove the cause that is shown with this. Without one, see `weir status COLLECTION`, and restart the node."},
      {backup_covers_less, "backup-covers-less", warning, "A backup covers less than it did.",
       "Put the files back, or back up their new place with `weir backup DIR`. `weir collection acknowledge "
       "COLLECTION` "
       "gives them up."},
      {paths_left_out, "paths-left-out", warning, "Some paths were left out of the last three runs.",
       "`weir status COLLECTION` lists the paths. Make them readable, or leave them out with --exclude."},
      {service_failing, "service-failing", warning, "A service of the node keeps failing.",
       "Remove the cause that the message names. `weir debug services` shows the last error of each service."},
      {work_unassigned, "work-unassigned", warning, "No member of the cluster can do some of its work.",
       "Give a member with the role core what the message names. `weir cluster peers` shows what each one lacks."},
      {member_failed, "member-failed", serious, "A member of the cluster has failed.",
       "Start them, or remove them with `weir cluster remove`."},
      {member_silent, "member-silent", warning, "A member of the cluster does not respond.",
       "Start them, or remove them with `weir cluster remove`."},
      {member_lagging, "member-lagging", warning, "A member of the cluster is behind.",
       "Check their disks, their logs and their versions."},
      {policy_differs, "policy-differs", warning, "A member's setting differs from the cluster's policy.",
       "Remove the setting from that member's configuration, and restart it. Or store its value for all members with "
       "`weir cluster policy set SETTING VALUE`."},
      {unit_unclear, "unit-unclear", warning, "A setting's unit is missing or ambiguous.",
       "Write the unit in the configuration file, and restart the node."},
      {replicas_missing, "replicas-missing", warning, "Some data has too few copies on the members of the cluster.",
       "Start or add members, or free some space. `weir cluster status --state degraded` lists them."},
      {copy_unhealthy, "copy-unhealthy", warning, "A provider's copy has a lasting defect.",
       "`weir deal show UUID` says what the node does about it."},
      {vault_failing, "vault-failing", warning, "A vault cannot be kept complete.",
       "Do what the message advises, or remove its cause and run `weir vault sync VAULT`."},
      {vault_read_only, "vault-read-only", warning,
       "A vault has changes that this node lacks, so nothing is written to it.",
       "To get those changes, recover with `weir recover --vault`. To go on without them, run `weir vault sync VAULT "
       "--take-over`."},
      {vault_absent, "vault-absent", notice, "A vault is absent.",
       "Attach the disk of VAULT. It catches up by itself."},
      {deletion_held, "deletion-held", notice, "Deleted files keep their copies, because an earlier write is not safe.",
       "`weir status COLLECTION` shows why. To give up the copies all the same, run `weir store release COLLECTION`."},
      {state_unknown, "state-unknown", notice, "The node cannot tell whether its data is safe.",
       "The heartbeat is withheld meanwhile. Wait a moment, and run `weir doctor` if it stays."},
      {heartbeat_failing, "heartbeat-failing", serious, "The heartbeat does not reach its monitor.",
       "Check the URL in `heartbeat`, and that the monitor is active and reachable."},
      {alerts_failing, "alerts-failing", warning, "Alerts do not reach their URL.",
       "Check the URL in `alert-url`. The node keeps the alerts and retries."},
      {source_absent, "source-absent", notice, "A source is absent.",
       "Connect or mount it when it is at hand. A job tries again every hour."},
      {source_shrunk, "source-shrunk", notice, "A backup has shrunk to next to nothing.",
       "Check the program that writes its files. The notice ends by itself after 14 runs."},
      {data_waiting, "data-waiting", notice, "Data waits for its copies.",
       "The node retries by itself. `weir explain NAME` has the details."},
  });
  static_assert(std::ranges::is_sorted(all, {}, &condition_kind::code)
                && all.size() == static_cast<std::size_t>(data_waiting) + 1);
  return all;
}

const condition_kind& kind_of(condition_code code) {
  return condition_kinds()[static_cast<std::size_t>(code)];
}

condition condition::of(condition_code code, attention_item cause, const std::string& key) {
  const auto& kind = kind_of(code);
  condition made{std::move(cause), code};
  made.code = kind.name;
  made.id = key.empty() ? made.code : made.code + ":" + key;
  made.severity = kind.severity;
  made.remedy = kind.remedy;
  return made;
}

condition condition::of(condition_code code, const char* kind, const std::string& subject, weir::problem why) {
  return of(code, {{kind, subject, subject, {}, std::move(why), "weir doctor"}, 1});
}

bool condition::stops_heartbeat() const {
  if (type == condition_code::state_unknown)
    return !is_muted;
  // A failed member's own heartbeat has stopped.
  return is_alarm() && type != condition_code::member_failed && type != condition_code::heartbeat_failing;
}

void condition::complete_remedy() {
  const auto insert = [this](std::string_view placeholder, const std::string& word) {
    const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
    if (word.empty() || word.starts_with('-') || !std::ranges::all_of(word, is_plain))
      return;
    for (auto at = remedy.find(placeholder); at != std::string::npos; at = remedy.find(placeholder, at + word.size()))
      remedy.replace(at, placeholder.size(), word);
  };
  insert("COLLECTION", kind == "collection" ? name : collection);
  if (kind == "job")
    insert("JOB", name);
  else if (kind == "dataset")
    insert("DATASET", name);
  else if (kind == "deal")
    insert("UUID", subject);
  else if (pieces == 1 && problem.code == errc::needs_approval)
    insert("PIECE", subject);
  else
    insert("NAME", content);
}

void sort_conditions(std::vector<condition>& causes) {
  std::ranges::stable_sort(causes, {}, [](const condition& c) {
    return std::tuple{c.is_muted, -static_cast<int>(c.severity), c.type};
  });
}

void show_causes(const std::vector<condition>& causes, summary_view& summary) {
  constexpr std::size_t max_items = 100;
  summary.needs = causes.size();
  summary.attention.assign(causes.begin(),
                           causes.begin() + static_cast<std::ptrdiff_t>(std::min(causes.size(), max_items)));
}

std::vector<condition> merge_causes(const std::vector<condition>& causes) {
  std::vector<condition> merged;
  std::map<std::string_view, std::size_t> places;
  for (const auto& cause : causes) {
    const auto [place, is_new] = places.try_emplace(cause.id, merged.size());
    if (is_new) {
      merged.push_back(cause);
      continue;
    }
    auto& first = merged[place->second];
    first.count += cause.count;
    first.pieces += cause.pieces;
    if (first.since.value == 0 || (cause.since.value != 0 && cause.since < first.since))
      first.since = cause.since;
  }
  return merged;
}

} // namespace weir::health
