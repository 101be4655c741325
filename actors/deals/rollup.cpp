#include "actors/deals/rollup.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/support/piece_throttle.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::size_t contents_per_transaction = 500;

/// Its deals keep contents until those have new ones.
bool is_left(const records::reader& state, const cid& piece_id) {
  auto keys = state.keys<records::piece_contents>(piece_id);
  return keys && std::ranges::any_of(*keys, [](auto& key) { return std::get<2>(key) == old_part; });
}

/// A piece without a target of its own takes its state from its contents, which can span several pieces.
result<std::set<cid>> other_pieces_moved_by(const records::reader& state, const cid& piece_id, const transaction& t) {
  std::set<cid> others;
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  if (!p || p->value.copies != 0)
    return others;
  for (const auto& e : t.events)
    if (e.kind == event_kind::content_active || e.kind == event_kind::content_degraded)
      WEIR_CHECK(state.each<placement>([&others](const stored<placement>& at) { others.insert(at.value.piece); },
                                       {records::encode_prefix(content_id{e.subject}), {}}));
  others.erase(piece_id);
  return others;
}

struct rollup_state {
  explicit rollup_state(rollup_actor::pointer self) : self{self} {}

  void start() {
    auto state = d.look();
    auto seen = state->each<piece>([&](const stored<piece>& p) {
      if (p.value.state != piece_state::retired || is_left(*state, p.value.cid))
        pieces.mark(p.value.cid);
    });
    if (!seen)
      spdlog::error("rollup: cannot read the piece records: {}", to_string(seen.error()));
    follow_log(self, d, state->at(), kinds());
    work();
  }

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {deal_intended,   deal_proposed,   deal_rejected,    deal_published, deal_activated,   deal_active,
            deal_failed,     deal_slashed,    deal_expired,     deal_reverted,  piece_built,      piece_problem,
            content_changed, content_removed, content_failed,   content_wanted, content_requeued, deal_checked,
            deal_unhealthy,  piece_restored,  content_restored, store_damaged};
  }

  void hear(const event& e) {
    if (e.kind == event_kind::piece_built || e.kind == event_kind::piece_problem || e.kind == event_kind::piece_restored
        || e.kind == event_kind::store_damaged)
      pieces.mark(cid_of(e.subject));
    else if (auto named = fact_of(e, "piece"); !named.empty())
      mark_piece(cid_of(named), e.kind == event_kind::content_requeued);
    else
      mark_pieces_of(content_id{e.subject},
                     e.kind == event_kind::content_removed || e.kind == event_kind::content_restored);
    work();
  }

  void mark_piece(const cid& id, bool throttled) {
    if (!throttled)
      return pieces.mark(id);
    throttle.request(self, d, id, [this, id] { self->send(rollup_actor{self}, atom::wake_v, id); });
  }

  void mark_pieces_of(const content_id& id, bool throttled) {
    auto mark = [&](const stored<placement>& p) { mark_piece(p.value.piece, throttled); };
    auto seen = d.look()->each<placement>(mark, {records::encode_prefix(id), {}});
    if (!seen)
      spdlog::error("rollup: cannot read the placements of content {}: {}", id.value, to_string(seen.error()));
  }

  void work() {
    if (std::exchange(in_work, true))
      return;
    while (auto next = d.stopping->load() ? std::nullopt : pieces.take())
      roll(*next);
    in_work = false;
  }

  void roll(const cid& id, const content_id& after = {}) {
    auto next = std::make_shared<content_id>();
    auto others = std::make_shared<std::set<cid>>();
    auto build = [this, id, after, next, others](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto t, roll_up(newest, id, d.clock->now(), d.world.wall(), contents_per_transaction, *next = after));
      WEIR_TRY(*others, other_pieces_moved_by(newest, id, t.look()));
      return t;
    };
    d.commits.commit(self, build, [this, id, next, others](const status& s) {
      if (s)
        for (const auto& other : *others)
          pieces.mark(other);
      if (!s && s.error().code != errc::shutting_down)
        spdlog::error("rollup: cannot update the state of piece {}: {}", id.text(), to_string(s.error()));
      if (s && !next->value.empty())
        return roll(id, *next);
      pieces.done(id);
      work();
    });
  }

  static constexpr const char* name = "rollup";
  rollup_actor::pointer self;
  domain d;
  work_queue<cid> pieces{4};
  piece_throttle throttle;
  bool in_work = false; ///< what is done at once comes back here: no recursion
};

rollup_actor::behavior_type rollup(self_of<rollup_actor, rollup_state> self, domain d) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.start();
  return {
      log_handler(self, self->state.d, rollup_state::kinds(), [self](const event& e) { self->state.hear(e); }),
      [self](atom::wake, const cid& piece_id) {
        self->state.pieces.mark(piece_id);
        self->state.work();
      },
  };
}

} // namespace

rollup_actor spawn_rollup(caf::actor_system& system, domain d) {
  return system.spawn(rollup, std::move(d));
}

} // namespace weir
