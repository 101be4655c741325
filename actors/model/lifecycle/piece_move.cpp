#include "actors/model/lifecycle/piece_move.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/gate/release_gate.hpp"

#include <algorithm>

namespace weir {

using records::fact;

namespace {

auto safety_of(const deal_tally& deals) {
  return std::tuple{deals.sound, deals.activated, deals.written_off_deals, deals.good};
}

} // namespace

result<piece_move::source*> piece_move::source_of(const cid& piece_id) {
  if (const auto known = sources_.find(piece_id); known != sources_.end())
    return &known->second;
  WEIR_TRY(const auto p, state_.get<piece>(piece_id));
  WEIR_TRY(auto needs, piece_needs::of(state_, p.value));
  return &sources_.emplace(piece_id, source{std::move(needs)}).first->second;
}

/// A content has one old place. One that moves again before its first move has ended keeps the safer piece.
status piece_move::leave(const content& c, std::span<const placement> from) {
  for (const auto& at : from) {
    WEIR_TRY(auto* const left, source_of(at.piece));
    left->left.insert(c.id);
  }
  if (from.empty() || c.terms.own) // deals on a content's own terms are not carried over
    return {};
  WEIR_TRY(const auto earlier, state_.find<placement>({c.id, old_part}));
  if (earlier && earlier->value.parts != 1) { // without the other parts it does not restore the content
    WEIR_TRY(auto* const claimed, source_of(earlier->value.piece));
    claimed->released.insert(c.id);
    t_.remove(*earlier);
  }
  if (from[0].parts != 1)
    return {};
  auto& left = sources_.at(from[0].piece);
  const auto& deals = left.needs.deals();
  if (earlier) {
    t_.must_be_unchanged(*earlier);
    WEIR_TRY(auto* const claimed, source_of(earlier->value.piece));
    if (claimed != &left && safety_of(claimed->needs.deals()) >= safety_of(deals))
      return {};
    claimed->released.insert(c.id);
  } else if (deals.good + deals.written_off_deals == 0) {
    return {};
  }
  claim(left, from[0], earlier ? &earlier->value : nullptr);
  return {};
}

void piece_move::claim(source& left, placement from, const placement* earlier) {
  from.part = old_part;
  t_.put(from, earlier);
  left.claiming.insert(from.content);
}

status piece_move::replace_part(const stored<content>& c, const placement& from, std::span<const placement> parts,
                                const bucket_id& packed_in) {
  WEIR_TRY(const auto before, places_of(state_, c.value.id));
  if (before.old && !has_old_place(before, from))
    return fail(errc::changed, "Another part of the content is moving.", c.value.id.value);
  WEIR_TRY(auto* const left, source_of(from.piece));
  left->left.insert(c.value.id);
  if (const auto& deals = left->needs.deals(); !before.old && deals.good + deals.written_off_deals != 0)
    claim(*left, from, nullptr);
  for (const auto& at : parts) { // a file can have thousands, so the unchanged ones are not written
    const auto* replaced = at.part < before.parts.size() ? &before.parts[at.part] : nullptr;
    if (replaced == nullptr || replaced->piece != at.piece || replaced->parts != at.parts)
      t_.put(at, replaced);
    if (at.part + from.parts <= at.parts)
      targets_.insert(at.piece);
  }
  auto after = c.value;
  after.bucket = packed_in;
  t_.update(c, after);
  t_.say(event_kind::content_packed, after.id.value, after.owner, {fact("piece", parts[0].piece)});
  return {};
}

status piece_move::place(const content& c, std::span<const placement> parts) {
  WEIR_TRY(const auto before, places_of(state_, c.id));
  if (!std::ranges::equal(before.parts, parts, {}, &placement::piece, &placement::piece))
    WEIR_CHECK(leave(c, before.parts));
  for (const auto& at : before.parts)
    if (at.part >= parts.size())
      t_.erase(at);
  for (const auto& at : parts) {
    const auto replaced = std::ranges::find(before.parts, at.part, &placement::part);
    t_.put(at, replaced == before.parts.end() ? nullptr : &*replaced);
    targets_.insert(at.piece);
  }
  t_.say(event_kind::content_packed, c.id.value, c.owner, {fact("piece", parts[0].piece)});
  return {};
}

status piece_move::place_in_padded(const content& c, const cid& from, const cid& padded) {
  WEIR_TRY(auto places, places_of(state_, c.id));
  std::erase_if(places.parts, [&from](const placement& at) { return at.piece != from; });
  if (places.parts.empty())
    return {};
  WEIR_CHECK(leave(c, places.parts));
  for (const auto& before : places.parts) {
    auto after = before;
    after.piece = padded;
    t_.put(after, &before);
  }
  targets_.insert(padded);
  t_.say(event_kind::content_packed, c.id.value, c.owner, {fact("piece", padded)});
  return {};
}

status piece_move::take_out(const content& c) {
  WEIR_TRY(const auto places, places_of(state_, c.id));
  for (const auto& at : places.parts) {
    WEIR_TRY(const auto row, state_.get<placement>({c.id, at.part}));
    t_.remove(row);
  }
  return leave(c, places.parts);
}

status piece_move::requeue(const stored<content>& c, content after) {
  WEIR_TRY(const auto at, state_.get<placement>({after.id, 0}));
  WEIR_CHECK(take_out(c.value));
  after.local = true; // its blocks may have been fetched back for this
  after.bucket = {};
  t_.update(c, after);
  t_.say(event_kind::content_requeued, after.id.value, after.owner, {fact("piece", at.value.piece)});
  return {};
}

status piece_move::end_claim(const release_permit& permit, const stored<placement>& old_place) {
  WEIR_TRY(auto* const claimed, source_of(old_place.value.piece));
  claimed->released.insert(old_place.value.content);
  claimed->permit = permit;
  t_.remove(old_place);
  return {};
}

/// Returns whether no wanted content stays in the piece.
result<bool> piece_move::update_source(const cid& piece_id, source& from) {
  bool is_vacated = true;
  WEIR_CHECK(each_placed_set(state_, piece_id, [&](const content_set& set, std::uint32_t part) -> result<bool> {
    if (part == old_part) {
      if (!from.released.contains(set.sample.id))
        from.needs.add_moved(set.sample);
      return true;
    }
    WEIR_TRY(auto ids, records::member_ids(state_, set));
    if (std::ranges::any_of(ids, [&from](const content_id& id) { return from.claiming.contains(id); }))
      from.needs.add_moved(set.sample);
    std::erase_if(ids, [&from](const content_id& id) { return from.left.contains(id); });
    if (!ids.empty()) {
      is_vacated = is_vacated && !is_needed({&set.sample, 1});
      from.needs.add(set.sample, ids.size());
    }
    return true;
  }));
  WEIR_TRY(const auto before, state_.get<piece>(piece_id));
  auto after = from.needs.applied_to(before.value);
  after.state = before.value.state;
  if (!from.needs.is_needed() && after.state != piece_state::retired) {
    after.awaits_approval = false;
    if (after.problem.code != errc::corrupt) // that describes its file
      after.problem = {};
    WEIR_TRY(const auto permit, release_gate::emptied_piece(state_, before.value, from.needs, from.permit));
    if (permit)
      retire_piece(*permit, after, t_);
    else
      after.copies = 0;
  }
  // With another target, or with none, it may have another state, which the rollup sets after this event.
  if (after.state != piece_state::retired && (after.copies != before.value.copies || after.copies == 0))
    t_.say(event_kind::piece_problem, piece_id.text(), {},
           {fact("code", std::string{to_string(after.problem.code)}), fact("message", after.problem.message)});
  t_.update(before, after);
  return is_vacated;
}

result<std::set<cid>> piece_move::finish(std::span<const piece> built, std::set<cid> recorded) {
  for (const auto& p : built)
    if (targets_.contains(p.cid) && recorded.insert(p.cid).second)
      WEIR_CHECK(record_piece(state_, p, t_));
  std::set<cid> vacated;
  for (auto& [id, from] : sources_) {
    if (recorded.contains(id) || (from.left.empty() && from.released.empty()))
      continue;
    WEIR_TRY(const bool is_vacated, update_source(id, from));
    if (is_vacated)
      vacated.insert(id);
  }
  return vacated;
}

result<transaction_builder> requeue_contents(const records::reader& state, const std::set<content_id>& contents) {
  transaction_builder t;
  piece_move move{state, t};
  for (const auto& id : contents) {
    WEIR_TRY(const auto c, state.get<content>(id));
    WEIR_CHECK(move.requeue(c, c.value));
  }
  WEIR_CHECK(move.finish());
  return t;
}

} // namespace weir
