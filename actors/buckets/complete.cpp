// The transactions of the bucket processor.
#include "actors/buckets/completion_steps.hpp"
#include "actors/buckets/processor.hpp"
#include "actors/buckets/twins.hpp"
#include "actors/catalog/old_place.hpp"
#include "actors/catalog/piece_records.hpp"
#include "actors/catalog/rollup_rules.hpp"
#include "actors/encryption/encryption_rules.hpp"
#include "actors/pieces/repacker.hpp"

#include <set>
#include <utility>
#include <vector>

namespace weir {

using records::fact;

namespace {

/// Keeps a transaction small even when every content has the longest name.
constexpr std::size_t contents_per_step = 2048;

result<bool> waits_in(const bucket_id& id, const records::reader& state, const content& c) {
  return c.bucket == id ? awaits_packing(state, c) : result<bool>{false};
}

} // namespace

result<std::vector<content>> contents_of_bucket(const records::reader& state, const bucket_id& id) {
  std::vector<content> contents;
  WEIR_TRY(auto keys, state.keys<records::bucket_contents>(id));
  contents.reserve(keys.size());
  for (auto& key : keys) {
    WEIR_TRY(auto c, state.get<content>(std::get<1>(key)));
    WEIR_TRY(bool waits, waits_in(id, state, c.value));
    if (waits)
      contents.push_back(std::move(c.value));
  }
  return contents;
}

namespace {

/// Contents that were packed and do not wait in the bucket come from pieces that wait for approval, unless those were
/// approved meanwhile. Those in `needed` pieces were placed by an earlier step.
status join_waiting_pieces(const records::reader& state, const std::set<content_id>& others,
                           piece_replacement& replacement, std::set<cid>& needed) {
  auto sources = needed;
  for (auto& id : others) {
    WEIR_TRY(auto at, state.find<placement>({id, 0}));
    if (!at || !sources.insert(at->value.piece).second)
      continue;
    WEIR_TRY(auto p, state.get<piece>(at->value.piece));
    if (p.value.awaits_approval) {
      WEIR_TRY([[maybe_unused]] bool moved, replacement.move_from(p.value, needed));
    }
  }
  return {};
}

} // namespace

result<transaction_builder> mark_for_encryption(const records::reader& state, const archive_context* archive,
                                                const bucket_id& id, std::span<const content_id> contents) {
  transaction_builder t;
  WEIR_TRY(const auto b, state.get<bucket>(id));
  for (const auto& each : contents) {
    WEIR_TRY(const auto c, state.find<content>(each));
    if (!c || c->value.encryption != encryption_choice::inherit)
      continue;
    WEIR_TRY(const bool waits, waits_in(id, state, c->value));
    WEIR_TRY(const bool encrypt, should_encrypt(state, archive, c->value, b.value.encryption));
    if (!waits || !encrypt)
      continue;
    auto after = c->value;
    after.encryption = encryption_choice::on;
    t.update(*c, after);
  }
  return t;
}

namespace {

/// What one transaction places.
struct completion_step {
  std::vector<std::pair<placement, stored<content>>> places;
  std::set<content_id> others; ///< contents that were packed, but do not wait in the bucket
  bool more = false;           ///< contents wait for a later step
};

result<transaction_builder> build_completion_step(const records::reader& state, const stored<bucket>& b,
                                                  const built_pieces& built, const completion_step& chosen, epoch now,
                                                  unix_ms time) {
  const auto& [places, others, more] = chosen;
  transaction_builder t;
  std::set<cid> needed;
  auto complete = b.value;
  for (const auto& p : built.pieces)
    if (std::erase(complete.pieces, p.cid) > 0)
      needed.insert(p.cid);
  piece_replacement replacement{state, built, t};
  WEIR_CHECK(join_waiting_pieces(state, others, replacement, needed));
  for (const auto& [p, c] : places)
    needed.insert(p.piece);
  for (auto& p : built.pieces) { // what has only contents that were removed meanwhile gets no record, and its file goes
    if (!needed.contains(p.cid))
      continue;
    WEIR_CHECK(record_piece(state, p, t));
    complete.pieces.push_back(p.cid);
  }
  WEIR_CHECK(replacement.retire(needed));
  std::set<content_id> placed;
  lost_twins twins{state, needed, t};
  for (auto& [p, c] : places) {
    WEIR_TRY(auto before, state.find<placement>({p.content, p.part}));
    t.put(p, before ? &before->value : nullptr);
    WEIR_CHECK(twins.follow(c.value, p));
    if (!placed.insert(p.content).second)
      continue;
    auto after = c.value;
    if (after.state < content_state::packed) // else the deals of its old piece keep it where it is
      reach(after, content_state::packed, now, time);
    after.problem = {};
    after.failing_since = no_epoch;
    t.update(c, after);
    t.say(event_kind::content_packed, after.id.value, after.owner,
          {fact("piece", p.piece), fact("bucket", b.value.id)});
  }
  WEIR_CHECK(twins.leave());
  if (more) { // the last step announces the pieces, so that no deal is planned for a part of their contents
    auto step = t.update(b, complete).take();
    std::erase_if(step.events, [](const event& e) { return e.kind == event_kind::piece_built; });
    return transaction_builder{std::move(step)};
  }
  complete.state = bucket_state::complete;
  complete.complete_at = now;
  complete.problem = {};
  t.update(b, complete);
  t.say(event_kind::bucket_complete, b.value.id.value, complete.owner,
        {fact("pieces", complete.pieces.size()),
         fact("contents", b.value.pieces.empty() ? placed.size() : b.value.count)});
  return t;
}

} // namespace

result<transaction_builder> complete_bucket(const records::reader& state, const bucket_id& id,
                                            const built_pieces& built, epoch now, unix_ms time) {
  WEIR_TRY(auto b, state.get<bucket>(id));
  if (b.value.state == bucket_state::complete)
    return transaction_builder{};
  completion_step step;
  std::set<content_id> taken;
  for (auto& p : built.placements) {
    WEIR_TRY(auto c, state.get<content>(p.content));
    WEIR_TRY(bool waits, waits_in(id, state, c.value));
    if (!waits) {
      step.others.insert(p.content);
      continue;
    }
    if (taken.size() == contents_per_step && !taken.contains(p.content)) {
      step.more = true;
      continue;
    }
    WEIR_CHECK(check_placement_kind(c.value, p, built.pieces));
    taken.insert(p.content);
    step.places.emplace_back(p, std::move(c));
  }
  return build_completion_step(state, b, built, step, now, time);
}

result<transaction_builder> place_next_contents(const records::reader& state, const bucket_id& id,
                                                const built_pieces& built, std::size_t& next, epoch now, unix_ms time) {
  WEIR_TRY(const auto b, state.get<bucket>(id));
  completion_step step{{}, {}, true};
  for (; b.value.state != bucket_state::complete && next < built.placements.size(); ++next) {
    const auto& p = built.placements[next];
    if (p.parts != 1) // its parts must be placed together, and they need not be neighbours
      continue;
    WEIR_TRY(auto c, state.get<content>(p.content));
    WEIR_TRY(const bool waits, waits_in(id, state, c.value));
    if (!waits)
      continue;
    if (step.places.size() == contents_per_step)
      return build_completion_step(state, b, built, step, now, time);
    WEIR_CHECK(check_placement_kind(c.value, p, built.pieces));
    step.places.emplace_back(p, std::move(c));
  }
  return transaction_builder{};
}

namespace {

void note_failure(content& c, const error& why, epoch now, unix_ms time, transaction_builder& t) {
  c.problem = {why.code, why.message};
  if (c.terms.open) // whoever waits for its deals is told in full
    t.put(content_selection{c.id, c.terms.round, {}, c.problem, why.value, why.limit});
  if (c.failing_since == no_epoch)
    c.failing_since = now;
  reach(c, content_state::stored, now, time);
}

} // namespace

result<transaction_builder> requeue(const records::reader& state, const content_id& id, const error& why, epoch now,
                                    unix_ms time) {
  transaction_builder t;
  WEIR_TRY(auto c, state.find<content>(id));
  if (!c || c->value.bucket.value.empty())
    return t;
  auto after = c->value;
  WEIR_TRY(bool waits, awaits_packing(state, after));
  if (!waits)
    return t;
  WEIR_TRY(auto b, state.find<bucket>(after.bucket));
  if (b) {
    auto drained = b->value;
    drain(drained, after);
    t.update(*b, drained);
  }
  after.bucket = {};
  if (after.state < content_state::packed) // else providers keep it meanwhile
    note_failure(after, why, now, time, t);
  t.update(*c, after);
  t.say(event_kind::content_requeued, id.value, after.owner, {fact("message", why.message)});
  return t;
}

} // namespace weir
