#include "actors/health/conditions/vault_conditions.hpp"

#include "actors/model/catalog/vault_state.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/vaults/vault_records.hpp"

#include <algorithm>

namespace weir::health {

namespace {

bool is_overdue_vault(const vaults::vault& v, unix_ms now) {
  return !v.is_attached && now > v.seen
         && static_cast<std::uint64_t>(now.value - v.seen.value) / 1000 >= v.expect_every_s;
}

/// `backup-stale` counts only the days on which the node has run for a while. This goes by the calendar.
result<bool> is_new_data_without_vault(const records::reader& state, unix_ms now) {
  WEIR_TRY(const auto all, state.list<vaults::vault>());
  for (const auto& row : all) {
    WEIR_TRY(const auto gaps,
             is_overdue_vault(row.value, now) ? vaults::find_gaps(state, row.value) : std::vector<std::string>{});
    if (gaps.empty())
      return false;
  }
  return true;
}

} // namespace

result<std::vector<condition>> find_vault_conditions(const records::reader& state, unix_ms now) {
  using enum condition_code;
  std::vector<condition> found;
  WEIR_TRY(const auto all, state.list<vaults::vault>());
  WEIR_TRY(const bool is_needed, needs_vault(state));
  WEIR_TRY(const bool is_serious, is_needed ? is_new_data_without_vault(state, now) : false);
  const bool has_attached = std::ranges::any_of(all, [](const auto& row) { return row.value.is_attached; });
  for (const auto& row : all) {
    const auto& v = row.value;
    const bool is_read_only = v.is_read_only && !v.reads_versions;                  // that cannot be taken over
    const bool is_paused = v.is_attached && is_read_only && v.foreign_part.empty(); // that has its own condition
    if (!v.problem.any() || is_paused)
      continue;
    const auto code = !v.is_attached ? vault_absent : is_read_only ? vault_read_only : vault_failing;
    auto& made = found.emplace_back(
        condition::of(code, "node", v.name, {v.problem.code, "Vault " + v.name + ": " + v.problem.message}));
    made.id += ":" + v.name;
    made.is_of_needed_vault = is_needed && (v.is_attached || !has_attached); // disks may take turns
    made.action = "weir vault ls";
    if (const auto at = made.remedy.find("VAULT"); at != std::string::npos)
      made.remedy.replace(at, std::string_view{"VAULT"}.size(), v.name);
    if (code == vault_absent) {
      made.since = v.seen;
      if (is_overdue_vault(v, now))
        made.severity = is_serious ? severity::serious : severity::warning;
    } else if (v.problem.code == errc::unreachable) { // the sources of some pieces do not answer, as on a journey
      made.severity = severity::notice;
      made.aged_severity = severity::warning;
      made.ageing = v.carried.empty() ? ageing::running_time : ageing::none; // the next turns of the disks end that
    }
  }
  return found;
}

} // namespace weir::health
