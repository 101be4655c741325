#include "actors/warm/repacking.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/pieces/wanted_part.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "storage/records/content_groups.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

bool was_just_removed(const content& c, epoch now) {
  return std::ranges::any_of(c.life, [now](const moment& m) {
    return m.state == static_cast<std::uint8_t>(content_state::removed) && m.at != no_epoch
           && now - m.at < repacking_delay;
  });
}

result<bool> is_bound_to_piece(const records::reader& state, const content& c, const placement& at) {
  WEIR_TRY(const auto managed, datasets::managed_content(state, c.id));
  return managed || at.parts != 1 || c.terms.own || c.unverified || c.copies == 0 || c.owner == recovery::catalog_owner;
}

/// Retiring a piece of the catalog's chain makes the next part a base. Returns about its size, or 0 for other pieces.
result<std::uint64_t> size_of_forced_base(const domain& env, const records::reader& state, const piece& p) {
  std::uint64_t size = 0;
  if (!p.catalog.exists())
    return size;
  WEIR_TRY(const auto survey, recovery::survey_catalog(state, *env.archive));
  const auto chain = recovery::current_chain(survey);
  if (std::ranges::any_of(chain, [&p](const recovery::known_part& link) { return link.piece == p.cid; }))
    for (const auto& link : chain)
      size += link.part.size;
  return size;
}

/// The size of one warm copy. 0 if there is none, or if a copy is still on its way.
result<std::uint64_t> settled_rented_size(const records::reader& state, const piece& p) {
  std::uint64_t size = 0;
  if (p.state != weir::piece_state::placed || !p.providers.is_warm())
    return size;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  for (const auto& d : deals) {
    if (is_good(d.state) && d.state != deal_state::active)
      return std::uint64_t{0};
    if (d.is_warm() && d.state == deal_state::active)
      size = d.warm.size;
  }
  return size;
}

} // namespace

result<bool> seems_mostly_live(const records::reader& state, const piece& p) {
  std::uint64_t live = 0, size = p.payload_size;
  WEIR_CHECK(records::each_set_of_piece(state, p.cid, [&](const records::content_set& set) -> result<bool> {
    if (!set.is_group())
      return false;
    WEIR_TRY(const auto at, state.get<placement>({set.sample.id, 0}));
    size = p.encrypted ? std::min(size, at.value.length + p.catalog.size) : size;
    live += max_packed_size(set, set.count);
    return true;
  }));
  return 2 * live >= size;
}

result<repacking_plan> plan_repacking(const domain& env, const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto found, state.get<piece>(piece_id));
  const auto& p = found.value;
  WEIR_TRY(const auto prices, recorded_prices(state));
  WEIR_TRY(const auto rented, settled_rented_size(state, p));
  repacking_plan plan{.may_change_soon = !prices || rented == 0};
  auto size = std::min(rented, p.payload_size);
  std::uint64_t live = 0;
  const auto is_worth_it = [&] {
    return 2 * live < size && does_saved_rent_pay_fees(*prices, size - live, 365 * epochs_per_day, 1, 1);
  };
  if (plan.may_change_soon || !is_worth_it())
    return plan;

  std::set<cid> roots;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece_id));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(const auto c, state.find<content>(id));
    const bool is_removed = !c || c->value.state == content_state::removed;
    plan.is_under_way = plan.is_under_way || (part == old_part && !is_removed);
    if (!c || part == old_part || (is_removed && !was_just_removed(c->value, env.clock->now())))
      continue;
    WEIR_TRY(const auto at, state.get<placement>({id, part}));
    if (p.encrypted) // the name list and the offsets of the live contents would be written again
      size = std::min(size, at.value.length + p.catalog.size);
    live += roots.insert(c->value.cid).second ? max_packed_size(c->value) : 0;
    plan.may_change_soon = plan.may_change_soon || is_removed;
    WEIR_TRY(const bool is_bound, is_bound_to_piece(state, c->value, at.value));
    if (2 * live >= size || (is_bound && !is_removed))
      return repacking_plan{.may_change_soon = plan.may_change_soon};
    if (is_removed)
      continue;
    WEIR_TRY(const auto old, state.find<placement>({id, old_part}));
    if (old || c->value.state != content_state::active)
      return repacking_plan{.may_change_soon = true};
    plan.has_offloaded = plan.has_offloaded || !c->value.local;
    if (plan.contents.size() < contents_per_move)
      plan.contents.insert(id);
  }
  WEIR_TRY(const auto base, size_of_forced_base(env, state, p));
  live += base;
  if (!is_worth_it())
    plan.contents.clear();
  return plan;
}

} // namespace weir::warm
