#include "actors/store/pieces/leftovers.hpp"

#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/model/lifecycle/repacking_rules.hpp"
#include "actors/model/pieces/wanted_part.hpp"
#include "actors/store/pieces/leaving_contents.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

namespace weir {

namespace {

struct leaver_state {
  explicit leaver_state(leaver_actor::pointer self) : self{self} {}

  result<std::set<content_id>> leavers_of(const records::reader& state, const cid& id, bool renewal) const {
    WEIR_TRY(const auto p, state.get<piece>(id));
    if (renewal) {
      WEIR_TRY(const auto sizer, piece_sizer::load(state, options, limits, d.clock->now()));
      WEIR_TRY(auto who, cheaper_to_repack(state, p.value, sizer));
      if (!who.empty())
        return who;
    }
    return promised_too_much_for(state, p.value);
  }

  caf::typed_response_promise<bool> let_leave(const cid& id, bool renewal) {
    auto promise = self->make_response_promise<bool>();
    std::shared_ptr<const void> move;
    auto held = hold_leavers(id, renewal, move);
    if (!held || held->empty()) {
      held ? promise.deliver(false) : promise.deliver(to_caf(held.error()));
      return promise;
    }
    auto left = std::make_shared<bool>(false);
    auto build = [this, id, renewal, left, who = *held](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto now, leavers_of(newest, id, renewal));
      *left = now == who; // else something changed meanwhile: it is renewed as it is
      return *left ? requeue_contents(newest, who) : transaction_builder{};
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
  piece_options options;
  selection_limits limits;
};

leaver_actor::behavior_type leaver(self_of<leaver_actor, leaver_state> self, domain d,
                                   std::shared_ptr<piece_shelf> shelf, piece_options options, selection_limits limits) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.shelf = std::move(shelf);
  self->state.options = options;
  self->state.limits = std::move(limits);
  return {[self](atom::start, const cid& id, bool renewal) { return self->state.let_leave(id, renewal); }};
}

} // namespace

leaver_actor spawn_leaver(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                          piece_options options, selection_limits limits) {
  if (d.detach)
    return system.spawn<caf::detached>(leaver, std::move(d), std::move(shelf), options, std::move(limits));
  return system.spawn(leaver, std::move(d), std::move(shelf), options, std::move(limits));
}

} // namespace weir
