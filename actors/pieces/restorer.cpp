#include "actors/pieces/restorer.hpp"

#include "actors/holdings/pin_holders.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/pieces/block_filler.hpp"
#include "actors/pieces/piece_fetching.hpp"
#include "actors/pieces/salvage.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/blocks/pack_manifest.hpp"
#include "storage/car/car_file.hpp"
#include "storage/ipld/links.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

using records::fact;

namespace {

struct restorer_state {
  explicit restorer_state(restorer_actor::pointer self) : self{self} {}

  struct restoring {
    content what;
    std::deque<cid> pieces; ///< to be brought
    /// Those that are here. They are claimed until a record says that their
    /// content is: before that the dropper would see nobody who needs them.
    std::vector<std::pair<cid, std::shared_ptr<const void>>> brought;
    caf::typed_response_promise<content> answer;
  };
  using restoring_ptr = std::shared_ptr<restoring>;

  caf::typed_response_promise<content> restore(const restore_content& wanted) {
    auto x = std::make_shared<restoring>();
    x->answer = self->make_response_promise<content>();
    if (is_pin(wanted.id) && wanted.owner.value.empty()) { // it lies in no piece of its own
      x->what.id = wanted.id;
      complete(x);
      return x->answer;
    }
    auto state = d.look();
    auto c = state->find<content>(wanted.id);
    bool theirs = c && *c && (wanted.owner.value.empty() || (*c)->value.owner == wanted.owner);
    if (!theirs || (*c)->value.state == content_state::removed) {
      x->answer.deliver(to_caf(c ? fail(errc::not_found, "There is no such content.", wanted.id.value) : c.error()));
      return x->answer;
    }
    x->what = (*c)->value;
    auto places = places_of(*state, wanted.id);
    for (auto& at : places ? places->readable() : std::vector<placement>{})
      x->pieces.push_back(at.piece);
    if (!places)
      give_up(x, places.error());
    else if (x->what.local && shelf->ledger().holds_anything(wanted.id))
      complete(x);
    else if (is_here(*state, *x))
      x->answer.deliver(x->what);
    else
      next_piece(x);
    return x->answer;
  }

  /// Not served out of its own pieces yet, but maybe out of another's that was lost.
  void complete(restoring_ptr x) {
    filler->fill(x->what.id, [this, x](const status& s) {
      if (s)
        x->answer.deliver(x->what);
      else
        x->pieces.empty() ? give_up(x, s.error()) : next_piece(x);
    });
  }

  /// Its record may be wrong: files of pieces can get lost, and damaged.
  bool is_here(const records::reader& state, const restoring& x) const {
    return x.what.local && std::all_of(x.pieces.begin(), x.pieces.end(), [&](const cid& id) {
             auto p = state.find<piece>(id);
             return p && *p && shelf->has_whole((*p)->value) && shelf->known_good(id) == true;
           });
  }

  /// Checks that the whole DAG of an unverified content is in its piece. The block store must not be consulted, because
  /// the DAG may link to the blocks of other owners.
  status look_inside(const restoring& x) {
    const auto walked = [&]() -> status {
      if (x.brought.empty())
        return block_not_found(x.what.cid);
      const auto file = shelf->path_of(x.brought.front().first);
      WEIR_TRY(const auto segments, find_pack_segments(file));
      std::vector<car_payload> cars;
      cars.reserve(segments.size());
      for (const auto& segment : segments)
        cars.push_back({segment.offset, segment.size, std::nullopt});
      WEIR_TRY(const auto blocks, car_file::open(file, cars));
      return for_each_block(x.what.cid, *blocks, [this](const cid&, bytes_view) { return go_on(); });
    }();
    if (walked || walked.error().code == errc::cancelled)
      return walked;
    return fail(errc::corrupt, "The piece does not contain the DAG that the imported deal's label names.",
                x.what.cid.text());
  }

  status go_on() const {
    return d.stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
  }

  void next_piece(restoring_ptr x) {
    if (x->pieces.empty()) {
      auto inside = x->what.unverified ? look_inside(*x) : status{};
      inside ? commit_local(x) : give_up(x, inside.error());
      return;
    }
    auto id = x->pieces.front();
    x->pieces.pop_front();
    x->brought.emplace_back(id, shelf->claim(id));
    pieces->bring(id, [this, x](const status& s) { s ? next_piece(x) : look_where_it_was(x, s.error()); });
  }

  /// What is packed anew is with the providers of its old piece until the deals of the new one are active. That piece
  /// is left by then, so the content holds its blocks itself.
  void look_where_it_was(restoring_ptr x, const error& e) {
    auto places = places_of(*d.look(), x->what.id);
    if (!places || !places->old || places->parts.empty())
      return give_up(x, e);
    auto old = places->old->piece;
    x->pieces.clear();
    x->brought.clear();
    x->brought.emplace_back(old, shelf->claim(old));
    pieces->bring(old, [this, x, e](const status& s) {
      auto whole = s ? hold_blocks(*shelf, x->what, [this] { return go_on(); }) : result<bool>{s.error()};
      if (!whole || !*whole)
        return give_up(x, whole ? e : whole.error());
      x->brought.clear();
      commit_local(x);
    });
  }

  void commit_local(restoring_ptr x) {
    crash_point("restore.before_commit");
    auto build = [x](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(auto c, newest.get<content>(x->what.id));
      x->what = c.value;
      if (c.value.local || c.value.state == content_state::removed)
        return t;
      for (auto& [id, claim] : x->brought)
        WEIR_CHECK(record_local_piece(newest, id, t));
      x->what.local = true;
      x->what.unverified = false;
      t.update(c, x->what);
      t.say(event_kind::content_restored, x->what.id.value, x->what.owner, {fact("cid", x->what.cid)});
      return t;
    };
    d.commits.commit(self, build, [this, x](const status& s) {
      if (s)
        x->answer.deliver(x->what);
      else
        give_up(x, s.error());
    });
  }

  void give_up(restoring_ptr x, const error& e) {
    d.health().log_error(holder_text(x->what.id) + " could not be restored", e);
    x->answer.deliver(to_caf(e));
  }

  static constexpr const char* name = "restorer";
  restorer_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  std::unique_ptr<piece_fetching> pieces;
  std::unique_ptr<block_filler> filler;
};

restorer_actor::behavior_type restorer(self_of<restorer_actor, restorer_state> self, domain d,
                                       std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.shelf = std::move(shelf);
  auto examiner = spawn_examiner(self->system(), state.d, state.shelf);
  self->link_to(examiner); // it ends with this one
  state.pieces = std::make_unique<piece_fetching>(self, state.d, state.shelf, fetcher, std::move(examiner));
  state.filler = std::make_unique<block_filler>(self, state.d, state.shelf, std::move(fetcher));
  return {
      [self](atom::start, const cid& piece_id) {
        auto answer = self->make_response_promise<nothing>();
        self->state.pieces->bring(piece_id, [answer](const status& s) mutable {
          s ? answer.deliver(nothing{}) : answer.deliver(to_caf(s.error()));
        });
        return answer;
      },
      [self](const restore_content& wanted) { return self->state.restore(wanted); },
      [self](atom::wake, const cid& piece_id) { self->state.pieces->mend(piece_id); },
  };
}

} // namespace

restorer_actor spawn_restorer(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                              fetcher_actor fetcher) {
  if (d.detach)
    return system.spawn<caf::detached>(restorer, std::move(d), std::move(shelf), std::move(fetcher));
  return system.spawn(restorer, std::move(d), std::move(shelf), std::move(fetcher));
}

} // namespace weir
