#include "actors/recovery/runs/readable_copies.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/verdict/copy_inspector.hpp"

#include <algorithm>
#include <set>

namespace weir::recovery {

bool is_readable_copy(const deal& d, copy_stage from, epoch read_due) {
  constexpr auto tolerated =
      tolerated_by_verdict | doubt::shared_operator | doubt::unpaid | doubt::terminated | doubt::same_disk;
  const auto graded = grade(d, read_due);
  return graded.has(doubt::terminated)
             ? graded.counts(from, tolerated | doubt::written_off) && !graded.has(doubt::expired)
             : graded.counts(from, tolerated);
}

result<copy_count> copy_counter::of_piece(const cid& id) {
  if (const auto known = pieces_.find(id); known != pieces_.end())
    return known->second;
  WEIR_TRY(const auto deals, copies_of_piece(state_, id));
  WEIR_TRY(const auto p, state_.find<piece>(id));
  const auto why = p ? p->value.problem : problem{};
  const auto state =
      static_cast<std::uint8_t>(from_ == copy_stage::active ? deal_state::active : deal_state::activated);
  const bool is_blocked = why.any() && why.code != errc::overloaded;
  copy_count found{.has_trouble = is_blocked, .is_blocked = is_blocked};
  std::set<address> holders, keepers, former;
  for (const auto& d : deals) {
    if (is_readable_copy(d, from_, read_due_))
      holders.insert(d.provider);
    if (grade(d).is_kept(from_))
      keepers.insert(d.provider);
    if (grade(d).stage >= from_ || std::ranges::count(d.life, state, &moment::state) > 0)
      former.insert(d.provider);
    found.has_trouble |= !grade(d).counts(copy_stage::intended, tolerated_by_verdict | doubt::same_disk);
  }
  found.readable = static_cast<std::uint32_t>(holders.size());
  found.kept = static_cast<std::uint32_t>(keepers.size());
  found.ever = static_cast<std::uint32_t>(former.size());
  found.had_copy = !former.empty();
  return pieces_[id] = found;
}

result<copy_count> copy_counter::of_content(const content_id& id) {
  WEIR_TRY(const auto places, places_of(state_, id));
  WEIR_TRY(const auto old, places.old ? of_piece(places.old->piece) : result<copy_count>{copy_count{}});
  if (places.parts.empty())
    return old.readable > 0 ? old : copy_count{0, old.had_copy};
  copy_count all{.readable = UINT32_MAX, .had_copy = true, .kept = UINT32_MAX, .ever = UINT32_MAX};
  for (const auto& at : places.parts) {
    WEIR_TRY(auto part, of_piece(at.piece));
    if (has_old_place(places, at)) {
      part.had_copy |= old.had_copy;
      part = old.readable > part.readable ? old : part;
    }
    all = {std::min(all.readable, part.readable), all.had_copy && part.had_copy, all.has_trouble || part.has_trouble,
           all.is_blocked || part.is_blocked,     std::min(all.kept, part.kept), std::min(all.ever, part.ever)};
  }
  return all;
}

const char* state_of_missing_copies(const copy_count& count, std::uint32_t missing, std::uint32_t wanted) {
  if (count.kept + missing > wanted)
    return count.readable < wanted ? "unavailable" : "at risk";
  if (count.is_blocked)
    return "missing";
  return count.ever < wanted ? "being made" : "being replaced";
}

} // namespace weir::recovery
