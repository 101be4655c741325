#include "actors/warm/repacking.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "storage/records/content_groups.hpp"
#include "storage/records/loose_contents.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// An upper bound of what a content takes in a CAR, so that a new piece never looks mostly dead.
template <class Contents>
std::uint64_t max_packed_size(const Contents& c, std::uint64_t count = 1) {
  constexpr std::uint64_t per_block = 80, per_content = 256;
  return c.dag_size + c.blocks * per_block + count * per_content;
}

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

/// Whether the content's bucket found the same bytes in an existing piece, whose name list does not have the content.
result<bool> has_joined_twin(const records::reader& state, const content& c, const piece& p) {
  if (c.bucket == p.bucket)
    return false;
  WEIR_TRY(const auto b, state.find<bucket>(c.bucket));
  return b && std::ranges::find(b->value.pieces, p.cid) != b->value.pieces.end();
}

struct replacement_facts {
  piece record;
  revision placed{}; ///< the newest placement of a moved content
  bool has_unlisted = false;
};

result<std::set<cid>> unrecoverable_of(const domain& env, const records::reader& state, const cid& old,
                                       const std::map<cid, replacement_facts>& replacements) {
  std::set<cid> found;
  WEIR_TRY(const auto settings, effective_archive_settings(state, env.archive.get()));
  if (!settings.catalog)
    return found;
  WEIR_TRY(const auto survey, recovery::survey_catalog(state, *env.archive));
  WEIR_TRY(const auto before, state.get<piece>(old));
  // The revision of the first placements is not kept, so any retrievable catalog is taken to have them.
  WEIR_TRY(const bool was_recoverable, recovery::is_packing_recoverable(state, survey, before.value, revision{1}));
  for (const auto& [id, facts] : replacements) {
    WEIR_TRY(const bool is_recoverable, recovery::is_packing_recoverable(
                                            state, survey, facts.has_unlisted ? piece{} : facts.record, facts.placed));
    if (was_recoverable && !is_recoverable)
      found.insert(id);
  }
  return found;
}

void remove_old_placement(const release_permit& /* permit */, const stored<content>& c, const stored<placement>& old,
                          const cid& replacement, transaction_builder& t) {
  using records::fact;
  t.remove(old);
  t.update(c, c.value);
  t.say(event_kind::content_active, c.value.id.value, c.value.owner,
        {fact("piece", replacement), fact("cid", c.value.cid)});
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

result<moved_contents> find_moved_contents(const domain& env, const records::reader& state, const cid& old) {
  moved_contents moved{.as_of = state.at()};
  std::map<cid, replacement_facts> replacements;
  WEIR_TRY(const auto keys, records::loose_keys_of_piece(state, old));
  for (const auto& [in, id, part] : keys) {
    if (part != old_part || moved.contents.size() == contents_per_move)
      continue;
    WEIR_TRY(const auto c, state.find<content>(id));
    if (!c || c->value.state != content_state::active)
      continue;
    WEIR_TRY(const auto places, places_of(state, id));
    bool has_copies = !places.parts.empty();
    for (const auto& at : places.parts) {
      auto& facts = replacements[at.piece];
      if (moved.replacements.insert(at.piece).second) {
        WEIR_TRY(auto p, state.get<piece>(at.piece));
        facts.record = std::move(p.value);
      }
      WEIR_TRY(const auto written, state.get<placement>({id, at.part}));
      WEIR_TRY(const bool is_twin, has_joined_twin(state, c->value, facts.record));
      facts.placed = std::max(facts.placed, written.rev);
      facts.has_unlisted = facts.has_unlisted || is_twin;
      has_copies =
          has_copies && (facts.record.state == weir::piece_state::placed || facts.record.copies > c->value.copies);
    }
    if (has_copies)
      moved.contents.push_back(id);
  }
  if (!moved.contents.empty()) {
    WEIR_TRY(moved.unrecoverable, unrecoverable_of(env, state, old, replacements));
  }
  return moved;
}

result<transaction_builder> finish_moves(const domain& env, const records::reader& state, const cid& old,
                                         const moved_contents& moved) {
  transaction_builder t;
  const release_gate gate{env, state};
  std::map<std::pair<cid, std::uint32_t>, release_decision> decisions;
  bool has_moved = false;
  for (const auto& id : moved.contents) {
    WEIR_TRY(const auto c, state.get<content>(id));
    WEIR_TRY(const auto before, state.find<placement>({id, old_part}));
    WEIR_TRY(const auto places, places_of(state, id));
    if (!before || before->value.piece != old || c.value.state != content_state::active)
      continue;
    std::vector<release_permit> permits;
    for (const auto& at : places.parts) {
      const std::pair key{at.piece, c.value.copies};
      if (!decisions.contains(key)) {
        WEIR_TRY(auto decision,
                 gate.repacked_piece(old, at.piece, c.value.copies, !moved.unrecoverable.contains(at.piece), t));
        decisions.emplace(key, std::move(decision));
      }
      WEIR_TRY(const auto written, state.get<placement>({id, at.part}));
      if (const auto& permit = decisions.at(key).permit; permit && written.rev <= moved.as_of)
        permits.push_back(*permit);
    }
    if (permits.empty() || permits.size() != places.parts.size())
      continue;
    remove_old_placement(permits[0], c, *before, places.parts[0].piece, t);
    has_moved = true;
  }
  if (!has_moved)
    return transaction_builder{};
  return t;
}

} // namespace weir::warm
