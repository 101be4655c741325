#include "actors/filecoin/warm/sparse_pieces.hpp"

#include "actors/filecoin/warm/part_sizes.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/pieces/compressed_share.hpp"
#include "actors/model/pieces/split_contents.hpp"
#include "actors/model/pieces/wanted_part.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

constexpr epoch_delta one_year = 365 * epochs_per_day;
/// A removed content keeps its record for longer than this, so a younger piece without one has no dead bytes.
constexpr epoch_delta min_removal_memory = 60 * epochs_per_day;

/// Less is not worth a new piece in a vault, unless it is pruned.
constexpr std::uint64_t min_freed_room = 64 << 10;

epoch removal_epoch(const content& c) {
  const auto found = std::ranges::find(c.life, static_cast<std::uint8_t>(content_state::removed), &moment::state);
  return found == c.life.end() ? no_epoch : found->at;
}

repacking_target target_of(const piece& p, const content& c) {
  return {c.bucket_name.empty() ? owner_id{} : c.owner, c.bucket_name, p.providers, p.copies, p.encrypted};
}

/// Whether the dead bytes pay the piece's share of a full request for removals, in a year or in the time that has
/// passed.
bool pays_own_removal(const price_list& prices, std::uint64_t dead, epoch_delta dead_for) {
  return rent_for(prices, dead, std::max(dead_for, one_year)) > prices.removal_fee.divided_by(max_pieces_per_removal);
}

result<bool> is_bound_to_piece(const records::reader& state, const content& c) {
  WEIR_TRY(const auto managed, datasets::managed_content(state, c.id));
  return managed || c.terms.own || c.unverified || c.copies == 0 || c.owner == recovery::catalog_owner;
}

/// Retiring a piece of the catalog's chain makes the next part a base. Returns about its size, or 0 for other pieces.
result<std::uint64_t> size_of_forced_base(const domain& env, const records::reader& state, const std::set<cid>& ids) {
  std::uint64_t size = 0;
  bool has_part = false;
  for (const auto& id : ids) {
    WEIR_TRY(const auto p, state.get<piece>(id));
    has_part = has_part || p.value.catalog.exists();
  }
  if (!has_part)
    return size;
  WEIR_TRY(const auto survey, recovery::survey_catalog(state, *env.archive));
  const auto chain = recovery::current_chain(survey);
  if (std::ranges::any_of(chain, [&ids](const recovery::known_part& link) { return ids.contains(link.piece); }))
    for (const auto& link : chain)
      size += link.part.size;
  return size;
}

/// Whether the target has live contents in a piece besides these.
result<bool> has_other_pieces(const records::reader& state, const repacking_target& target, const std::set<cid>& ids) {
  bool found = false;
  status read;
  WEIR_CHECK(state.each<piece>([&](const stored<piece>& p) {
    if (p.value.state == weir::piece_state::retired || !p.value.providers.is_warm() || ids.contains(p.value.cid))
      return true;
    read = records::each_set_of_piece(state, p.value.cid, [&](const records::content_set& set) -> result<bool> {
      if (set.sample.state == content_state::removed)
        return true;
      found = set.sample.owner != recovery::catalog_owner && target_of(p.value, set.sample) == target;
      return false;
    });
    return read.ok() && !found;
  }));
  if (!read)
    return read.error();
  return found;
}

result<bool> is_settled_content(const records::reader& state, const content& c) {
  WEIR_TRY(const auto old, state.find<placement>({c.id, old_part}));
  return !old && c.state == content_state::active;
}

/// The mean of the epochs at which contents were removed, by their sizes.
class mean_epoch {
public:
  void add(const content& c, epoch at) {
    const auto weight = static_cast<double>(max_packed_size(c));
    weights_ += weight;
    sum_ += weight * static_cast<double>(at.value);
  }
  epoch value_or(epoch fallback) const {
    return weights_ > 0 ? epoch{static_cast<std::int64_t>(sum_ / weights_)} : fallback;
  }

private:
  double weights_ = 0, sum_ = 0;
};

/// The size of one warm copy, or of a vault's. 0 if there is none, or if a copy is still pending.
result<std::uint64_t> settled_rented_size(const records::reader& state, const piece& p, bool is_in_vaults) {
  std::uint64_t size = 0;
  if (p.state != weir::piece_state::placed || !(p.providers.is_warm() || is_in_vaults))
    return size;
  if (is_in_vaults)
    return p.payload_size;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  for (const auto& d : deals) {
    if (is_good(d.state) && d.state != deal_state::active)
      return std::uint64_t{0};
    if (d.is_warm() && d.state == deal_state::active)
      size = d.warm.size;
  }
  return size;
}

/// The least that a content needs of the piece: what its other pieces cannot hold.
result<std::uint64_t> min_part_size(const records::reader& state, const cid& piece_id, const content_id& id) {
  WEIR_TRY(const auto c, state.get<content>(id));
  WEIR_TRY(const auto places, places_of(state, id));
  auto rest = c.value.dag_size;
  for (const auto& at : places.parts)
    rest -= at.piece == piece_id ? 0 : std::min(rest, at.length);
  return rest;
}

/// Adds the bytes of the split contents to the live ones. Returns false if the piece is not known to be sparse.
result<bool> add_part_size(const domain& env, const records::reader& state, const piece& p, std::uint64_t size,
                           std::uint64_t max_live, sparse_piece& sparse, piece_review& review) {
  WEIR_TRY(const auto min_size, min_part_size(state, p.cid, *sparse.split.begin()));
  if (sparse.live + compressed_share(p, min_size) >= max_live)
    return false;
  WEIR_TRY(const auto measured, find_part_size(env, p.cid, sparse.split));
  review.needs_measure = !measured;
  review.may_change_soon = review.may_change_soon || !measured || measured->is_outdated;
  sparse.live += measured ? compressed_share(p, measured->bytes) : size;
  return sparse.live < max_live;
}

} // namespace

result<bool> seems_mostly_live(const records::reader& state, const piece& p) {
  std::uint64_t live = 0, size = p.payload_size;
  WEIR_CHECK(records::each_set_of_piece(state, p.cid, [&](const records::content_set& set) -> result<bool> {
    if (!set.is_group())
      return false;
    WEIR_TRY(const auto at, state.get<placement>({set.sample.id, 0}));
    size = p.encrypted ? std::min(size, compressed_share(p, at.value.length) + p.catalog.size) : size;
    live += compressed_share(p, max_packed_size(set, set.count));
    return true;
  }));
  return 2 * live >= size;
}

result<piece_review> review_piece(const domain& env, const cid& piece_id, bool is_pruning) {
  const auto newest = env.look();
  const auto& state = *newest;
  const auto now = env.clock->now();
  WEIR_TRY(const auto found, state.get<piece>(piece_id));
  const auto& p = found.value;
  WEIR_TRY(const auto prices, recorded_prices(state));
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  WEIR_TRY(const auto rented, settled_rented_size(state, p, is_in_vaults));
  piece_review review{.may_change_soon = !(prices || is_in_vaults) || rented == 0};
  auto size = std::min(rented, p.payload_size);
  const auto is_worth_it = [&](std::uint64_t dead, epoch since) {
    return is_in_vaults ? is_pruning || dead >= min_freed_room : pays_own_removal(*prices, dead, now - since);
  };
  const auto max_live_of = [is_pruning](std::uint64_t all) { return all - all / (is_pruning ? 20 : 2); };
  if (review.may_change_soon || !is_worth_it(size, p.created_at))
    return review;

  sparse_piece sparse{piece_id};
  WEIR_TRY(sparse.split, find_split_contents(state, env.archive.get(), p));
  bool has_removed = false;
  mean_epoch removals;
  std::set<cid> roots;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece_id));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(const auto c, state.find<content>(id));
    if (!c)
      continue;
    const bool is_removed = c->value.state == content_state::removed;
    sparse.is_under_way = sparse.is_under_way || (part == old_part && !is_removed);
    has_removed = has_removed || is_removed || part == old_part;
    if (part == old_part)
      continue;
    if (const auto at = removal_epoch(c->value);
        is_removed && (is_pruning || at == no_epoch || now - at >= repacking_delay)) {
      removals.add(c->value, std::max(at, p.created_at));
      continue;
    }
    WEIR_TRY(const auto at, state.get<placement>({id, part}));
    if (p.encrypted) // the name list and the offsets of the live contents would be written again
      size = std::min(size, compressed_share(p, at.value.length) + p.catalog.size);
    // A file that changes every night loses a version every night, so its pieces cannot wait for a day without one.
    const bool is_measured = sparse.split.contains(id) || (is_removed && at.value.parts != 1 && !sparse.split.empty());
    sparse.live +=
        !is_measured && roots.insert(c->value.cid).second ? compressed_share(p, max_packed_size(c->value)) : 0;
    review.may_change_soon = review.may_change_soon || is_removed;
    WEIR_TRY(const bool is_bound, is_bound_to_piece(state, c->value));
    if (sparse.live >= max_live_of(size) || (!is_removed && (is_bound || (at.value.parts != 1 && !is_measured))))
      return piece_review{.may_change_soon = review.may_change_soon};
    if (is_removed)
      continue;
    WEIR_TRY(const bool is_settled, is_settled_content(state, c->value));
    if (!is_settled)
      return piece_review{.may_change_soon = true};
    review.has_offloaded = review.has_offloaded || !c->value.local;
    if (review.contents.empty())
      sparse.target = target_of(p, c->value);
    if (!is_measured && review.contents.size() < contents_per_move)
      review.contents.insert(id);
  }
  if (!sparse.split.empty()) {
    if (!has_removed && now - p.created_at < min_removal_memory)
      return review;
    WEIR_TRY(const bool is_sparse, add_part_size(env, state, p, size, max_live_of(size), sparse, review));
    if (!is_sparse)
      return review;
  }
  sparse.dead = size - sparse.live;
  sparse.dead_since = removals.value_or(p.created_at);
  const bool has_live = !review.contents.empty() || !sparse.split.empty();
  // What a piece needs beyond its contents is no gain, although it looks dead.
  const bool has_dead = !is_in_vaults || has_removed || now - p.created_at >= min_removal_memory;
  if (has_live && has_dead && is_worth_it(sparse.dead, sparse.dead_since))
    review.sparse = std::move(sparse);
  return review;
}

result<bool> can_repack(const records::reader& state, const content& c) {
  WEIR_TRY(const bool is_bound, is_bound_to_piece(state, c));
  return is_bound ? result<bool>{false} : is_settled_content(state, c);
}

void drop_overlapping(std::vector<sparse_piece>& pieces) {
  std::ranges::sort(pieces, std::greater{}, &sparse_piece::dead);
  std::set<content_id> taken;
  std::vector<sparse_piece> kept;
  for (auto& p : pieces)
    if (std::ranges::none_of(p.split, [&taken](const content_id& id) { return taken.contains(id); })) {
      taken.insert(p.split.begin(), p.split.end());
      kept.push_back(std::move(p));
    }
  pieces = std::move(kept);
}

status check_movable(const records::reader& state, const cid& piece_id, const std::set<content_id>& contents) {
  for (const auto& id : contents) {
    WEIR_TRY(const auto c, state.get<content>(id));
    WEIR_TRY(const auto at, state.get<placement>({id, 0}));
    WEIR_TRY(const bool can_leave, can_repack(state, c.value));
    if (at.value.piece != piece_id || at.value.parts != 1 || !can_leave)
      return fail(errc::changed, "A content of the piece has changed meanwhile.", id.value);
  }
  return {};
}

repacking_gain gain_of_repacking(const price_list& prices, std::span<const sparse_piece> pieces, std::uint64_t extra,
                                 epoch now) {
  std::uint64_t live = extra, dead = 0;
  token_amount dead_rent;
  for (const auto& p : pieces) {
    live += p.live;
    dead += p.dead;
    dead_rent = dead_rent + rent_for(prices, p.dead, now - p.dead_since);
  }
  if (live + extra >= dead) // at least half of the rented bytes would be stored again
    return repacking_gain::none;
  if (dead_rent >= addition_fees(prices, 1) + removal_fees(prices, 1) + rent_for(prices, extra, one_year))
    return repacking_gain::due;
  const bool pays = does_saved_rent_pay_fees(prices, dead - extra, one_year, pieces.size(), 1 + live / max_piece_bytes);
  return pays ? repacking_gain::within_year : repacking_gain::none;
}

result<bool> should_repack(const domain& env, const records::reader& state, std::span<const sparse_piece> pieces,
                           bool may_wait) {
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  if (is_in_vaults)
    return true;
  WEIR_TRY(const auto prices, recorded_prices(state));
  const auto now = env.clock->now();
  const auto gain = prices ? gain_of_repacking(*prices, pieces, 0, now) : repacking_gain::none;
  if (gain == repacking_gain::none)
    return false;
  std::set<cid> ids;
  for (const auto& p : pieces)
    ids.insert(p.piece);
  const bool can_wait = may_wait && std::ranges::none_of(pieces, &sparse_piece::is_under_way);
  WEIR_TRY(const bool waits, can_wait ? has_other_pieces(state, pieces[0].target, ids) : false);
  const auto needed = waits ? repacking_gain::due : repacking_gain::within_year;
  if (gain < needed)
    return false;
  WEIR_TRY(const auto base, size_of_forced_base(env, state, ids));
  return gain_of_repacking(*prices, pieces, base, now) >= needed;
}

} // namespace weir::warm
