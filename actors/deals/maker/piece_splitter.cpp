#include "actors/deals/maker/piece_splitter.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/pieces/packed_before.hpp"
#include "actors/pieces/piece_packer.hpp"
#include "actors/pieces/repacker.hpp"
#include "actors/support/prepare.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <algorithm>

namespace weir::budgets {

namespace splitting {

struct piece_members {
  std::vector<content> movable;
  std::size_t live = 0;
  bool has_deals = false;
};

/// Nothing is movable while a provider may still download the piece.
result<piece_members> members_of(const records::reader& state, const piece& p) {
  piece_members found;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  if (p.state == piece_state::retired || !p.local || std::ranges::any_of(deals, awaits_bytes))
    return found;
  found.has_deals = std::ranges::any_of(deals, [](const deal& d) { return is_good(d.state); });
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(p.cid));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(auto c, state.find<content>(id));
    if (part == old_part || !c || c->value.state > content_state::degraded)
      continue;
    ++found.live;
    WEIR_TRY(const auto place, state.get<placement>({id, part}));
    if (place.value.parts == 1 && !c->value.terms.own)
      found.movable.push_back(std::move(c->value));
  }
  return found;
}

status update_bucket(const records::reader& state, const piece& old, bool retired, const std::set<cid>& added,
                     transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<bucket>(old.bucket));
  if (!before)
    return {};
  auto after = before->value;
  std::erase_if(after.pieces, [&](const cid& p) { return (retired && p == old.cid) || added.contains(p); });
  after.pieces.insert(after.pieces.end(), added.begin(), added.end());
  t.update(*before, after);
  return {};
}

result<transaction_builder> move_contents(const records::reader& state, const cid& id, const built_pieces& built) {
  transaction_builder t;
  WEIR_TRY(const auto old, state.get<piece>(id));
  WEIR_TRY(auto members, members_of(state, old.value));
  std::map<content_id, std::vector<placement>> packed;
  for (const auto& at : built.placements)
    if (at.piece != id)
      packed[at.content].push_back(at);
  std::set<cid> needed;
  for (const auto& c : members.movable) {
    const auto& parts = packed[c.id];
    if (parts.empty() || parts.size() != parts[0].parts)
      continue;
    for (const auto& at : parts)
      WEIR_CHECK(check_placement_kind(c, at, built.pieces));
    WEIR_TRY(const auto places, places_of(state, c.id));
    if (members.has_deals) { // they count until the deals of the new piece are active
      auto previous = places.parts[0];
      previous.part = old_part;
      t.put(previous, places.old ? &*places.old : nullptr);
    }
    for (const auto& at : parts) {
      t.put(at, at.part == 0 ? places.parts.data() : nullptr);
      needed.insert(at.piece);
    }
    t.say(event_kind::content_packed, c.id.value, c.owner, {records::fact("piece", parts[0].piece)});
    --members.live;
  }
  if (needed.empty())
    return t;
  for (const auto& p : built.pieces)
    if (needed.contains(p.cid))
      WEIR_CHECK(record_piece(state, p, t));
  auto after = old.value;
  after.contents = static_cast<std::uint32_t>(members.live);
  after.problem = {};
  if (members.live == 0)
    after.state = piece_state::retired;
  t.update(old, after);
  if (members.live == 0)
    t.say(event_kind::piece_retired, id.text());
  else
    t.say(event_kind::piece_problem, id.text(), {}, {records::fact("code", "none"), records::fact("message", "")});
  WEIR_CHECK(update_bucket(state, old.value, members.live == 0, needed, t));
  return t;
}

struct piece_splitter {
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  piece_options options;
  selection_limits limits;

  result<built_pieces> pack(const cid& id, const std::set<std::string>& owners) const {
    const auto state = d.look();
    WEIR_TRY(const auto old, state->get<piece>(id));
    WEIR_TRY(const auto members, members_of(*state, old.value));
    std::set<cid> paid_for; // a CID that another owner has costs nothing more
    for (const auto& c : members.movable)
      if (!owners.contains(c.owner.value))
        paid_for.insert(c.cid);
    std::map<bool, std::vector<content>> groups;
    for (const auto& c : members.movable)
      groups[paid_for.contains(c.cid)].push_back(c);
    // Packing the same contents again saves nothing, although it can give another piece.
    WEIR_TRY(const auto placed, state->keys<records::piece_contents>(id));
    if (groups.size() == 1 && members.movable.size() == placed.size())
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
