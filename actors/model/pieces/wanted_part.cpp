#include "actors/model/pieces/wanted_part.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/pieces/compressed_share.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>
#include <functional>
#include <map>

namespace weir {

namespace {

bool is_settled(const content& c) {
  return c.state == content_state::active || c.state == content_state::degraded;
}

struct wanted_set {
  records::content_set set;
  std::optional<std::uint32_t> part; ///< that lies in the piece; none if the set is on its way into another one
  bool can_leave = false;            ///< it is in this piece alone, and nothing is under way that it has to wait for
};

status each_wanted_set(const records::reader& state, const cid& piece_id,
                       const std::function<result<bool>(const wanted_set&)>& visit) {
  return records::each_set_of_piece(state, piece_id, [&](records::content_set set) -> result<bool> {
    if (!wants_its_piece(set.sample))
      return true;
    WEIR_TRY(const auto places, places_of(state, set.sample.id));
    const auto at = std::ranges::find(places.parts, piece_id, &placement::piece);
    if (at == places.parts.end())
      return visit({std::move(set), std::nullopt});
    const bool can_leave = is_settled(set.sample) && !set.sample.terms.own && at->parts == 1 && !places.old;
    return visit({std::move(set), at->part, can_leave});
  });
}

/// About what a content takes in an encrypted piece of its own. It includes the fixed overhead, so that a piece that
/// is wanted as a whole never counts as little.
std::uint64_t encrypted_share(const content& c) {
  constexpr std::uint64_t per_block = 80, per_content = 1024;
  return c.dag_size + c.blocks * per_block + per_content;
}

} // namespace

bool wants_its_piece(const content& c) {
  return repair::is_wanted(c) && (c.copies != 0 || c.local);
}

result<wanted_part> wanted_part_of(const records::reader& state, const cid& piece_id) {
  wanted_part found;
  std::set<std::uint32_t> segments; // small contents share them
  std::set<cid> roots;              // all contents of an encrypted piece share one segment
  WEIR_TRY(const auto p, state.get<piece>(piece_id));
  WEIR_CHECK(each_wanted_set(state, piece_id, [&](const wanted_set& wanted) -> result<bool> {
    if (!wanted.part)
      return true;
    found.can_leave &= wanted.can_leave;
    WEIR_TRY(const auto members, records::members_of(state, wanted.set));
    for (const auto& c : members) {
      found.who.insert(c.value.id);
      if (p.value.encrypted) {
        found.bytes += roots.insert(c.value.cid).second ? encrypted_share(c.value) : 0;
        continue;
      }
      WEIR_TRY(const auto at, state.get<placement>({c.value.id, *wanted.part}));
      found.bytes += segments.insert(at.value.segment).second ? at.value.length : 0;
    }
    return is_little(found, p.value);
  }));
  found.can_leave &= is_little(found, p.value);
  return found;
}

namespace {

struct promised_alike {
  bool can_leave = true;
  std::uint64_t bytes = 0;
};
struct promises_of_piece {
  std::map<std::uint32_t, promised_alike, std::greater<>> alike; ///< copies, the most first
  std::uint64_t leaving = 0;                                     ///< bytes of those who are packed anew already
};

result<promises_of_piece> promises_in(const records::reader& state, const cid& piece_id) {
  promises_of_piece found;
  WEIR_CHECK(each_wanted_set(state, piece_id, [&found](const wanted_set& wanted) -> result<bool> {
    if (wanted.set.sample.copies == 0)
      return true;
    if (!wanted.part) {
      found.leaving += wanted.set.dag_size;
      return true;
    }
    auto& alike = found.alike[wanted.set.sample.copies];
    alike.can_leave &= wanted.can_leave;
    alike.bytes += wanted.set.dag_size;
    return true;
  }));
  return found;
}

result<std::set<content_id>> wanted_with_copies(const records::reader& state, const cid& piece_id,
                                                std::uint32_t copies) {
  std::set<content_id> found;
  WEIR_CHECK(each_wanted_set(state, piece_id, [&](const wanted_set& wanted) -> result<bool> {
    if (wanted.part && wanted.set.sample.copies == copies) {
      WEIR_TRY(const auto ids, records::member_ids(state, wanted.set));
      found.insert(ids.begin(), ids.end());
    }
    return true;
  }));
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
  return apart < p.padded_size / most * further ? wanted_with_copies(state, p.cid, most) : std::set<content_id>{};
}

bool is_little(const wanted_part& wanted, const piece& of) {
  // A part of the catalog is no reason to repack: the catalog decides when it needs a new one.
  return (compressed_share(of, wanted.bytes) + of.catalog.size) * least_wanted_part < of.payload_size;
}

} // namespace weir
