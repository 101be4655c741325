#include "actors/store/pieces/packed_before.hpp"

#include "actors/model/contents/entry_chunker.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/contents/stretch_id.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/pieces/piece_needs.hpp"

#include <algorithm>
#include <unordered_map>

namespace weir {

namespace {

/// Also of what was removed: the deals of its piece run on, and were paid for.
bool may_be_joined(const content& c) {
  return c.state >= content_state::packed && c.state != content_state::failed && !c.terms.own && !c.unverified;
}

/// More deals of the whole piece cost no more than those of the content alone.
bool costs_no_more(const content& c, const piece& p) {
  auto more = c.copies - std::min(c.copies, p.copies);
  return more == 0 || p.padded_size <= c.dag_size / more * c.copies;
}

/// Such a duplicate builds on its pieces as a new version does, so the reuse rule applies too.
bool is_of_large_file(const content& c, const placement& at) {
  return at.parts > 1 || c.size >= min_large_file || stretches::is_stretch_id(c.id);
}

/// Reads only the index, because most contents are alone with their CID.
result<bool> shares_its_cid(const records::reader& state, const content& c) {
  unsigned count = 0;
  WEIR_CHECK(state.scan_raw(records::cid_contents::id, {records::encode_prefix(c.cid), {}},
                            [&count](std::string_view, std::string_view, revision) { return ++count < 2; }));
  return count > 1;
}

void add_piece(std::vector<piece>& all, piece p) {
  auto known = std::find_if(all.begin(), all.end(), [&](const piece& x) { return x.cid == p.cid; });
  if (known == all.end())
    return all.push_back(std::move(p));
  known->copies = std::max(known->copies, p.copies);
  known->local = known->local || p.local;
  known->awaits_approval &= p.awaits_approval;
}

} // namespace

result<piece_dedup::known_piece*> piece_dedup::examine(const cid& id) {
  if (const auto known = pieces_.find(id); known != pieces_.end())
    return &known->second;
  out_.claims.push_back(shelf_.claim(id));
  WEIR_TRY(auto found, state_.get<piece>(id));
  WEIR_TRY(const auto vacated, find_vacated(state_, id));
  if (vacated) // a content that joined it would keep it from being retired
    found.value.state = piece_state::retired;
  const auto& p = found.value;
  WEIR_TRY(auto deals, copies_of_piece(state_, id));
  if (p.state == piece_state::retired) // only its market deals run on
    std::erase_if(deals, [](const deal& d) { return d.is_warm() || is_vault_copy(d); });
  const bool is_whole =
      p.local && p.problem.code != errc::corrupt && shelf_.has_whole(p) && shelf_.known_good(id).value_or(true);
  return &pieces_.emplace(id, known_piece{p, is_whole, repair::count_copies(deals_for({}, deals), now_)}).first->second;
}

/// The piece has enough readable copies, or gets them from its local file. Without that file the content keeps its own
/// blocks.
result<bool> piece_dedup::can_take(const cid& id, const content& c) {
  WEIR_TRY(auto* known, examine(id));
  const auto& p = known->record;
  if (p.providers != c.providers || !is_same_kind(c, p) || (p.local && !known->is_whole))
    return false;
  if (p.local && !known->was_read && c.state >= content_state::packed) { // it gives up another file for this one
    known->was_read = true;
    WEIR_TRY(known->is_whole, is_undamaged_piece(shelf_.path_for(p), p, go_on_, {}));
    if (!known->is_whole)
      return false;
  }
  const bool is_repaired = p.local && p.state != piece_state::retired && !known->copies.is_stuck;
  return known->copies.readable >= std::min(c.copies, known->copies.max_needed) || (is_repaired && costs_no_more(c, p));
}

/// Empty unless all pieces of the twin can take the content.
result<std::vector<placement>> piece_dedup::usable_places(const content_id& twin, const content& c) {
  WEIR_TRY(auto places, places_of(state_, twin));
  for (const auto& at : places.parts) {
    WEIR_TRY(bool can, can_take(at.piece, c));
    const auto& p = pieces_.at(at.piece).record;
    if (can && p.encrypted && p.providers.is_warm() && is_of_large_file(c, at)) {
      WEIR_TRY(can, can_build_on(state_, p, c.providers, p.cipher.seed));
    }
    if (!can)
      return std::vector<placement>{};
  }
  return std::move(places.parts);
}

result<std::vector<placement>> piece_dedup::find_places(const content& c) {
  constexpr std::size_t max_repeated_reads = 3;
  std::tuple key{c.cid, needs_encryption(c), c.copies, c.providers};
  if (const auto known = searches_.find(key); known != searches_.end())
    return known->second;
  std::vector<placement> found;
  WEIR_TRY(const bool has_twins, shares_its_cid(state_, c));
  if (!has_twins)
    return found;
  std::size_t reads = 0;
  WEIR_CHECK(each_with_cid(state_, c.cid, [&](const stored<content>& twin) -> result<bool> {
    ++reads;
    if (twin.value.id == c.id || twin.value.state < content_state::packed)
      return true;
    out_.packed_before.emplace(c.cid, needs_encryption(c));
    if (may_be_joined(twin.value)) {
      WEIR_TRY(found, usable_places(twin.value.id, c));
    }
    return found.empty();
  }));
  if (reads > max_repeated_reads)
    searches_.emplace(std::move(key), found);
  return found;
}

result<bool> piece_dedup::place(const content& c) {
  if (c.terms.own)
    return false;
  WEIR_TRY(auto places, find_places(c));
  for (auto& at : places) {
    auto p = pieces_.at(at.piece).record;
    p.copies = p.state == piece_state::retired ? c.copies : std::max(p.copies, c.copies);
    p.awaits_approval &= !c.allow_padding;
    add_piece(out_.pieces, std::move(p));
    at.content = c.id;
    out_.placements.push_back(std::move(at));
  }
  return !places.empty();
}

std::vector<bool> find_unique_contents(const records::reader& state, std::span<const content_id> ids) {
  constexpr std::size_t rows_per_search = 80, none = SIZE_MAX;
  std::unordered_map<std::string_view, std::size_t> positions(ids.size());
  for (std::size_t i = 0; i < ids.size(); ++i)
    positions.emplace(ids[i].value, i);
  std::vector<bool> is_unique(ids.size());
  auto rows_left = ids.size();
  auto candidate = none; // the content of the previous row, if that was the first with its CID
  std::string previous_cid;
  const auto visit = [&](std::string_view key, std::string_view, revision) {
    const auto end = key.find(std::string_view{"\0\x01", 2}); // see `put_escaped`
    const bool is_first = end != key.npos && key.substr(0, end) != previous_cid;
    if (candidate != none)
      is_unique[candidate] = is_first;
    previous_cid = key.substr(0, end);
    const auto own = is_first ? positions.find(key.substr(end + 2)) : positions.end();
    candidate = own == positions.end() ? none : own->second;
    rows_left += candidate == none ? 0 : rows_per_search;
    return rows_left-- > 0;
  };
  (void)state.scan_raw(records::cid_contents::id, {}, visit); // after an error the rest stays unknown
  return is_unique;
}

void join(built_pieces& all, built_pieces more) {
  for (auto& p : more.pieces)
    add_piece(all.pieces, std::move(p));
  if (all.placements.size() < more.placements.size()) // the longer list is not copied
    all.placements.swap(more.placements);
  std::move(more.placements.begin(), more.placements.end(), std::back_inserter(all.placements));
  std::move(more.claims.begin(), more.claims.end(), std::back_inserter(all.claims));
  std::ranges::move(more.overflow, std::back_inserter(all.overflow));
}

} // namespace weir
