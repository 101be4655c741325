#include "actors/buckets/complete.hpp"

#include "actors/buckets/twins.hpp"
#include "actors/model/buckets/rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/store/pieces/repacker.hpp"
#include "storage/records/group_tables.hpp"

#include <set>
#include <utility>
#include <vector>

namespace weir {

using records::fact;

namespace {

result<bool> waits_in(const bucket_id& id, const records::reader& state, const content& c) {
  return c.bucket == id ? awaits_packing(state, c) : result<bool>{false};
}

/// Writes placements and contents. For the members of a batch it leaves out the index rows, which the store derives,
/// and the search for an earlier placement: the content's precondition excludes one.
class placement_writer {
public:
  placement_writer(const records::reader& state, transaction_builder& t) : state_{state}, t_{t} {}

  status place(const content& c, const placement& at) {
    if (std::exchange(group_, c.group) != c.group)
      WEIR_CHECK(examine_group());
    if (is_batch_) {
      t_.mutate(table_id::placements, records::table_of<placement>::encoded_key(at), records::encode(at), true);
      return {};
    }
    WEIR_TRY(const auto before, state_.find<placement>({at.content, at.part}));
    t_.put(at, before ? &before->value : nullptr);
    return {};
  }

  /// Writes the content that was placed last, as a loose one.
  void update(const stored<content>& before, const content& after) {
    if (is_batch_)
      t_.must_be_unchanged(before).mutate(table_id::contents, after.id.value, records::encode(after));
    else
      t_.update(before, after);
  }

private:
  status examine_group() {
    is_batch_ = !group_.value.empty();
    if (!is_batch_)
      return {};
    WEIR_TRY(const auto record, state_.get<records::content_group>(group_));
    is_batch_ = record.value.piece.empty();
    t_.mutate(table_id::group_edits, group_.value, std::string{});
    return {};
  }

  const records::reader& state_;
  transaction_builder& t_;
  group_id group_;
  bool is_batch_ = false;
};

} // namespace

status each_waiting_in(const records::reader& state, const bucket_id& id,
                       const std::function<status(const records::content_set&)>& visit) {
  return records::each_set_of_bucket(state, id, [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(const bool waits, waits_in(id, state, set.sample));
    if (waits)
      WEIR_CHECK(visit(set));
    return true;
  });
}

result<std::vector<content>> contents_of_bucket(const records::reader& state, const bucket_id& id) {
  std::vector<content> contents;
  WEIR_CHECK(each_waiting_in(state, id, [&](const records::content_set& set) -> status {
    WEIR_TRY(auto members, records::members_of(state, set));
    for (auto& c : members)
      contents.push_back(std::move(c.value));
    return {};
  }));
  return contents;
}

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

void completion_order::add(const content& sample, std::span<const content_id> members) {
  const auto kind = kinds_.try_emplace({sample.owner, sample.bucket_name, sample.copies}, kinds_.size()).first->second;
  for (const auto& id : members)
    ranks_.push_back({std::hash<std::string>{}(id.value), kind, static_cast<std::uint32_t>(ranks_.size())});
}

void completion_order::sort(std::span<placement> placements) && {
  std::ranges::sort(ranks_, {}, &rank::id_hash);
  std::map<cid, std::uint32_t> pieces;
  std::vector<std::array<std::uint32_t, 4>> keys; // the last number is the present position
  keys.reserve(placements.size());
  for (const auto& at : placements) {
    const auto found = std::ranges::lower_bound(ranks_, std::hash<std::string>{}(at.content.value), {}, &rank::id_hash);
    const auto own = found == ranks_.end() ? rank{} : *found;
    keys.push_back({pieces.try_emplace(at.piece, pieces.size()).first->second, own.kind, own.position,
                    static_cast<std::uint32_t>(keys.size())});
  }
  std::ranges::sort(keys);
  // Follows each cycle of the permutation, because a sorted copy would take 16 MiB.
  for (std::uint32_t first = 0; first < keys.size(); ++first)
    for (auto to = first, from = std::exchange(keys[to].back(), to); from != first;
         to = from, from = std::exchange(keys[to].back(), to))
      std::swap(placements[to], placements[from]);
}

completion_steps::completion_steps(bucket_id id, built_pieces built, completion_order order)
    : id_{std::move(id)}, built_{std::move(built)} {
  // The parts of a content become neighbours, because one transaction must place them all.
  const auto split = std::ranges::partition(built_.placements, [](const placement& at) { return at.parts == 1; });
  std::ranges::sort(split, {}, [](const placement& at) { return std::tie(at.content, at.part); });
  std::move(order).sort({built_.placements.begin(), split.begin()});
}

result<std::vector<completion_steps::placed_content>> completion_steps::choose(const records::reader& state) {
  std::vector<placed_content> chosen;
  chosen.reserve(std::min(records::max_contents_per_transaction, built_.placements.size()));
  for (end_ = begin_; !is_last(); ++end_) {
    const auto& at = built_.placements[end_];
    if (chosen.size() >= records::max_contents_per_transaction && at.part == 0)
      break;
    WEIR_TRY(auto c, state.find<content>(at.content));
    WEIR_TRY(const bool waits, c ? waits_in(id_, state, c->value) : result<bool>{false});
    if (waits) {
      WEIR_CHECK(check_placement_kind(c->value, at, built_.pieces));
      WEIR_CHECK(check_reused_part(state, c->value, at));
      chosen.emplace_back(&at, *std::move(c));
      continue;
    }
    WEIR_TRY(const auto earlier, state.find<placement>({at.content, 0}));
    if (earlier)
      sources_.insert(earlier->value.piece);
  }
  return chosen;
}

/// Returns the pieces that have contents so far. One whose contents were all removed gets no record, and its file goes.
/// The last step also moves the contents of the pieces that were joined, unless those were approved meanwhile.
result<std::set<cid>> completion_steps::record_pieces(const records::reader& state,
                                                      std::span<const placed_content> chosen, bucket& changed,
                                                      transaction_builder& t) const {
  std::set<cid> needed;
  for (const auto& p : built_.pieces)
    if (std::erase(changed.pieces, p.cid) > 0)
      needed.insert(p.cid);
  piece_move move{state, t};
  std::vector<cid> joined;
  if (is_last()) {
    std::ranges::set_difference(sources_, needed, std::back_inserter(joined));
    for (const auto& id : changed.pieces) // recorded by an attempt that ended before its last step
      t.say(event_kind::piece_built, id.text(), {}, {fact("bucket", id_), fact("again", true)});
  }
  for (const auto& id : joined) {
    WEIR_TRY(const auto p, state.get<piece>(id));
    if (!p.value.awaits_approval)
      continue;
    WEIR_TRY(const auto contents, contents_replaced_by(state, p.value, built_));
    WEIR_CHECK(place_built(move, contents, built_));
  }
  needed.insert(move.targets().begin(), move.targets().end());
  for (const auto& [at, c] : chosen)
    needed.insert(at->piece);
  for (const auto& p : built_.pieces)
    if (needed.contains(p.cid)) {
      WEIR_CHECK(record_piece(state, p, t));
      changed.pieces.push_back(p.cid);
    }
  WEIR_CHECK(move.finish({}, needed));
  return needed;
}

result<transaction_builder> completion_steps::build(const records::reader& state, epoch now, unix_ms time) {
  transaction_builder t;
  WEIR_TRY(const auto b, state.get<bucket>(id_));
  if (b.value.state == bucket_state::complete) {
    end_ = built_.placements.size();
    return t;
  }
  auto changed = b.value;
  WEIR_TRY(const auto chosen, choose(state));
  WEIR_TRY(auto needed, record_pieces(state, chosen, changed, t));
  lost_twins twins{state, std::move(needed), {now, time}, t};
  placement_writer writer{state, t};
  relinked_.clear();
  std::uint64_t placed = 0;
  for (const auto& [at, c] : chosen) {
    WEIR_CHECK(writer.place(c.value, *at));
    if (std::pair root{c.value.cid, needs_encryption(c.value)}; built_.packed_before.contains(root)) {
      WEIR_CHECK(twins.follow(c.value, *at));
      relinked_.push_back(std::move(root));
    }
    if (at->part != 0)
      continue;
    auto after = c.value;
    if (after.state < content_state::packed) // otherwise the deals of its old piece keep its state
      reach(after, content_state::packed, now, time);
    after.problem = {};
    after.failing_since = no_epoch;
    after.group = {};
    writer.update(c, after);
    t.say(event_kind::content_packed, after.id.value, after.owner, {fact("piece", at->piece), fact("bucket", id_)});
    ++placed;
  }
  WEIR_CHECK(twins.leave());
  if (is_last()) {
    changed.state = bucket_state::complete;
    changed.complete_at = now;
    changed.problem = {};
    t.say(event_kind::bucket_complete, id_.value, changed.owner,
          {fact("pieces", changed.pieces.size()), fact("contents", b.value.pieces.empty() ? placed : b.value.count)});
  }
  t.update(b, changed);
  WEIR_CHECK(records::group_contents(state, t));
  if (is_last())
    return t;
  auto step = t.take(); // only the last step announces the pieces, so that no deal is planned for a part of them
  std::erase_if(step.events, [](const event& e) { return e.kind == event_kind::piece_built; });
  return transaction_builder{std::move(step)};
}

bool completion_steps::advance() {
  for (const auto& root : relinked_)
    built_.packed_before.erase(root);
  begin_ = end_;
  return !is_last();
}

result<transaction_builder> set_bucket_problem(const records::reader& state, const bucket_id& id, error why) {
  if (why.code == errc::disk_full)
    why.message = "There is not enough disk space to pack the bucket. Packing will be retried. " + why.message;
  transaction_builder t;
  WEIR_TRY(const auto b, state.find<bucket>(id));
  if (!b || b->value.state == bucket_state::complete || b->value.problem.message == why.message)
    return t;
  auto after = b->value;
  after.problem = {why.code, why.message};
  t.update(*b, after);
  t.say(event_kind::bucket_problem, id.value, after.owner,
        {fact("code", std::string{to_string(why.code)}), fact("message", why.message)});
  return t;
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
