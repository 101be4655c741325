#include "actors/buckets/twins.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/piece_needs.hpp"

namespace weir {

using records::fact;

namespace {

/// The daily cleanup moves the rest.
constexpr std::size_t max_twins_per_transaction = records::max_contents_per_transaction;

/// Whether its place gives it no copies. A content with terms of its own is left to its job.
result<bool> is_stranded(const records::reader& state, const content& c, const std::set<cid>& built = {}) {
  if (c.state < content_state::packed || c.state == content_state::removed || c.terms.own
      || c.use != content_use::promise)
    return false;
  if (repair::has_failed_without_bytes(c))
    return true;
  WEIR_TRY(const auto places, places_of(state, c.id));
  return repair::is_out_of_reach(state, places, built);
}

/// A content that nobody has asked to keep plain may become encrypted, but never the reverse.
bool may_follow(const content& twin, const content& donor) {
  return twin.id != donor.id
         && (needs_encryption(twin) == needs_encryption(donor) || twin.encryption == encryption_choice::inherit);
}

/// Whether providers still return the piece of a removed content. Market deals run on, but a retired piece's warm
/// copies are about to be removed.
result<bool> outlasts_removal(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto p, state.get<piece>(piece_id));
  WEIR_TRY(const auto vacated, find_vacated(state, piece_id));
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  if (p.value.state == piece_state::retired)
    std::erase_if(deals, std::mem_fn(&deal::is_warm));
  return !vacated && tally(deals).sound > 0;
}

/// The content's placements, if its twins can get copies there.
result<std::vector<placement>> places_to_share(const records::reader& state, const content& c) {
  const std::vector<placement> none;
  if (c.state < content_state::packed || c.state == content_state::failed || c.terms.own || c.unverified
      || c.copies == 0)
    return none;
  WEIR_TRY(const auto places, places_of(state, c.id));
  if (places.old)
    return none;
  if (c.state == content_state::removed)
    for (const auto& at : places.parts) {
      WEIR_TRY(const bool lasts, outlasts_removal(state, at.piece));
      if (!lasts)
        return none;
    }
  WEIR_TRY(const bool is_missing, repair::is_out_of_reach(state, places));
  return is_missing ? none : places.parts;
}

} // namespace

status lost_twins::move_out(const stored<content>& twin, const content& donor) {
  WEIR_CHECK(move_.take_out(twin.value));
  auto after = twin.value;
  if (after.state == content_state::failed) {
    reach(after, content_state::packed, at_.now, at_.time);
    after.failing_since = no_epoch;
    after.bucket = donor.bucket;
    after.providers.storage = donor.providers.storage;
  }
  if (needs_encryption(donor))
    after.encryption = encryption_choice::on;
  after.problem = {};
  after.lost = false;
  after.group = {};
  made_.update(twin, after);
  return {};
}

result<std::vector<content_id>> lost_twins::take_twins_of(const content& c, const cid& new_piece) {
  std::vector<content_id> taken;
  std::set<group_id> intact;
  WEIR_CHECK(each_with_cid(state_, c.cid, [&](const stored<content>& found) -> result<bool> {
    const auto& twin = found.value;
    if (moved_.size() == max_twins_per_transaction)
      return false;
    if (!may_follow(twin, c) || intact.contains(twin.group) || moved_.contains(twin.id))
      return true;
    WEIR_TRY(const bool lost, is_stranded(state_, twin, built_));
    if (lost) {
      WEIR_CHECK(move_out(found, c));
      made_.say(event_kind::content_packed, twin.id.value, twin.owner, {fact("piece", new_piece)});
      moved_.insert(twin.id);
      taken.push_back(twin.id);
    } else if (!twin.group.value.empty()) {
      intact.insert(twin.group);
    }
    return true;
  }));
  return taken;
}

status lost_twins::follow(const content& c, const placement& at) {
  if (c.terms.own)
    return {};
  const auto [known, is_first] = followed_.try_emplace({c.cid, needs_encryption(c)}, followed{c.id, {}});
  if (is_first) {
    WEIR_TRY(known->second.twins, take_twins_of(c, at.piece));
  }
  if (known->second.first != c.id)
    return {};
  for (const auto& id : known->second.twins) {
    auto place = at;
    place.content = id;
    made_.put(place, static_cast<const placement*>(nullptr));
  }
  return {};
}

status lost_twins::leave() {
  WEIR_CHECK(move_.finish({}, built_));
  return {};
}

status find_donors(const records::reader& state, const records::content_set& set, std::set<content_id>& donors) {
  WEIR_TRY(const bool is_lost, is_stranded(state, set.sample));
  if (!is_lost)
    return {};
  WEIR_TRY(const auto members, records::members_of(state, set));
  std::set<cid> searched;
  for (const auto& lost : members) {
    const auto visit = [&](const stored<content>& other) -> result<bool> {
      if (!may_follow(lost.value, other.value))
        return true;
      WEIR_TRY(const auto places, places_to_share(state, other.value));
      if (!places.empty())
        donors.insert(other.value.id);
      return places.empty();
    };
    if (searched.insert(lost.value.cid).second)
      WEIR_CHECK(each_with_cid(state, lost.value.cid, visit));
  }
  return {};
}

result<transaction_builder> adopt_lost_twins(const records::reader& state, const content_id& donor, epoch now,
                                             unix_ms time) {
  transaction_builder t;
  WEIR_TRY(const auto c, state.get<content>(donor));
  WEIR_TRY(const auto places, places_to_share(state, c.value));
  std::set<cid> pieces;
  for (const auto& at : places)
    pieces.insert(at.piece);
  lost_twins twins{state, pieces, {now, time}, t};
  for (const auto& at : places)
    WEIR_CHECK(twins.follow(c.value, at));
  if (t.empty())
    return t;
  WEIR_CHECK(twins.leave());
  for (const auto& id : pieces) {
    WEIR_TRY(const auto p, state.get<piece>(id));
    WEIR_CHECK(record_piece(state, p.value, t));
  }
  t.must_be_unchanged(c);
  WEIR_CHECK(records::group_contents(state, t));
  return t;
}

} // namespace weir
