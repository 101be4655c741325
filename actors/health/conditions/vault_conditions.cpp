#include "actors/health/conditions/vault_conditions.hpp"

#include "actors/model/vaults/vault_records.hpp"

namespace weir::health {

result<std::vector<condition>> find_vault_conditions(const records::reader& state, unix_ms now) {
  using enum condition_code;
  std::vector<condition> found;
  WEIR_TRY(const auto all, state.list<vaults::vault>());
  for (const auto& row : all) {
    const auto& v = row.value;
    const bool is_paused = v.is_attached && v.is_read_only && v.foreign_part.empty(); // that has its own condition
    if (!v.problem.any() || is_paused)
      continue;
    const auto code = !v.is_attached ? vault_absent : v.is_read_only ? vault_read_only : vault_failing;
    auto& made = found.emplace_back(
        condition::of(code, "node", v.name, {v.problem.code, "Vault " + v.name + ": " + v.problem.message}));
    made.id += ":" + v.name;
    made.action = "weir vault ls";
    if (const auto at = made.remedy.find("VAULT"); at != std::string::npos)
      made.remedy.replace(at, std::string_view{"VAULT"}.size(), v.name);
    if (code == vault_absent) {
      made.since = v.seen;
      if (now > v.seen && static_cast<std::uint64_t>(now.value - v.seen.value) / 1000 >= v.expect_every_s)
        made.severity = severity::warning;
    } else if (v.problem.code == errc::unreachable) { // the sources of some pieces do not answer, as on a journey
      made.severity = severity::notice;
      made.aged_severity = severity::warning;
      made.ageing = ageing::running_time;
    }
  }
  return found;
}

} // namespace weir::health
