#include "actors/pieces/packed_before.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/catalog/rollup_rules.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/encryption/encryption_rules.hpp"

#include <algorithm>

namespace weir {

namespace {

/// A content of the same bytes, as far as it is packed.
struct packed_twin {
  std::vector<placement> places;
  std::vector<piece> pieces;
};

/// Also of what was removed: the deals of its piece run on, and were paid for.
bool may_be_joined(const content& c) {
  return c.state >= content_state::packed && c.state != content_state::failed && !c.terms.own && !c.unverified;
}

/// More deals of the whole piece cost no more than those of the content alone.
bool costs_no_more(const content& c, const piece& p) {
  auto more = c.copies - std::min(c.copies, p.copies);
  return more == 0 || p.padded_size <= c.dag_size / more * c.copies;
}

struct joining {
  const records::reader& state;
  piece_shelf& shelf;
  epoch now;
  built_pieces& out; ///< gets claims, which keep what was looked at

  bool is_whole(const piece& p) const {
    return p.problem.code != errc::corrupt && shelf.has_whole(p) && shelf.known_good(p.cid).value_or(true);
  }

  /// Of a piece that nobody wanted no deal was renewed.
  result<bool> has_copies(const piece& p, std::uint32_t copies) const {
    WEIR_TRY(auto deals, deals_of_piece(state, p.cid));
    std::erase_if(deals, [&](const deal& d) { // the warm copies of a retired piece are about to be removed
      return d.end - deal_policy{}.renew_before <= now || (d.is_warm() && p.state == piece_state::retired);
    });
    return tally(deals_for({}, deals)).active >= copies;
  }

  /// Providers have as many copies as are promised, or can be sent to the file that is here. Where there is none the
  /// content keeps its blocks itself.
  result<bool> can_take(const piece& p, const content& c) const {
    if (p.providers != c.providers || !is_same_kind(c, p))
      return false;
    if (p.local && !is_whole(p))
      return false;
    if (p.local && p.state != piece_state::retired && costs_no_more(c, p))
      return true;
    return has_copies(p, c.copies);
  }

  /// Nothing when a piece of it will not do.
  result<std::optional<packed_twin>> look_at(const content_id& twin, const content& c) {
    WEIR_TRY(auto places, places_of(state, twin));
    packed_twin found{std::move(places.parts), {}}; // not where it was before
    for (auto& at : found.places) {
      out.claims.push_back(shelf.claim(at.piece));
      WEIR_TRY(auto p, state.get<piece>(at.piece));
      WEIR_TRY(bool can, can_take(p.value, c));
      if (!can)
        return std::optional<packed_twin>{};
      found.pieces.push_back(std::move(p.value));
    }
    return found.places.empty() ? std::nullopt : std::optional{std::move(found)};
  }

  result<std::optional<packed_twin>> find_twin(const content& c) {
    if (c.terms.own)
      return std::optional<packed_twin>{};
    WEIR_TRY(auto keys, state.keys<records::cid_contents>(c.cid));
    for (auto& [root, id] : keys) {
      WEIR_TRY(auto twin, state.get<content>(id));
      if (id == c.id || !may_be_joined(twin.value))
        continue;
      WEIR_TRY(auto found, look_at(id, c));
      if (found)
        return found;
    }
    return std::optional<packed_twin>{};
  }
};

void add_piece(std::vector<piece>& all, piece p) {
  auto known = std::find_if(all.begin(), all.end(), [&](const piece& x) { return x.cid == p.cid; });
  if (known == all.end())
    return all.push_back(std::move(p));
  known->copies = std::max(known->copies, p.copies);
  known->local = known->local || p.local;
  known->awaits_approval &= p.awaits_approval;
}

} // namespace

status place_packed(const records::reader& state, piece_shelf& shelf, epoch now, std::vector<content>& contents,
                    built_pieces& out) {
  joining known{state, shelf, now, out};
  auto left = contents.begin();
  for (auto& c : contents) {
    WEIR_TRY(auto twin, known.find_twin(c));
    if (!twin) {
      if (&*left != &c)
        *left = std::move(c);
      ++left;
      continue;
    }
    for (auto& at : twin->places) {
      at.content = c.id;
      out.placements.push_back(std::move(at));
    }
    for (auto& p : twin->pieces) {
      p.copies = p.state == piece_state::retired ? c.copies : std::max(p.copies, c.copies);
      p.awaits_approval &= !c.allow_padding;
      add_piece(out.pieces, std::move(p));
    }
  }
  contents.erase(left, contents.end());
  return {};
}

void join(built_pieces& all, built_pieces more) {
  for (auto& p : more.pieces)
    add_piece(all.pieces, std::move(p));
  std::move(more.placements.begin(), more.placements.end(), std::back_inserter(all.placements));
  std::move(more.claims.begin(), more.claims.end(), std::back_inserter(all.claims));
}

} // namespace weir
