#include "actors/store/pieces/reuse_checks.hpp"

#include "actors/model/checks/requests.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/support/service/directory.hpp"

namespace weir {

namespace {

constexpr std::size_t max_parallel_reuse_checks = 8;

/// An unproven copy is asked only if there is no better one, because its check would also permit an early offload.
task<bool> passes_reuse_check(caf::scheduled_actor* self, const domain& d, cid id) {
  WEIR_CO_TRY(const bool was_sound, has_sound_copy(*d.look(), id));
  WEIR_CO_TRY(const bool is_in_vaults, needs_vault(*d.look()));
  if (!was_sound || is_in_vaults) // a vault may be away, and its check would read the whole piece
    co_return was_sound;
  WEIR_CO_TRY(const bool is_proven, has_sound_copy(*d.look(), id, copy_stage::active));
  const check_piece_copies request{id, {}, !is_proven};
  WEIR_AWAIT_RESULT(const auto checked, d.directory->ask(self, check_piece_copies::service, {}, request));
  WEIR_CO_TRY(const bool is_sound, has_sound_copy(*d.look(), id));
  if (is_sound && !checked)
    co_return fail(errc::unreachable, "The node cannot check a piece that has earlier bytes of a large file, and will "
                                      "try again. Check its connection. "
                                          + checked.error().message);
  co_return is_sound;
}

} // namespace

bool has_intact_file(const piece_shelf& shelf, const piece& p) {
  return keeps_its_file(p) && shelf.has_whole(p) && shelf.known_good(p.cid).value_or(true);
}

bool can_check_pieces(const domain& d) {
  if (const auto is_in_vaults = needs_vault(*d.look()); is_in_vaults && *is_in_vaults)
    return true;
  return has_providers(d) && d.directory && d.directory->handle_of(check_piece_copies::service);
}

task<std::set<cid>> find_failing_pieces(caf::scheduled_actor* self, const domain& d, const piece_shelf& shelf,
                                        std::set<cid> pieces) {
  std::set<cid> failing;
  for (auto next = pieces.begin(); next != pieces.end();) {
    if (*d.stopping)
      co_return fail(errc::cancelled, "The node is stopping.");
    std::vector<std::pair<cid, task<bool>>> running;
    for (; next != pieces.end() && running.size() < max_parallel_reuse_checks; ++next)
      if (const auto p = d.look()->get<piece>(*next); !p || !has_intact_file(shelf, p->value))
        running.emplace_back(*next, passes_reuse_check(self, d, *next));
    status outcome; // every check ends before this task does
    for (auto& [id, check] : running) {
      WEIR_AWAIT_RESULT(const auto passed, std::move(check));
      if (!passed)
        outcome = passed.error();
      else if (!*passed)
        failing.insert(id);
    }
    WEIR_CO_CHECK(outcome);
  }
  co_return failing;
}

} // namespace weir
