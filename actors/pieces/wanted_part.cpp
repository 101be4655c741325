#include "actors/pieces/wanted_part.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/catalog/rollup_rules.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/pieces/leftovers.hpp"

#include <algorithm>
#include <functional>
#include <map>

namespace weir {

namespace {

bool is_settled(const content& c) {
  return c.state == content_state::active || c.state == content_state::degraded;
}

/// What is with providers only, and promised no more, ends with their deals.
bool is_wanted(const content& c) {
  bool lives = c.state != content_state::removed && c.state != content_state::failed;
  return lives && (c.copies != 0 || c.local);
}

/// It is in this piece alone, and nothing is under way that would have to be waited for.
result<bool> can_be_packed_anew(const records::reader& state, const content& c, const placement& at) {
  WEIR_TRY(auto old, state.find<placement>({c.id, old_part}));
  return is_settled(c) && !c.terms.own && at.parts == 1 && !old;
}

/// About what a content takes in an encrypted piece of its own. It includes the fixed overhead, so that a piece that
/// is wanted as a whole never counts as little.
std::uint64_t encrypted_share(const content& c) {
  constexpr std::uint64_t per_block = 80, per_content = 1024;
  return c.dag_size + c.blocks * per_block + per_content;
}

} // namespace

result<wanted_part> wanted_part_of(const records::reader& state, const cid& piece_id) {
  wanted_part found;
  std::map<std::uint32_t, std::uint64_t> segments; // small contents share them
  std::map<cid, std::uint64_t> dags;               // all contents of an encrypted piece share one segment
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  WEIR_TRY(auto keys, state.keys<records::piece_contents>(piece_id));
  for (auto& [of, id, part] : keys) {
    if (part == old_part) // it is on its way into another piece
      continue;
    WEIR_TRY(auto at, state.get<placement>({id, part}));
    WEIR_TRY(auto c, state.find<content>(id));
    if (!c || !is_wanted(c->value))
      continue;
    WEIR_TRY(bool can, can_be_packed_anew(state, c->value, at.value));
    found.can_leave &= can;
    found.who.insert(id);
    if (p && p->value.encrypted)
      dags[c->value.cid] = encrypted_share(c->value);
    else
      segments[at.value.segment] = at.value.length;
  }
  for (const auto& [root, size] : dags)
    found.bytes += size;
  for (auto& [number, length] : segments)
    found.bytes += length;
  return found;
}

namespace {

struct promised_alike {
  std::set<content_id> who;
  bool can_leave = true;
  std::uint64_t bytes = 0;
};
struct promises_of_piece {
  std::map<std::uint32_t, promised_alike, std::greater<>> alike; ///< copies, the most first
  std::uint64_t leaving = 0;                                     ///< bytes of those who are packed anew already
};

result<promises_of_piece> promises_in(const records::reader& state, const cid& piece_id) {
  promises_of_piece found;
  WEIR_TRY(auto keys, state.keys<records::piece_contents>(piece_id));
  for (auto& [of, id, part] : keys) {
    WEIR_TRY(auto c, state.find<content>(id));
    if (!c || !is_wanted(c->value) || c->value.copies == 0)
      continue;
    if (part == old_part) {
      found.leaving += c->value.dag_size;
      continue;
    }
    WEIR_TRY(auto at, state.get<placement>({id, part}));
    WEIR_TRY(bool can, can_be_packed_anew(state, c->value, at.value));
    auto& alike = found.alike[c->value.copies];
    alike.who.insert(id);
    alike.can_leave &= can;
    alike.bytes += c->value.dag_size;
  }
  return found;
}

/// What the providers who have the piece take at least.
result<std::uint64_t> least_piece_of(const records::reader& state, const std::vector<deal>& deals) {
  std::uint64_t least = 0;
  for (auto& d : deals) {
    WEIR_TRY(auto p, state.find<provider>(d.provider));
    if (p && is_good(d.state))
      least = std::max(least, p->value.min_piece);
  }
  return least;
}

} // namespace

result<std::set<content_id>> promised_too_much_for(const records::reader& state, const piece& p) {
  WEIR_TRY(auto promises, promises_in(state, p.cid));
  auto& alike = promises.alike;
  if (alike.size() < 2 || !alike.begin()->second.can_leave)
    return std::set<content_id>{};
  auto& [most, them] = *alike.begin();
  WEIR_TRY(auto deals, deals_of_piece(state, p.cid));
  WEIR_TRY(auto least, least_piece_of(state, deals));
  auto have = tally(deals).good;
  auto further = most - std::next(alike.begin())->first;
  if (have < most) // else all are to be renewed
    further = std::min(further, most - have);
  // Sizes of pieces are powers of two. More copies may be promised to one content after the other, until to all.
  auto apart = std::max(2 * (promises.leaving + them.bytes), least);
  return apart < p.padded_size / most * further ? std::move(them.who) : std::set<content_id>{};
}

bool is_little(const wanted_part& wanted, const piece& of) {
  // A part of the catalog is no reason to repack: the catalog decides when it needs a new one.
  return (wanted.bytes + of.catalog.size) * least_wanted_part < of.payload_size;
}

} // namespace weir
