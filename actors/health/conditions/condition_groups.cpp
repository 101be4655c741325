#include "actors/health/conditions/condition_groups.hpp"

#include "actors/model/accounts/limits.hpp"
#include "actors/model/verdict/copy_inspector.hpp"

#include <algorithm>
#include <set>

namespace weir::health {

namespace effect_rules {

using enum condition_code;

bool is_any(const condition& c, std::initializer_list<condition_code> codes) {
  return std::ranges::count(codes, c.type) > 0;
}

bool waits_for_money(const condition& c) {
  return is_any(c, {data_blocked, data_at_risk}) && lacks_money(c.problem);
}

/// A user's quota has the code of a full disk too.
bool lacks_room(const condition& c) {
  if (is_any(c, {data_blocked, data_waiting}))
    return c.problem.code == errc::disk_full || c.problem.code == errc::overloaded;
  return c.reason == errc::overloaded || (c.reason == errc::disk_full && accounts::is_operator(c.owner));
}

bool is_failing_purchase(const condition& c) {
  return c.type == service_failing && c.problem.code != errc::timeout
         && (c.subject == "deal_maker" || c.subject == "warm_uploads" || c.subject == "warm_funds");
}

/// What stands still while the node cannot commit.
bool needs_commits(const condition& c) {
  return is_any(c, {deals_not_followed, warm_sets_unread, data_stalled, sync_overdue, source_stopped, uploads_refused});
}

bool has_same_source(const condition& cause, const condition& effect) {
  return cause.owner == effect.owner
         && (cause.collection.empty() ? cause.subject == effect.subject : cause.collection == effect.collection);
}

/// Data that cannot be paid for stays on the disk, and fills it.
bool follows_from_block(const condition& cause, const condition& effect) {
  if (effect.type == deletion_held)
    return !cause.is_users_own || cause.owner == effect.owner;
  if (cause.is_users_own || cause.type == effect.type)
    return !cause.is_users_own && waits_for_money(cause) && lacks_room(effect);
  if (waits_for_money(cause))
    return (waits_for_money(effect) && effect.problem.code == cause.problem.code && !effect.is_users_own)
           || lacks_room(effect) || is_failing_purchase(effect);
  return lacks_room(cause) && (lacks_room(effect) || is_failing_purchase(effect));
}

/// A stale backup and these can begin in either order, and the one that has alerted first stays on top.
bool shows_same_stall(const condition& other, const condition& stale) {
  if (other.type == sync_overdue)
    return has_same_source(other, stale);
  return is_service_of_backups(other)
         || (other.type == data_stalled && (!other.is_users_own || other.owner == stale.owner));
}

bool stops_backup(const condition& cause, const condition& stale) {
  if (shows_same_stall(cause, stale))
    return cause.was_reported || !stale.was_reported;
  if (is_any(cause, {uploads_refused, job_failing, sync_failing, source_stopped}))
    return has_same_source(cause, stale);
  if (is_any(cause, {data_blocked, data_at_risk, data_failed}))
    return (!cause.is_users_own || cause.owner == stale.owner) && (cause.kind != "replication" || stale.kind == "job");
  if (cause.type == warm_account) // an early warning stops nothing
    return lacks_money(cause.problem) && cause.severity == severity::serious;
  return is_any(cause, {disk_refuses_writes, seed_unreadable, no_majority, clock_wrong, deals_not_followed,
                        chain_unreachable, payments_paused, warm_sets_unread});
}

/// Errs on the side of two conditions, because an effect sends no alert of its own. A loss is never an effect.
bool follows_from(const condition& cause, const condition& effect) {
  if (effect.type == backup_stale)
    return stops_backup(cause, effect);
  switch (cause.type) {
  case backup_stale:
    return shows_same_stall(effect, cause) && cause.was_reported && !effect.was_reported;
  case clock_wrong:
    return is_any(effect, {chain_unreachable, state_unknown, source_stopped})
           || (effect.type == deals_not_followed && effect.kind == "chain");
  case disk_refuses_writes:
    return needs_commits(effect) || lacks_room(effect);
  case no_majority:
    return needs_commits(effect) || is_any(effect, {member_failed, member_silent, replicas_missing, state_unknown});
  case deals_not_followed:
  case chain_unreachable:
    return is_any(effect, {chain_unreachable, warm_sets_unread, data_stalled});
  case payments_paused:
    return is_any(effect, {data_stalled, sync_overdue, deletion_held})
           || (effect.type == data_blocked && effect.problem.code == errc::precondition);
  case warm_account:
    return lacks_money(cause.problem) && !effect.is_users_own
           && ((waits_for_money(effect) && effect.problem.code == cause.problem.code) || is_failing_purchase(effect));
  case data_blocked:
  case data_at_risk:
    return follows_from_block(cause, effect);
  case data_stalled:
  case data_failed:
    return effect.type == deletion_held;
  case uploads_refused:
    return has_same_source(cause, effect) && is_any(effect, {sync_failing, paths_left_out, source_stopped});
  case job_failing:
  case sync_failing:
    return has_same_source(cause, effect) && is_any(effect, {source_absent, source_stopped, sync_overdue});
  case source_stopped:
    return has_same_source(cause, effect) && is_any(effect, {source_absent, sync_overdue});
  default:
    return false;
  }
}

/// Causes come before those that they can have as effects.
constexpr std::array cause_order{disk_refuses_writes, seed_unreadable,   no_majority,     clock_wrong,
                                 deals_not_followed,  chain_unreachable, payments_paused, warm_sets_unread,
                                 warm_account,        data_blocked,      data_at_risk,    data_failed,
                                 uploads_refused,     job_failing,       sync_failing,    source_stopped,
                                 backup_stale,        data_stalled,      sync_overdue,    service_failing};
/// Bounds the work, which grows with the product of causes and effects.
constexpr std::size_t max_tried_causes = 100;

std::vector<const condition*> possible_causes(const std::vector<condition>& all) {
  std::vector<const condition*> found;
  for (const auto code : cause_order) {
    const auto first = std::ssize(found);
    for (const auto& c : all)
      if (c.type == code && !c.is_muted && c.severity != severity::notice && found.size() < max_tried_causes)
        found.push_back(&c);
    std::stable_partition(found.begin() + first, found.end(), [](const condition* c) { return waits_for_money(*c); });
  }
  return found;
}

/// Returns the id of the first cause for each id whose items all follow from it.
std::map<std::string, std::string> find_roots(const std::vector<condition>& all) {
  std::map<std::string, std::string> roots;
  std::set<std::string> with_effects;
  for (const auto* cause : possible_causes(all)) {
    const auto root = roots.contains(cause->id) ? roots[cause->id] : cause->id;
    std::map<std::string, bool> follows;
    for (const auto& c : all)
      follows.try_emplace(c.id, true).first->second &= !c.is_muted && follows_from(*cause, c);
    for (const auto& [id, is_effect] : follows)
      if (is_effect && id != cause->id && id != root && !with_effects.contains(id) && roots.emplace(id, root).second)
        with_effects.insert(root);
  }
  return roots;
}

} // namespace effect_rules

bool is_service_of_backups(const condition& c) {
  constexpr std::array<std::string_view, 13> names{
      "jobs",         "collections",    "bucket_creator", "runs",      "bucket_processor", "catalog", "deal_maker",
      "warm_account", "transfer_queue", "warm_uploads",   "warm_sets", "copy_checker",     "rollup"};
  return c.type == condition_code::service_failing && std::ranges::count(names, c.subject) > 0;
}

void group_effects(std::vector<condition>& causes) {
  const auto roots = effect_rules::find_roots(causes);
  std::map<std::string, std::vector<condition>> effects;
  std::vector<condition> tops;
  sort_conditions(causes);
  for (auto& c : std::exchange(causes, {})) {
    const auto root = roots.find(c.id);
    if (root == roots.end()) {
      tops.push_back(std::move(c));
    } else if (c.type != condition_code::source_absent) { // its alarm says the same
      c.caused_by = root->second;
      effects[root->second].push_back(std::move(c));
    }
  }
  for (auto& top : tops)
    if (const auto own = effects.find(top.id); own != effects.end())
      top.severity = std::max(top.severity, own->second.front().severity);
  sort_conditions(tops);
  for (auto& top : tops) {
    auto own = effects.extract(top.id);
    causes.push_back(std::move(top));
    if (own)
      std::ranges::move(own.mapped(), std::back_inserter(causes));
  }
}

} // namespace weir::health
