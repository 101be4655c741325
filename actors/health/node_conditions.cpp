#include "actors/health/node_conditions.hpp"

#include "actors/cluster/consensus/diverged_members.hpp"
#include "actors/filecoin/warm/warm_services.hpp"
#include "actors/health/arrivals/source_conditions.hpp"
#include "actors/health/conditions/blocked_work.hpp"
#include "actors/health/conditions/funds_condition.hpp"
#include "actors/health/conditions/policy_conditions.hpp"
#include "actors/health/conditions/refused_configs.hpp"
#include "actors/health/conditions/unassigned_work.hpp"
#include "actors/health/conditions/vault_conditions.hpp"
#include "actors/health/outcome/backup_outcomes.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/verdict/unread_copies.hpp"
#include "actors/store/encryption/seed_check.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/chain_view.hpp"
#include "messages/types/text.hpp"
#include "storage/records/leveldb/other_databases.hpp"
#include "storage/support/write_probe.hpp"

#include <algorithm>
#include <sys/stat.h>

namespace weir::health {

namespace node_checks {

using enum condition_code;

constexpr std::uint64_t max_normal_lag = 1000;
/// Some work is not tried again after a failure, so its service does not keep failing.
constexpr std::int64_t max_retry_gap_ms = std::chrono::milliseconds{std::chrono::hours{12}}.count();

result<std::vector<condition>> find_payment_pause(const records::reader& state) {
  std::vector<condition> found;
  WEIR_TRY(const auto pause, state.find<cluster::payment_pause>(cluster::payment_pause::key));
  if (pause) {
    auto& paused = found.emplace_back(
        condition::of(payments_paused, "node", "payments", {errc::precondition, kind_of(payments_paused).headline}));
    paused.ageing = ageing::calendar;
    paused.since = pause->value.since;
    if (is_node_read_only(state))
      paused.remedy = read_only_node;
    WEIR_TRY(const bool is_in_vaults, needs_vault(state));
    if (is_in_vaults)
      paused.problem.message = "The node is paused, so its vaults are only read.";
  }
  return found;
}

result<std::vector<condition>> find_seed_problem(const health_node& node, const records::reader& state,
                                                 const std::set<std::string>& seeds) {
  const auto& archive = node.env.archive;
  WEIR_TRY(const auto why, archive && archive->keys ? check_seed(state, *archive->keys, seeds) : problem{});
  if (node.env.world.lacks_seed)
    *node.env.world.lacks_seed = why.any();
  return why.any() ? std::vector{condition::of(seed_unreadable, "node", "seed", why)} : std::vector<condition>{};
}

/// It ages only while providers can have data that nothing but this disk opens.
result<std::vector<condition>> find_words_condition(const health_node& node, const records::reader& state,
                                                    const std::set<std::string>& seeds) {
  WEIR_TRY(auto why, find_unshown_words(state, node.env.archive.get(), seeds));
  if (!why.any())
    return std::vector<condition>{};
  auto made = condition::of(seed_not_shown, "node", "seed", std::move(why));
  made.ageing = node.options.has_network && !seeds.empty() ? ageing::calendar : ageing::none;
  return std::vector{made};
}

/// It ages by the proof, so neither a restart nor a change of leader delays it.
result<std::vector<condition>> find_unread_sets(const health_node& node, const records::reader& state) {
  const auto chain = evidence_of(node.env.world);
  WEIR_TRY(const auto oldest, oldest_unread_proof(state, chain.read_due));
  if (oldest == no_epoch)
    return std::vector<condition>{};
  auto made = condition::of(warm_sets_unread, "node", "warm storage", unread_copies_problem());
  if (chain.read_due - oldest > max_delay)
    made.severity = severity::serious;
  for (const auto& service : node.env.directory->statuses())
    if (service.name == service_ids::warm_sets.name && service.failing > 0)
      made.problem.message += " The last error: " + service.last_error;
  return std::vector{made};
}

condition damage_condition(const records::damage& found) {
  auto made = condition::of(records_damaged, "node", "records", {errc::corrupt, found.where + ": " + found.what});
  if (records::is_journal_damage(found))
    made.severity = severity::warning;
  return made;
}

void add_chain_conditions(const health_node& node, const summary_view& summary, std::vector<condition>& found) {
  const auto& chain = node.env.world.chain;
  if (!chain)
    return;
  const auto lapse = chain->evidence().lapse;
  const bool has_deals = std::ranges::any_of(summary.deals, [](const auto& entry) { return entry.second > 0; });
  const bool is_reported = lapse != chain_lapse::none && summary.of(content_health::under_replicated).count > 0;
  if (has_deals && !chain->is_current() && !is_reported)
    found.push_back(unknown_state("chain", "The node has not seen a current head of the chain."));
  const auto waiting = summary.of(content_health::in_progress).count;
  if (waiting > 0 && chain->has_chain() && (lapse == chain_lapse::old_head || lapse == chain_lapse::blind_leader)) {
    auto& unreachable = found.emplace_back(
        condition::of(chain_unreachable, "node", "chain", {errc::out_of_sync, kind_of(chain_unreachable).headline}));
    unreachable.ageing = ageing::calendar;
  }
  for (const auto& service : node.env.directory->statuses())
    if (service.name == service_ids::deal_tracker.name && service.failing > 0) {
      auto failing = condition::of(deals_not_followed, "node", "deals",
                                   {errc::chain_error, "Deals cannot be read from the chain: " + service.last_error});
      failing.id += ":tracker";
      failing.is_pending = true;
      failing.ageing = ageing::running_time;
      found.push_back(std::move(failing));
    }
}

/// The deal tracker has a condition of its own.
void add_failing_services(const health_node& node, std::vector<condition>& found) {
  for (const auto& service : node.env.directory->statuses()) {
    const bool is_repeated = node.env.world.wall().value - service.last_error_time.value < max_retry_gap_ms;
    if (service.failing == 0 || !is_repeated || service.name == service_ids::deal_tracker.name)
      continue;
    auto& failing = found.emplace_back(
        condition::of(service_failing, "node", service.name,
                      {errc::internal, "The service " + service.name + " keeps failing: " + service.last_error}));
    failing.id += ":" + service.name;
    failing.ageing = ageing::running_time;
  }
}

void add_disk_conditions(disk_account& disk, std::vector<condition>& found) {
  if (auto why = disk.forecast().problem; why.any()) {
    const bool is_before_offload = why.code == errc::too_large;
    const bool needs_space = why.code == errc::disk_full || is_before_offload;
    auto& blocked = found.emplace_back(condition::of(data_blocked, "node", "disk", std::move(why)));
    blocked.id += ":upkeep";
    blocked.ageing = is_before_offload ? ageing::none : ageing::calendar; // local data is in no danger
    blocked.remedy = needs_space ? "Free space on the disk of the data folder, or move that folder to a larger disk."
                                 : "Give the node a faster link to the providers.";
  }
  if (const auto why = disk.recent_wait(); !why.empty()) {
    auto& waiting =
        found.emplace_back(condition::of(data_waiting, "node", "disk", {errc::overloaded, "New data waits. " + why}));
    waiting.id += ":disk";
    waiting.remedy = "The uploads continue when there is room. More free space on the disk makes them faster.";
  }
}

template <class Predicate>
std::string names_of_members(const cluster_survey& survey, const Predicate& wanted) {
  std::vector<std::string> names;
  for (const auto& m : survey.members)
    if (wanted(m))
      names.push_back(m.name);
  return join_with(names, ", ");
}

} // namespace node_checks

condition unknown_state(const std::string& key, std::string message) {
  auto made = condition::of(condition_code::state_unknown, "node", key, {errc::out_of_sync, std::move(message)});
  made.id += ":" + key;
  made.ageing = ageing::uptime;
  return made;
}

stored_findings read_stored_conditions(const health_node& node, const stored_query& query) {
  using namespace node_checks;
  const auto state = node.newest();
  stored_findings findings;
  auto& found = findings.conditions;
  const auto add = [&found](const char* key, const result<std::vector<condition>>& more) {
    if (more)
      found.insert(found.end(), more->begin(), more->end());
    else
      found.push_back(unknown_state(key, "The records cannot be read. " + more.error().message));
  };
  add("seed", find_seed_problem(node, *state, query.seeds));
  add("words", find_words_condition(node, *state, query.seeds));
  add("pause", find_payment_pause(*state));
  add("policy", find_policy_differences(*state));
  add("configs", node.configs->find(node.env, *state));
  add("vaults", find_vault_conditions(*state, query.now.wall));
  const bool auto_deposit = cluster::is_auto_deposit_on(*state, node.env.archive.get());
  add("account", find_funds_condition(*state, auto_deposit, evidence_of(node.env.world)));
  add("sets", find_unknown_pieces(*state));
  add("preparations", find_blocked_preparations(*state));
  add("deposit", find_deposit_condition(*state, auto_deposit));
  if (auto sources = find_source_conditions(*state, query.arrivals, query.now)) {
    add("runs", std::move(sources->conditions));
    findings.sources = std::move(sources->sources);
  } else {
    add("runs", sources.error());
  }
  if (auto outcomes =
          find_outcome_conditions(*state, node.env.archive.get(), node.options.has_network, query.arrivals)) {
    add("backups", std::move(outcomes->conditions));
    findings.backups = std::move(outcomes->positions);
  } else {
    add("backups", outcomes.error());
  }
  if (auto outages = query.has_unsound_copies ? survey_outages(*state) : outage_survey{})
    findings.outages = *std::move(outages);
  if (node.options.has_network) {
    add("progress", find_stalled_data(*state, query.stalls));
    add("proofs", find_unread_sets(node, *state));
    add("replications", find_blocked_replications(*state));
    add("stray-sets", find_stray_sets(*state, query.stalls.head));
    add("deletions", find_held_deletions(*state, query.now.wall, node.env.clock->now()));
  }
  if (const auto damage = node.env.records().known_damage())
    found.push_back(damage_condition(*damage));
  else if (const auto others = records::known_damage_of_other_databases(node.options.data); !others.empty())
    found.push_back(damage_condition(others.front()));
  return findings;
}

status probe_disks(const health_node& node) {
  const auto& root = node.options.data;
  std::set<dev_t> disks;
  for (const auto& folder : {root, root / "records", root / "blocks", root / "pieces"})
    if (struct stat about{}; ::stat(folder.c_str(), &about) != 0 || disks.insert(about.st_dev).second)
      WEIR_CHECK(probe_write(folder));
  auto& store = node.env.records();
  const records::local_mutation absent{"write-probe", "none", std::nullopt};
  return store.last_local_write() ? status{} : store.local_write({&absent, 1}, records::durability::synced);
}

std::vector<condition> present_conditions(const health_node& node, const summary_view& summary, const status& probe) {
  using namespace node_checks;
  std::vector<condition> found;
  const auto& store = node.env.records();
  for (const auto& write : {probe, store.last_commit(), store.last_local_write()})
    if (!write && found.empty())
      found.push_back(condition::of(disk_refuses_writes, "node", "disk",
                                    {write.error().code, "The disk refuses writes. " + write.error().message}));
  if (node.env.cluster && !node.env.cluster->caught_up)
    found.push_back(unknown_state("cluster", "This member has not caught up with a majority of its cluster."));
  if (found.empty() && !(node.options.has_network && evidence_of(node.env.world).is_stale())) // else the cause is known
    add_failing_services(node, found);
  add_chain_conditions(node, summary, found);
  if (const auto& units = node.options.unclear_units; !units.empty())
    found.push_back(condition::of(unit_unclear, "node", "settings", {errc::invalid_argument, join_with(units, " ")}));
  if (const auto shelf = node.shelf.lock())
    add_disk_conditions(shelf->ledger().disk(), found);
  return found;
}

std::vector<condition> cluster_conditions(const health_node& node, const cluster_survey& survey) {
  using namespace node_checks;
  std::vector<condition> found;
  if (!node.env.cluster)
    return found;
  const auto add = [&found](condition_code code, const char* check, errc why, std::string detail) -> condition& {
    auto& made = found.emplace_back(condition::of(code, "cluster", check, {why, std::move(detail)}));
    made.action = "weir cluster health";
    return made;
  };
  const auto kept = node.options.data / cluster::diverged_records_folder;
  if (const auto names = join_with(cluster::diverged_members(node.env.records()), ", "); !names.empty()) {
    add(records_diverged, "cluster-records", errc::corrupt, "The records of " + names + " differ from the cluster's.");
  } else if (std::error_code ignored; std::filesystem::exists(kept, ignored)) {
    auto& replaced = add(records_diverged, "cluster-records", errc::corrupt,
                         "This member's records differed and were replaced, so writes may have been lost.");
    replaced.severity = severity::warning;
    replaced.remedy = "Check your recent writes, then delete the old records in " + kept.string() + ".";
  }
  if (!survey.has_majority)
    add(no_majority, "majority", errc::no_quorum,
        "This member hears no majority of the cluster, so it accepts no writes.");
  else if (auto unassigned = survey.members_read ? find_unassigned_work(node) : survey.members_read.error())
    std::ranges::move(*unassigned, std::back_inserter(found));
  else
    found.push_back(unknown_state("members", "The records cannot be read. " + unassigned.error().message));
  const auto is_down = [](const member_survey& m) { return m.state == "failed" || m.state == "silent"; };
  if (const auto down = names_of_members(survey, is_down); !down.empty())
    add(std::ranges::count(survey.members, "failed", &member_survey::state) > 0 ? member_failed : member_silent,
        "members", errc::unreachable, "These members do not respond: " + down + ".")
        .bytes = static_cast<std::uint64_t>(std::ranges::count_if(survey.members, is_down));
  const auto is_behind = [&](const member_survey& m) { return m.lag > max_normal_lag && !is_down(m); };
  if (const auto behind = names_of_members(survey, is_behind); !behind.empty())
    add(member_lagging, "lag", errc::out_of_sync,
        "These members are more than " + std::to_string(max_normal_lag) + " revisions behind: " + behind + ".");
  if (const auto lost = survey.objects.lost; lost > 0)
    add(replicas_lost, "copies", errc::not_found,
        "Pins, contents or pieces without a copy on any member: " + std::to_string(lost) + ".")
        .bytes = lost;
  else if (const auto degraded = survey.objects.states.at("degraded"); degraded > 0)
    add(replicas_missing, "copies", errc::precondition,
        "Pins, contents or pieces with too few copies: " + std::to_string(degraded) + ".")
        .bytes = degraded;
  return found;
}

} // namespace weir::health
