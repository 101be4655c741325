#include "actors/buckets/gc.hpp"

#include "actors/buckets/tried_time.hpp"
#include "actors/buckets/twins.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/unpacked_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/gate/failing_twins.hpp"
#include "actors/store/content/stretches.hpp"
#include "actors/support/service/service.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <set>

namespace weir {

using records::fact;

namespace {

bool older(epoch since, epoch now, const bucket_policy& policy) {
  return since != no_epoch && now != no_epoch && now - since > policy.collect_after;
}

result<std::set<cid>> pieces_of(const records::reader& state, const content_id& id) {
  std::set<cid> pieces;
  WEIR_CHECK(state.each<placement>([&](const stored<placement>& p) { pieces.insert(p.value.piece); },
                                   {records::encode_prefix(id), {}}));
  return pieces;
}

/// Whether `matches` holds for the record and the deals of one of the content's pieces.
result<bool> has_piece(const records::reader& state, const content_id& id,
                       bool (*matches)(const piece&, const deal_tally&)) {
  WEIR_TRY(auto pieces, pieces_of(state, id));
  for (auto& piece_id : pieces) {
    WEIR_TRY(const auto p, state.get<piece>(piece_id));
    WEIR_TRY(auto deals, copies_of_piece(state, piece_id));
    if (matches(p.value, tally(deals)))
      return true;
  }
  return false;
}

epoch removed_at(const content& c) {
  for (auto& m : c.life)
    if (m.state == static_cast<std::uint8_t>(content_state::removed))
      return m.at;
  return no_epoch;
}

bool is_collectable(const bucket& b, epoch now, const bucket_policy& policy) {
  if (b.state == bucket_state::complete)
    return older(b.complete_at, now, policy);
  return b.count == 0 && older(b.created_at, now, policy);
}

/// A content that was safe once cannot fail: it is placed again, however long that takes.
result<bool> is_hopeless(const records::reader& state, const content& c, epoch now, const bucket_policy& policy) {
  if (!allowed(c.state, content_state::failed) || !older(c.failing_since, now, policy))
    return false;
  if (c.state < content_state::packed && !has_holes(c) && c.problem.code != errc::too_large)
    return false; // it waits for this node, and no provider has turned it down
  const auto is_taken = [](const piece&, const deal_tally& t) { return t.proposed + t.written_off_deals > 0; };
  WEIR_TRY(const bool kept, has_piece(state, c.id, is_taken));
  return !kept;
}

/// The state in which a failed content is taken up again, if nothing else does that. It stays `failed` if only its
/// pieces need that, because an earlier release has retired them.
result<std::optional<content_state>> revived_state(const records::reader& state, const content& c) {
  using next_state = std::optional<content_state>;
  if (c.state != content_state::failed)
    return next_state{};
  const auto is_held = [](const piece&, const deal_tally& t) { return t.active + t.written_off_deals > 0; };
  WEIR_TRY(const bool is_with_providers, has_piece(state, c.id, is_held));
  if (is_with_providers)
    return next_state{content_state::degraded};
  if (!c.local || c.terms.own)
    return next_state{};
  WEIR_TRY(const auto pieces, pieces_of(state, c.id));
  if (pieces.empty())
    return repair::has_failed_without_bytes(c) ? next_state{} : next_state{content_state::stored};
  const auto is_retired = [](const piece& p, const deal_tally&) { return p.state == piece_state::retired; };
  WEIR_TRY(const bool is_left_out, has_piece(state, c.id, is_retired));
  return is_left_out ? next_state{content_state::failed} : next_state{};
}

bool can_forget(const content& c, epoch now, const bucket_policy& policy) {
  return c.state == content_state::removed && older(removed_at(c), now, policy);
}

result<transaction_builder> collect_bucket(const records::reader& state, const bucket_id& id, epoch now,
                                           const bucket_policy& policy) {
  transaction_builder t;
  WEIR_TRY(auto b, state.find<bucket>(id));
  if (!b || !is_collectable(b->value, now, policy))
    return t;
  t.remove(*b);
  t.say(event_kind::bucket_collected, id.value, b->value.owner,
        {fact("name", b->value.name), fact("count", b->value.count)});
  return t;
}

result<transaction_builder> revive_contents(const records::reader& state, const std::string& key, epoch now,
                                            unix_ms time) {
  transaction_builder t;
  WEIR_TRY(const auto set, records::find_set(state, key));
  if (!set)
    return t;
  WEIR_TRY(const auto next, revived_state(state, set->sample));
  if (!next)
    return t;
  auto after = set->sample;
  if (*next != after.state) {
    reach(after, *next, now, time);
    after.failing_since = now;
  }
  if (*next == content_state::stored)
    after.bucket = {};
  records::update_set(t, *set, after);
  if (*next == content_state::stored)
    records::say_for_set(t, *set, event_kind::content_requeued, {fact("message", after.problem.message)});
  else if (*next == content_state::degraded)
    records::say_for_set(t, *set, event_kind::content_degraded, {fact("cid", after.cid)});
  WEIR_TRY(auto pieces, pieces_of(state, after.id));
  for (auto& piece_id : pieces) {
    WEIR_TRY(auto p, state.get<piece>(piece_id));
    auto again = p.value;
    if (again.state == piece_state::retired)
      again.state = piece_state::built;
    t.update(p, again);
    t.say(event_kind::piece_built, piece_id.text(), {}, {fact("bucket", again.bucket), fact("again", true)});
  }
  return t;
}

result<transaction_builder> forget_contents(const records::reader& state, std::span<const content_id> ids, epoch now,
                                            const bucket_policy& policy) {
  transaction_builder t;
  std::map<cid, std::set<content_id>> leaving;
  // The gate finds the last copy of another content by the removed record. One query usually clears the whole batch.
  WEIR_TRY(const auto need_of_any, find_need_of_twins(state, ids));
  for (const auto& id : ids) {
    WEIR_TRY(const auto need,
             need_of_any.empty() ? result<std::string>{need_of_any} : find_need_of_twins(state, std::span{&id, 1}));
    WEIR_TRY(const auto c, state.find<content>(id));
    WEIR_TRY(const bool is_held, collections::has_held_deletion(state, id));
    if (!c || is_held || !need.empty() || !can_forget(c->value, now, policy))
      continue;
    const auto remove = [&](const stored<placement>& at) {
      t.remove(at);
      if (at.value.part != old_part)
        leaving[at.value.piece].insert(id);
    };
    WEIR_CHECK(state.each<placement>(remove, {records::encode_prefix(id), {}}));
    t.remove(*c);
  }
  // The piece's count is then the only record of these removals: see `are_contents_accounted_for`.
  for (const auto& [piece_id, contents] : leaving) {
    WEIR_TRY(const auto p, state.find<piece>(piece_id));
    if (!p || p->value.state == piece_state::retired)
      continue;
    auto after = p->value;
    after.contents -= std::min(after.contents, static_cast<std::uint32_t>(contents.size()));
    t.update(*p, after);
  }
  return t;
}

/// The work of one pass.
struct gc_findings {
  static constexpr std::size_t max_sets = 131'072;

  std::vector<bucket_id> buckets;
  std::vector<std::string> hopeless, revived; ///< keys of sets
  std::vector<content_id> forgotten;
  std::set<content_id> donors;          ///< they have the bytes of a lost content
  std::optional<bucket_policy> failing; ///< its period reaches back over that much tried time; empty: none can fail

  bool is_full() const { return hopeless.size() + revived.size() + forgotten.size() + donors.size() >= max_sets; }
};

result<gc_findings> find_gc_work(const records::reader& state, epoch now, const bucket_policy& policy,
                                 std::optional<epoch_delta> failing_after, const std::atomic<bool>& stopping) {
  gc_findings found;
  if (failing_after)
    found.failing.emplace(policy).collect_after = *failing_after;
  WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& b) {
    if (is_collectable(b.value, now, policy))
      found.buckets.push_back(b.value.id);
  }));
  const auto may_be_due = [&](const content& c) {
    return c.state == content_state::failed || c.state == content_state::degraded || c.lost || c.at_risk
           || c.problem.code == errc::corrupt || older(c.failing_since, now, policy);
  };
  WEIR_CHECK(records::each_set_if(state, may_be_due, [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(const bool fails,
             found.failing ? is_hopeless(state, set.sample, now, *found.failing) : result<bool>{false});
    WEIR_TRY(const auto revives, revived_state(state, set.sample));
    if (!revives && may_be_due(set.sample))
      WEIR_CHECK(find_donors(state, set, found.donors));
    if (fails || revives) {
      (fails ? found.hopeless : found.revived).push_back(set.key());
    } else if (can_forget(set.sample, now, policy)) {
      WEIR_TRY(const bool is_held, collections::has_held_deletion(state, set.sample.id));
      if (!is_held)
        found.forgotten.push_back(set.sample.id);
    }
    return !found.is_full() && !stopping;
  }));
  return found;
}

class bucket_gc final : public service {
public:
  explicit bucket_gc(bucket_policy policy) : policy_{policy}, tried_{policy.collect_after} {}

private:
  void on_tick(epoch now) override {
    std::ignore = tried_.on_tick(env().records(), now, env().is_chain_current()); // the time then does not count
    if (next_round_ != no_epoch && now < next_round_)
      return;
    next_round_ = now + epochs_per_day;
    mark("cleanup");
  }

  /// A step that fails does not hold up the later ones.
  task<nothing> reconcile(const std::string& key) override {
    WEIR_AWAIT(const auto found, find_work());
    const auto steps = steps_for(found);
    status outcome;
    for (const auto& step : steps) {
      WEIR_AWAIT_RESULT(const auto committed, commit(step));
      if (!committed)
        outcome = committed.error();
    }
    if (outcome && found.is_full())
      mark(key);
    co_return to_result(outcome);
  }

  task<gc_findings> find_work() const {
    const auto at = current_epoch();
    return run_blocking(pool_lane::read, [state = newest(), at, policy = policy_, stopping = env().stopping,
                                          failing_after = tried_.calendar_span(env().records(), at)] {
      return find_gc_work(*state, at, policy, failing_after, *stopping);
    });
  }

  /// The steps refer to `found`.
  std::vector<build_transaction> steps_for(const gc_findings& found) const {
    constexpr std::size_t forgotten_per_step = 1024;
    using records::reader;
    std::vector<build_transaction> steps;
    steps.reserve(found.buckets.size());
    for (const auto& id : found.buckets)
      steps.emplace_back([this, &id](const reader& s) { return collect_bucket(s, id, current_epoch(), policy_); });
    for (const auto& key : found.hopeless)
      steps.emplace_back([this, &key, policy = found.failing.value_or(policy_)](const reader& s) {
        return fail_contents(s, key, current_epoch(), clock_reading{env()}, policy);
      });
    for (const auto& key : found.revived)
      steps.emplace_back([this, &key](const reader& s) { return revive_contents(s, key, current_epoch(), now()); });
    for (const auto& id : found.donors)
      steps.emplace_back([this, &id](const reader& s) { return adopt_lost_twins(s, id, current_epoch(), now()); });
    for (std::span rest{found.forgotten}; !rest.empty();) {
      const auto ids = rest.first(std::min(rest.size(), forgotten_per_step));
      steps.emplace_back([this, ids](const reader& s) { return forget_contents(s, ids, current_epoch(), policy_); });
      rest = rest.subspan(ids.size());
    }
    steps.emplace_back([this](const reader& s) { return stretches::remove_expired(s, clock_reading{env()}); });
    return steps;
  }

  bucket_policy policy_;
  tried_time tried_;
  epoch next_round_ = no_epoch;
};

} // namespace

result<transaction_builder> fail_contents(const records::reader& state, const std::string& key, epoch now,
                                          const clock_reading& time, const bucket_policy& policy) {
  transaction_builder t;
  WEIR_TRY(const auto set, records::find_set(state, key));
  WEIR_TRY(const bool fails, set ? is_hopeless(state, set->sample, now, policy) : result<bool>{false});
  if (!fails)
    return t;
  WEIR_TRY(const auto members, records::members_of(state, *set)); // each has its own locks
  WEIR_TRY(const auto b, state.find<bucket>(set->sample.bucket));
  if (b && set->sample.state == content_state::in_bucket) {
    auto drained = b->value;
    for (const auto& c : members)
      drain(drained, c.value);
    t.update(*b, drained);
  }
  for (const auto& c : members) {
    auto after = c.value;
    const bool drops = after.may_be_dropped && collections::check_no_locks(state, after.id, time).ok();
    if (drops) // otherwise these may be its last bytes
      after.local = false;
    reach(after, content_state::failed, now, time.time);
    t.update(c, after);
    t.say(event_kind::content_failed, after.id.value, after.owner,
          {fact("message", after.problem.message), fact("since", after.failing_since), fact("bytesDropped", drops)});
  }
  WEIR_CHECK(records::group_contents(state, t));
  return t;
}

std::shared_ptr<service> make_bucket_gc(bucket_policy policy) {
  return std::make_shared<bucket_gc>(policy);
}

} // namespace weir
