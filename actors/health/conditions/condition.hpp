#pragma once
// A condition is something that needs a person. This file has their kinds; docs/reference/monitoring.md describes them.
#include "actors/health/summary/views.hpp"

#include <span>

namespace weir::health {

/// How long data may be blocked, or make no progress, before that is serious.
inline constexpr epoch_delta max_delay = 3 * epochs_per_day;
inline constexpr std::int64_t max_delay_ms = max_delay * epoch_seconds * 1000;

/// In the order of the list, within one severity.
enum class condition_code : std::uint8_t {
  disk_refuses_writes,
  records_damaged,
  seed_unreadable,
  no_majority,
  records_diverged,
  data_lost,
  replicas_lost,
  clock_wrong,
  deals_not_followed,
  warm_sets_unread,
  data_at_risk,
  data_failed,
  data_blocked,
  data_stalled,
  config_unmet,
  config_refused,
  chain_unreachable,
  payments_paused,
  seed_not_shown,
  warm_account,
  deposit_blocked,
  sync_failing,
  sync_overdue,
  job_failing,
  uploads_refused,
  source_stopped,
  backup_stale,
  backup_covers_less,
  paths_left_out,
  service_failing,
  work_unassigned,
  member_failed,
  member_silent,
  member_lagging,
  policy_differs,
  unit_unclear,
  replicas_missing,
  copy_unhealthy,
  vault_failing,
  vault_read_only,
  vault_absent,
  deletion_held,
  state_unknown,
  heartbeat_failing,
  alerts_failing,
  source_absent,
  source_shrunk,
  data_waiting,
};

struct condition_kind {
  condition_code code;
  const char* name; ///< the public code
  health::severity severity;
  const char* headline; ///< the text of alerts, so it has nothing of a subject
  const char* remedy;
};

std::span<const condition_kind> condition_kinds();
const condition_kind& kind_of(condition_code code);

/// The clock by which a condition ages. By `uptime` it does so after the grace period, and not after its `delay_ms`.
enum class ageing : std::uint8_t { none, calendar, running_time, uptime };

struct condition : attention_item {
  condition_code type = condition_code::state_unknown;
  health::ageing ageing = health::ageing::none;
  std::int64_t delay_ms = max_delay_ms;
  health::severity aged_severity = health::severity::serious;
  errc reason = errc::none;        ///< why a job or an upload has failed
  bool is_pending = false;         ///< it is not listed before it has aged
  bool is_users_own = false;       ///< a user's budget, job, sync or config causes it
  bool is_of_needed_vault = false; ///< the node has no network, so this vault's trouble can cause other conditions
  bool was_reported = false;       ///< it has sent an alert
  std::uint64_t progress = 0;      ///< its ageing starts again whenever this number changes
  std::uint64_t bytes = 0;         ///< with `count` and `pieces` its extent, whose growth ends a mute
  std::string collection{};        ///< the name that alerts show

  /// Gives the cause the kind's code, severity and remedy. `key` tells conditions of one kind apart.
  static condition of(condition_code code, attention_item cause, const std::string& key = {});
  /// A condition of the node itself. `kind` and `subject` are those of an attention item.
  static condition of(condition_code code, const char* kind, const std::string& subject, weir::problem why);

  /// Whether it is serious and not muted. That fails `weir status --check` and `weir doctor`.
  bool is_alarm() const { return severity == health::severity::serious && !is_muted; }
  /// An alarm does, unless the monitor learns of it otherwise. So does an unknown state, from its first moment.
  bool stops_heartbeat() const;
  /// Replaces the placeholders in the remedy's commands, unless the name would need quoting in a shell.
  void complete_remedy();
};

/// Sorts the most urgent first.
void sort_conditions(std::vector<condition>& causes);
/// Puts the first 100 causes into `summary.attention`.
void show_causes(const std::vector<condition>& causes, summary_view& summary);
/// Joins the sorted causes that have the same id. The first stands for them.
std::vector<condition> merge_causes(const std::vector<condition>& causes);

} // namespace weir::health
