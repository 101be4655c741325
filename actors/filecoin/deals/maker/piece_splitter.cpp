#include "actors/filecoin/deals/maker/piece_splitter.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/store/pieces/packed_before.hpp"
#include "actors/store/pieces/piece_packer.hpp"
#include "actors/store/pieces/repacker.hpp"
#include "actors/support/prepare.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <algorithm>

namespace weir::budgets {

namespace splitting {

/// Nothing is movable while a provider may still download the piece.
result<std::vector<content>> splittable_contents(const records::reader& state, const piece& p) {
  std::vector<content> found;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  if (p.state == piece_state::retired || !p.local || std::ranges::any_of(deals, awaits_bytes))
    return found;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(p.cid));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(auto c, state.find<content>(id));
    if (part == old_part || !c || !repair::is_wanted(c->value))
      continue;
    WEIR_TRY(const auto place, state.get<placement>({id, part}));
    if (place.value.parts == 1 && !c->value.terms.own)
      found.push_back(std::move(c->value));
  }
  return found;
}

result<transaction_builder> move_contents(const records::reader& state, const cid& id, built_pieces built) {
  WEIR_TRY(const auto old, state.get<piece>(id));
  WEIR_TRY(const auto contents, splittable_contents(state, old.value));
  std::erase_if(built.placements, [&id](const placement& at) { return at.piece == id; });
  return move_to_built(state, old.value, contents, built);
}

struct piece_splitter {
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  piece_options options;
  selection_limits limits;

  result<built_pieces> pack(const cid& id, const std::set<std::string>& owners) const {
    const auto state = d.look();
    WEIR_TRY(const auto old, state->get<piece>(id));
    WEIR_TRY(const auto movable, splittable_contents(*state, old.value));
    std::set<cid> paid_for; // a CID that another owner has costs nothing more
    for (const auto& c : movable)
      if (!owners.contains(c.owner.value))
        paid_for.insert(c.cid);
    std::map<bool, std::vector<content>> groups;
    for (const auto& c : movable)
      groups[paid_for.contains(c.cid)].push_back(c);
    // Packing the same contents again saves nothing, although it can give another piece.
    WEIR_TRY(const auto placed, state->keys<records::piece_contents>(id));
    if (groups.size() == 1 && movable.size() == placed.size())
      return built_pieces{};

    WEIR_TRY(const auto sizer, piece_sizer::load(*state, options, limits, d.clock->now()));
    const auto sizes = sizer.for_packing(terms_for(old.value.providers), old.value.copies);
    block_index index{d.commits.records};
    piece_packer packer{*shelf, index, d};
    built_pieces all;
    for (auto& [paid, contents] : groups) {
      WEIR_TRY(auto built, packer.pack({old.value.bucket, std::move(contents)}, sizes));
      if (!built.refused.empty())
        return built_pieces{};
      join(all, std::move(built));
    }
    for (auto& p : all.pieces)
      p.providers = old.value.providers;
    return all;
  }
};

piece_splitter_actor::behavior_type run(piece_splitter_actor::pointer self, std::shared_ptr<piece_splitter> splitter) {
  prepare(self);
  return {[self, splitter](atom::start, const cid& id, const std::set<std::string>& owners) {
    auto promise = self->make_response_promise<bool>();
    const auto built = splitter->pack(id, owners);
    if (!built) {
      promise.deliver(to_caf(built.error()));
      return promise;
    }
    const auto moved = std::make_shared<bool>(false);
    const auto build = [id, moved, made = *built](const records::reader& newest) {
      auto t = move_contents(newest, id, made);
      *moved = *moved || (t && !t->empty());
      return t;
    };
    splitter->d.commits.commit(self, build, [promise, moved, claims = built->claims](const status& s) mutable {
      s ? promise.deliver(*moved) : promise.deliver(to_caf(s.error()));
    });
    return promise;
  }};
}

} // namespace splitting

piece_splitter_actor spawn_piece_splitter(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                          piece_options options, selection_limits limits) {
  const bool detach = d.detach;
  auto splitter = std::make_shared<splitting::piece_splitter>(
      splitting::piece_splitter{std::move(d), std::move(shelf), options, std::move(limits)});
  if (detach)
    return system.spawn<caf::detached>(splitting::run, std::move(splitter));
  return system.spawn(splitting::run, std::move(splitter));
}

} // namespace weir::budgets
