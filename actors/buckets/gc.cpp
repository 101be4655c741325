#include "actors/buckets/gc.hpp"

#include "actors/catalog/content_versions.hpp"
#include "actors/catalog/rollup_rules.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

#include <deque>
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

/// Providers keep it, or a part of it, for us.
result<bool> has_active_deals(const records::reader& state, const content_id& id) {
  WEIR_TRY(auto pieces, pieces_of(state, id));
  for (auto& piece_id : pieces) {
    WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
    if (auto t = tally(deals); t.active + t.written_off > 0)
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

} // namespace

bool is_collectable(const bucket& b, epoch now, const bucket_policy& policy) {
  if (b.state == bucket_state::complete)
    return older(b.complete_at, now, policy);
  return b.count == 0 && older(b.created_at, now, policy);
}

bool is_hopeless(const content& c, epoch now, const bucket_policy& policy) {
  return allowed(c.state, content_state::failed) && older(c.failing_since, now, policy);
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

result<transaction_builder> fail_content(const records::reader& state, const content_id& id, epoch now,
                                         const clock_reading& time, const bucket_policy& policy) {
  transaction_builder t;
  WEIR_TRY(auto c, state.find<content>(id));
  if (!c || !is_hopeless(c->value, now, policy))
    return t;
  WEIR_TRY(bool kept, has_active_deals(state, id));
  if (kept)
    return t;
  auto after = c->value;
  if (after.state == content_state::in_bucket) {
    WEIR_TRY(auto b, state.find<bucket>(after.bucket));
    if (b) {
      auto drained = b->value;
      drain(drained, after);
      t.update(*b, drained);
    }
  }
  const bool drops = after.may_be_dropped && collections::check_no_locks(state, id, time).ok();
  if (drops) // else these may be the last bytes of it
    after.local = false;
  reach(after, content_state::failed, now, time.time);
  t.update(*c, after);
  t.say(event_kind::content_failed, id.value, after.owner,
        {fact("message", after.problem.message), fact("since", after.failing_since), fact("bytesDropped", drops)});
  return t;
}

result<transaction_builder> revive_content(const records::reader& state, const content_id& id, epoch now,
                                           unix_ms time) {
  transaction_builder t;
  WEIR_TRY(auto c, state.find<content>(id));
  if (!c || c->value.state != content_state::failed)
    return t;
  WEIR_TRY(bool kept, has_active_deals(state, id));
  if (!kept)
    return t;
  auto after = c->value;
  reach(after, content_state::degraded, now, time);
  after.failing_since = now;
  t.update(*c, after);
  t.say(event_kind::content_degraded, id.value, after.owner, {fact("cid", after.cid)});
  WEIR_TRY(auto pieces, pieces_of(state, id));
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

result<transaction_builder> forget_content(const records::reader& state, const content_id& id, epoch now,
                                           const bucket_policy& policy) {
  transaction_builder t;
  WEIR_TRY(auto c, state.find<content>(id));
  if (!c || c->value.state != content_state::removed || !older(removed_at(c->value), now, policy))
    return t;
  std::vector<stored<placement>> places;
  WEIR_CHECK(state.each<placement>([&](const stored<placement>& p) { places.push_back(p); },
                                   {records::encode_prefix(id), {}}));
  for (auto& p : places)
    t.remove(p);
  t.remove(*c);
  return t;
}

namespace {

struct gc_state {
  explicit gc_state(bucket_gc_actor::pointer self) : self{self} {}

  using step = std::function<result<transaction_builder>(const records::reader&)>;

  void hear(const tick& t) {
    if (t.now == no_epoch || (next_round != no_epoch && t.now < next_round) || !steps.empty() || cursor)
      return;
    next_round = t.now + epochs_per_day;
    round();
  }

  void round() {
    auto now = d.clock->now();
    auto state = d.look();
    auto seen = state->each<bucket>([&](const stored<bucket>& b) {
      if (is_collectable(b.value, now, policy))
        steps.push_back([this, now, id = b.value.id](auto& s) { return collect_bucket(s, id, now, policy); });
    });
    if (!seen)
      spdlog::error("bucket_gc: cannot read the buckets: {}", to_string(seen.error()));
    cursor.emplace();
    next();
  }

  /// Plans the steps for the next slice of the contents, so that memory does not grow with their number.
  void examine_contents() {
    constexpr std::size_t slice = 2000;
    const auto now = d.clock->now();
    const auto time = d.world.wall();
    const records::scan_range range{{}, std::exchange(cursor, std::nullopt).value_or("")};
    std::size_t examined = 0;
    const auto seen = d.look()->each<content>(
        [&](const stored<content>& c) {
          if (is_hopeless(c.value, now, policy))
            steps.push_back(
                [this, now, id = c.value.id](auto& s) { return fail_content(s, id, now, clock_reading{d}, policy); });
          else if (c.value.state == content_state::failed)
            steps.push_back([this, now, time, id = c.value.id](auto& s) { return revive_content(s, id, now, time); });
          else if (c.value.state == content_state::removed)
            steps.push_back([this, now, id = c.value.id](auto& s) { return forget_content(s, id, now, policy); });
          if (++examined == slice)
            cursor = c.value.id.value;
          return examined < slice;
        },
        range);
    if (!seen)
      spdlog::error("bucket_gc: cannot read the contents: {}", to_string(seen.error()));
  }

  void next() {
    if (steps.empty() && cursor && !d.stopping->load()) {
      examine_contents();
      if (steps.empty() && cursor)
        self->send(bucket_gc_actor{self}, atom::wake_v);
    }
    if (steps.empty())
      return;
    d.commits.commit(self, steps.front(), [this](const status& s) {
      if (!s)
        spdlog::warn("bucket_gc: cannot commit a cleanup step: {}", to_string(s.error()));
      steps.pop_front();
      self->send(bucket_gc_actor{self}, atom::wake_v); // a turn of its own: others go first
    });
  }

  static constexpr const char* name = "bucket_gc";
  bucket_gc_actor::pointer self;
  domain d;
  bucket_policy policy;
  std::deque<step> steps;
  std::optional<std::string> cursor; ///< the last content that this round has examined; nothing between rounds
  epoch next_round = no_epoch;
};

bucket_gc_actor::behavior_type bucket_gc(self_of<bucket_gc_actor, gc_state> self, domain d, bucket_policy policy) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.policy = policy;
  self->request(self->state.d.ticker, std::chrono::seconds{30}, atom::subscribe_v, tick_listener{self})
      .then([self](const tick& t) { self->state.hear(t); }, [](const caf::error&) {});
  return {
      [self](const tick& t) { self->state.hear(t); },
      [self](atom::wake) { self->state.next(); },
  };
}

} // namespace

bucket_gc_actor spawn_bucket_gc(caf::actor_system& system, domain d, bucket_policy policy) {
  return system.spawn(bucket_gc, std::move(d), policy);
}

} // namespace weir
