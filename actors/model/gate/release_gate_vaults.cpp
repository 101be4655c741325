// The gate's rules for the files in vaults, for vaults themselves, and for the copies that a vault takes over.
#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/catalog/vault_state.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/gate/release_gate.hpp"

#include <algorithm>

namespace weir {

namespace {

/// How long `weir recover --at` can undo an accident.
constexpr std::chrono::milliseconds vault_grace = std::chrono::days{30};

result<bool> has_other_source(const records::reader& state, const piece& p, const std::string& vault_name) {
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  WEIR_TRY(const auto files, vaults::files_of_piece(state, p.cid));
  return (p.local && p.problem.code != errc::corrupt)
         || count_holders(deals, no_epoch, doubt::no_recent_check | doubt::shared_operator) > 0
         || std::ranges::any_of(files, [&](const auto& file) { return file.vault != vault_name && !file.is_damaged; });
}

} // namespace

std::optional<release_permit> release_gate::vault_file(unix_ms unneeded_since, bool is_pruning) const {
  const auto now = vaults::trusted_time(env_);
  const bool has_expired = now && std::min(*now, env_.world.wall()).value - unneeded_since.value >= vault_grace.count();
  if (is_node_paused(state_) || !(is_pruning || has_expired))
    return std::nullopt;
  return unless_damaged(env_, release_permit{is_pruning ? release_reason::forced : release_reason::expired}).permit;
}

result<release_permit> release_gate::vault(const std::string& name, bool forced) const {
  if (forced)
    return release_permit{release_reason::forced};
  std::vector<cid> pieces;
  WEIR_CHECK(state_.each<vaults::stored_piece>([&](const stored<vaults::stored_piece>& row) {
    if (row.value.vault == name)
      pieces.push_back(row.value.piece);
  }));
  std::uint64_t only_here = 0;
  for (const auto& id : pieces) {
    WEIR_TRY(const auto p, state_.get<piece>(id));
    WEIR_TRY(const bool is_spare,
             p.value.state == piece_state::retired ? true : has_other_source(state_, p.value, name));
    only_here += is_spare ? 0 : 1;
  }
  if (only_here == 0)
    return release_permit{release_reason::redundant};
  return fail(errc::precondition,
              "The vault has the only copy of the files in " + std::to_string(only_here)
                  + " of its pieces. Fill another vault first, or give them up with --force. To move it, run `weir "
                    "vault add` with its name and the new place.",
              name);
}

result<surplus_copies> release_gate::warm_copies_left_for_vault(const piece& p, const std::vector<deal>& deals) const {
  WEIR_TRY(const bool is_marker, recovery::holds_only_a_marker(state_, p));
  const bool is_wanted = p.state != piece_state::retired && !is_marker;
  WEIR_TRY(auto copies, is_wanted ? confirmed_copies(env_, state_, p.cid, {.allows_same_disk = true}) : confirmation{});
  const auto name = p.cid.text();
  const auto reason = is_wanted ? release_reason::redundant : release_reason::unwanted;
  const auto decision = is_node_paused(state_) ? hold("warm-copy", name, awaits_resume)
                        : copies.has_enough    ? allow_confirmed("warm-copy", name, reason, std::move(copies))
                                               : hold("warm-copy", name, needs_attached_vault);
  surplus_copies found{.is_waiting = !decision.permit};
  for (const auto& d : deals)
    if (decision.permit && d.is_warm() && (d.state == deal_state::activated || d.state == deal_state::active))
      found.permits.emplace_back(d.uuid, *decision.permit);
  return found;
}

} // namespace weir
