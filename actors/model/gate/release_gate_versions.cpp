// The decisions of the release gate on versions of files.
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/entry_content.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/gate/version_release.hpp"
#include "actors/model/verdict/verdict.hpp"

#include <algorithm>

namespace weir {

namespace {

/// How well a version would survive. Unlike the order of the verdicts, copies at risk count for more than no copies.
enum class version_safety : std::uint8_t { lost, unprotected, in_progress, at_risk, safe };

struct rated_version {
  version_safety safety = version_safety::lost;
  bool local = false;
  unix_ms kept_until{}; ///< by providers

  /// A version that is not safe itself may have fewer deals.
  bool replaces_locally(const rated_version& old) const {
    return local && (safety == version_safety::safe || (safety >= old.safety && kept_until >= old.kept_until));
  }
};

version_safety version_safety_of(data_verdict verdict) {
  switch (verdict) {
  case data_verdict::safe:
    return version_safety::safe;
  case data_verdict::at_risk:
    return version_safety::at_risk;
  case data_verdict::in_progress:
    return version_safety::in_progress;
  case data_verdict::unprotected:
    return version_safety::unprotected;
  default:
    return version_safety::lost;
  }
}

/// The records also call a version safe whose providers have gone since its last check.
result<confirmation> confirm_version(const domain& env, const records::reader& state, const content_id& id) {
  confirmation found{.has_enough = has_current_copies(env, state)};
  WEIR_TRY(const auto places, places_of(state, id));
  for (const auto& at : places.readable()) {
    WEIR_TRY(auto of_piece, confirmed_copies(env, state, at.piece, {}));
    found.add(std::move(of_piece));
  }
  return found;
}

/// The evidence of a newer version that is as safe. One that needs no new check is preferred, and then the newest.
result<confirmation> confirm_successor(const domain& env, const records::reader& state,
                                       const expiring_version& version) {
  if (version.newer.empty() || std::ranges::find(version.newer, version.entry.content) != version.newer.end())
    return confirmation{};
  assessor assess_content{state, evidence_of(env.world)};
  const auto rate = [&](const content_id& id) -> result<rated_version> {
    WEIR_TRY(const auto record, content_of_entry(state, id));
    WEIR_TRY(const auto found, assess_content(record));
    return rated_version{version_safety_of(found.verdict), record.local, found.dates.kept_until};
  };
  WEIR_TRY(const auto old, rate(version.entry.content));
  if (old.safety == version_safety::lost)
    return confirmation{};
  confirmation best{.has_enough = false};
  for (const auto& id : version.newer) {
    WEIR_TRY(const auto newer, rate(id));
    if (newer.replaces_locally(old))
      return confirmation{};
    if (newer.safety != version_safety::safe)
      continue;
    WEIR_TRY(auto found, confirm_version(env, state, id));
    if (found.has_enough && found.to_check.empty())
      return found;
    if (!best.has_enough)
      best = std::move(found);
  }
  return best;
}

/// Returns nothing once the rule, the lock and the protection from append-only keys have passed by both clocks.
std::optional<version_decision> wait_for_time(const expiring_version& version, unix_ms locked_until,
                                              const clock_reading& now) {
  const auto protection_end = collections::protected_until(version.entry);
  if (const auto due = std::max({version.due, locked_until, protection_end}); now.time < due)
    return version_decision{.retry_at = due};
  const auto rule_end = std::max(version.due, protection_end);
  if (rule_end.value == 0 && locked_until.value == 0)
    return std::nullopt;
  if (now.awaits_chain())
    return version_decision{{.held_because = "The node has not seen the chain since it started, so it cannot confirm "
                                             "the time."},
                            unix_ms{},
                            unix_ms{1}};
  const auto on_this_clock = [&now](unix_ms time, std::int64_t lead) {
    return time.value == 0 ? 0 : time.value + now.gain_since(lead);
  };
  const unix_ms confirmed{std::max(on_this_clock(rule_end, version.lead),
                                   on_this_clock(locked_until, collections::lead_when_written(version.entry)))};
  if (!now.head || confirmed <= now.time)
    return std::nullopt;
  return version_decision{{.held_because = "The time has passed by the node's clock, but not by the chain's. Check "
                                           "the clock and the connection to the chain."},
                          confirmed,
                          unix_ms{now.head->value + confirmed.value - now.time.value}};
}

/// While versions are suspended, the delete marker of an expired file takes the place of the old version "null".
result<std::optional<entry_version>> overwritten_by_expiry(const records::reader& state,
                                                           const expiring_version& version) {
  std::optional<entry_version> found;
  if (!version.is_current)
    return found;
  WEIR_TRY(const auto policy, collections::policy_of(state, version.entry.collection));
  auto visit = [&found](stored<entry_version> old) {
    if (collections::version_id_of(old.value.entry) == collections::null_version)
      found = std::move(old.value);
    return !found;
  };
  if (policy.versioning == versioning_state::suspended)
    WEIR_CHECK(state.each<entry_version>(visit, {records::encode_prefix(policy.collection, version.entry.path), {}}));
  return found;
}

} // namespace

result<release_permit> release_gate::remove_version(const collection_entry& entry, const clock_reading& now,
                                                    bool bypass_governance) {
  WEIR_CHECK(collections::check_unlocked(entry, now, bypass_governance));
  return release_permit{bypass_governance ? release_reason::forced : release_reason::unwanted};
}

result<release_permit> release_gate::remove_versions_of(const records::reader& state, const content_id& id,
                                                        const clock_reading& now) {
  WEIR_CHECK(collections::check_no_locks(state, id, now));
  return release_permit{release_reason::unwanted};
}

result<version_decision> release_gate::expire_version(const expiring_version& version, const clock_reading& now) const {
  const auto lock = version.is_current ? collections::version_lock{} : collections::lock_of(version.entry.headers);
  if (lock.legal_hold)
    return version_decision{};
  if (auto wait = wait_for_time(version, lock.until, now))
    return *std::move(wait);
  WEIR_TRY(const auto overwritten, overwritten_by_expiry(state_, version));
  if (overwritten)
    if (auto wait = wait_for_time(
            {.entry = overwritten->entry, .lead = collections::head_when_replaced(*overwritten).lead}, {}, now))
      return *std::move(wait);
  WEIR_TRY(auto successor, confirm_successor(env_, state_, version));
  if (!successor.has_enough)
    return version_decision{.release = {.held_because = "No newer version is as safe as this one yet."},
                            .waits_for_copies = true};
  if (is_node_paused(state_))
    return version_decision{.release = {.held_because = awaits_resume}};
  if (!successor.to_check.empty() && held_by_damage(env_).empty())
    return version_decision{.release = {.held_because = awaits_check, .to_check = std::move(successor.to_check)},
                            .waits_for_copies = true};
  return version_decision{unless_damaged(env_, release_permit{release_reason::expired})};
}

void release_gate::list_held_versions(const std::string& subject, std::string because) const {
  hold("version", subject, std::move(because));
}

} // namespace weir
