#include "actors/pieces/leftovers.hpp"

#include "actors/holdings/pieces/moves.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/pieces/borrowed.hpp"
#include "actors/model/pieces/remaining_contents.hpp"
#include "actors/model/pieces/wanted_part.hpp"
#include "actors/pieces/leaving_contents.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

namespace weir {

using records::fact;

namespace {

result<std::set<content_id>> leavers_of(const records::reader& state, const cid& id, bool renewal) {
  if (renewal) {
    WEIR_TRY(auto who, leftovers_of(state, id));
    if (!who.empty())
      return who;
  }
  WEIR_TRY(auto p, state.get<piece>(id));
  return promised_too_much_for(state, p.value);
}

struct leaver_state {
  explicit leaver_state(leaver_actor::pointer self) : self{self} {}

  caf::typed_response_promise<bool> let_leave(const cid& id, bool renewal) {
    auto promise = self->make_response_promise<bool>();
    std::shared_ptr<const void> move;
    auto held = hold_leavers(id, renewal, move);
    if (!held || held->empty()) {
      held ? promise.deliver(false) : promise.deliver(to_caf(held.error()));
      return promise;
    }
    auto left = std::make_shared<bool>(false);
    auto build = [id, renewal, left, who = *held](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto now, leavers_of(newest, id, renewal));
      *left = now == who; // else something changed meanwhile: it is renewed as it is
      return *left ? pack_anew(newest, id, who) : transaction_builder{};
    };
    d.commits.commit(self, build, [this, id, left, promise, move, who = *held](const status& s) mutable {
      if (!s || !*left)
        cancel_repacking(d, *shelf, who);
      else
        spdlog::info("repacking {} contents of piece {}", who.size(), id.text());
      s ? promise.deliver(*left) : promise.deliver(to_caf(s.error()));
    });
    return promise;
  }

  /// Empty as well when one of them is not whole here.
  result<std::set<content_id>> hold_leavers(const cid& id, bool renewal, std::shared_ptr<const void>& move) {
    auto state = d.look();
    WEIR_TRY(auto who, leavers_of(*state, id, renewal));
    if (constexpr std::size_t max_leavers = 16'384; who.size() > max_leavers) // one transaction moves them all
      who.clear();
    if (!who.empty())
      move = shelf->begin_move(id);
    WEIR_TRY(const bool whole, hold_for_repacking(d, *shelf, who));
    return whole ? std::move(who) : std::set<content_id>{};
  }

  static constexpr const char* name = "piece_leaver";
  leaver_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
};

leaver_actor::behavior_type leaver(self_of<leaver_actor, leaver_state> self, domain d,
                                   std::shared_ptr<piece_shelf> shelf) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.shelf = std::move(shelf);
  return {[self](atom::start, const cid& id, bool renewal) { return self->state.let_leave(id, renewal); }};
}

result<bool> hold_leaver(const domain& d, piece_shelf& shelf, const content_id& id) {
  const auto go_on = [&d] { return d.stopping->load() ? fail(errc::cancelled, "The node is stopping.") : status{}; };
  WEIR_TRY(const auto c, d.look()->get<content>(id));
  WEIR_TRY(const bool whole, hold_blocks(shelf, c.value, go_on));
  if (whole && !c.value.local)
    WEIR_CHECK(note_borrowed(d.records(), id, true));
  return whole;
}

status release_leaver(const domain& d, piece_shelf& shelf, const content_id& id) {
  const auto lock = shelf.lock_moves();
  const auto moves = shelf.moves();
  const auto state = d.look();
  WEIR_TRY(const auto moving, count_moves(moves, *state, id));
  if (moving > 1) // another move shares the references
    return {};
  WEIR_TRY(const auto c, state->get<content>(id));
  if (c.value.local)
    return shelf.release_packed(*state, id);
  WEIR_TRY([[maybe_unused]] auto dropped, shelf.ledger().release(id));
  return note_borrowed(d.records(), id, false);
}

} // namespace

result<bool> hold_for_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who) {
  for (auto next = who.begin(); next != who.end(); ++next)
    if (auto whole = hold_leaver(d, shelf, *next); !whole || !*whole) {
      cancel_repacking(d, shelf, {who.begin(), next});
      return whole;
    }
  return true;
}

void cancel_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who) {
  for (const auto& id : who)
    if (auto done = release_leaver(d, shelf, id); !done)
      spdlog::warn("content {}: cannot release the duplicate copies of its blocks: {}", id.value,
                   to_string(done.error()));
}

result<std::set<content_id>> leftovers_of(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(auto p, state.get<piece>(piece_id));
  WEIR_TRY(auto wanted, wanted_part_of(state, piece_id));
  return wanted.can_leave && is_little(wanted, p.value) ? std::move(wanted.who) : std::set<content_id>{};
}

result<transaction_builder> pack_anew(const records::reader& state, const cid& piece_id,
                                      const std::set<content_id>& who) {
  transaction_builder t;
  for (auto& id : who) {
    WEIR_TRY(auto c, state.get<content>(id));
    WEIR_TRY(auto at, state.get<placement>({id, 0}));
    auto old = at.value;
    old.part = old_part;
    t.remove(at);
    t.put(old, static_cast<const placement*>(nullptr));
    auto after = c.value;
    after.local = true; // it may have been fetched back for this
    after.bucket = {};
    t.update(c, after);
    t.say(event_kind::content_requeued, id.value, after.owner, {fact("piece", piece_id)});
  }
  WEIR_TRY(const auto left, remaining_in(state, piece_id, who));
  WEIR_TRY(auto p, state.get<piece>(piece_id));
  auto after = p.value;
  after.contents = left.count;
  after.problem = {};
  if (std::ranges::any_of(left.samples, wants_its_piece)) {
    after.copies = promised_copies(left.samples);
    t.update(p, after);
    return t;
  }
  after.state = piece_state::retired;
  t.update(p, after);
  t.say(event_kind::piece_retired, piece_id.text());
  return t;
}

leaver_actor spawn_leaver(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf) {
  if (d.detach)
    return system.spawn<caf::detached>(leaver, std::move(d), std::move(shelf));
  return system.spawn(leaver, std::move(d), std::move(shelf));
}

} // namespace weir
