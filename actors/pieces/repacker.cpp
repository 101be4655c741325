#include "actors/pieces/repacker.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/pieces/piece_packer.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/provider_filter.hpp"

namespace weir {

using records::fact;

namespace {

result<bool> has_running_deals(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  return std::ranges::any_of(deals, [](const deal& d) { return is_good(d.state); });
}

} // namespace

result<std::vector<records::content_set>> movable_sets(const records::reader& state, const piece& p) {
  constexpr std::uint64_t max_moved_contents = 32'768; // one transaction moves them all
  std::vector<records::content_set> found;
  WEIR_TRY(auto deals, deals_of_piece(state, p.cid));
  if (p.state == piece_state::retired || !p.local || std::ranges::any_of(deals, awaits_bytes))
    return found;
  std::uint64_t count = 0;
  bool can_move = true, has_own_terms = false;
  WEIR_CHECK(records::each_set_of_piece(state, p.cid, [&](records::content_set set) -> result<bool> {
    const auto& c = set.sample;
    WEIR_TRY(const auto places, places_of(state, c.id));
    const auto at = std::ranges::find(places.parts, p.cid, &placement::piece);
    if (at == places.parts.end() || c.state > content_state::degraded)
      return true;
    WEIR_TRY(const auto managed, datasets::managed_content(state, c.id)); // an index names its pieces
    count += set.count;
    has_own_terms |= c.terms.own;
    can_move = at->parts == 1 && !managed && !c.unverified && count <= max_moved_contents;
    found.push_back(std::move(set));
    return can_move;
  }));
  // The deals of an FFS content are not carried over to a new piece.
  WEIR_TRY(bool running, has_running_deals(state, p.cid));
  if (!can_move || (has_own_terms && (count > 1 || running)))
    found.clear();
  return found;
}

result<std::vector<content>> movable_contents(const records::reader& state, const piece& p) {
  std::vector<content> found;
  WEIR_TRY(const auto sets, movable_sets(state, p));
  for (const auto& set : sets) {
    WEIR_TRY(auto members, records::members_of(state, set));
    for (auto& c : members)
      found.push_back(std::move(c.value));
  }
  return found;
}

result<bool> piece_replacement::move_from(const piece& old, std::set<cid>& needed) {
  WEIR_TRY(auto contents, movable_contents(state_, old));
  std::map<content_id, std::vector<const placement*>> packed;
  for (const auto& at : built_.placements)
    packed[at.content].push_back(&at);
  if (contents.empty() || !std::ranges::all_of(contents, [&](const content& c) { return packed.contains(c.id); }))
    return false;
  WEIR_TRY(bool running, has_running_deals(state_, old.cid));
  for (const auto& c : contents) {
    for (const auto* at : packed[c.id])
      WEIR_CHECK(check_placement_kind(c, *at, built_.pieces));
    WEIR_TRY(auto places, places_of(state_, c.id));
    const auto& parts = packed[c.id];
    if (running && parts[0]->piece != old.cid) { // these deals count until those of the new piece are active
      auto previous = places.parts[0];
      previous.part = old_part;
      t_.put(previous, places.old ? &*places.old : nullptr);
    }
    for (const auto* at : parts) {
      t_.put(*at, at->part == 0 ? places.parts.data() : nullptr);
      needed.insert(at->piece);
    }
    t_.say(event_kind::content_packed, c.id.value, c.owner, {fact("piece", parts[0]->piece)});
  }
  emptied_.push_back(old.cid);
  return true;
}

status piece_replacement::retire(const std::set<cid>& needed) {
  for (const auto& id : emptied_) {
    if (needed.contains(id)) // packed into the same piece again
      continue;
    WEIR_TRY(auto before, state_.get<piece>(id));
    auto after = before.value;
    after.state = piece_state::retired;
    after.awaits_approval = false;
    after.contents = 0;
    after.problem = {};
    t_.update(before, after);
    t_.say(event_kind::piece_retired, id.text());
  }
  return {};
}

namespace {

result<transaction_builder> replace_piece(const records::reader& state, const cid& id, const built_pieces& built) {
  transaction_builder t;
  WEIR_TRY(auto old, state.get<piece>(id));
  piece_replacement replacement{state, built, t};
  std::set<cid> needed;
  WEIR_TRY(bool moved, replacement.move_from(old.value, needed));
  if (!moved)
    return t;
  for (const auto& p : built.pieces)
    if (needed.contains(p.cid))
      WEIR_CHECK(record_piece(state, p, t));
  WEIR_CHECK(replacement.retire(needed));
  WEIR_TRY(auto source, state.find<bucket>(old.value.bucket));
  if (source) {
    auto after = source->value;
    std::erase_if(after.pieces, [&](const cid& p) { return p == id || needed.contains(p); });
    after.pieces.insert(after.pieces.end(), needed.begin(), needed.end());
    t.update(*source, after);
  }
  return t;
}

struct repacker_state {
  explicit repacker_state(repacker_actor::pointer self) : self{self} {}

  /// No pieces when there is nothing to gain.
  result<built_pieces> pack(const cid& id, const content_id& own) {
    auto state = d.look();
    WEIR_TRY(auto old, state->get<piece>(id));
    WEIR_TRY(const auto sets, movable_sets(*state, old.value));
    if (sets.empty() || sets[0].sample.terms.own == own.value.empty())
      return built_pieces{};
    const auto& first = sets[0].sample;
    WEIR_TRY(auto sizer, piece_sizer::load(*state, options, limits, d.clock->now()));
    auto sizes = first.terms.own
                     ? sizer.for_repacking(first.terms, first.copies, old.value.padded_size)
                     : sizer.for_repacking(terms_for(old.value.providers), old.value.copies, old.value.padded_size);
    if (!sizes)
      return built_pieces{};
    WEIR_TRY(auto contents, movable_contents(*state, old.value));
    block_index index{d.commits.records};
    piece_packer packer{*shelf, index, d};
    WEIR_TRY(auto built, packer.pack({old.value.bucket, std::move(contents)}, *sizes));
    for (auto& p : built.pieces)
      p.providers = old.value.providers;
    return built;
  }

  caf::typed_response_promise<bool> repack(const cid& id, const content_id& own) {
    auto promise = self->make_response_promise<bool>();
    auto built = pack(id, own);
    if (!built || built->pieces.empty()) {
      built ? promise.deliver(false) : promise.deliver(to_caf(built.error()));
      return promise;
    }
    auto build = [id, made = *built](const records::reader& newest) { return replace_piece(newest, id, made); };
    d.commits.commit(self, build, [this, id, promise, claims = built->claims](const status& s) mutable {
      if (!s) {
        promise.deliver(to_caf(s.error()));
        return;
      }
      auto old = d.look()->get<piece>(id);
      bool replaced = old && old->value.state == piece_state::retired;
      if (replaced)
        spdlog::info("piece {} was repacked, because too few providers accept its size", id.text());
      promise.deliver(replaced);
    });
    return promise;
  }

  static constexpr const char* name = "piece_repacker";
  repacker_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  piece_options options;
  selection_limits limits;
};

repacker_actor::behavior_type repacker(self_of<repacker_actor, repacker_state> self, domain d,
                                       std::shared_ptr<piece_shelf> shelf, piece_options options,
                                       selection_limits limits) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.shelf = std::move(shelf);
  self->state.options = options;
  self->state.limits = std::move(limits);
  return {
      [self](atom::start, const cid& id, const std::string& own) { return self->state.repack(id, content_id{own}); }};
}

} // namespace

repacker_actor spawn_repacker(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                              piece_options options, selection_limits limits) {
  if (d.detach)
    return system.spawn<caf::detached>(repacker, std::move(d), std::move(shelf), options, std::move(limits));
  return system.spawn(repacker, std::move(d), std::move(shelf), options, std::move(limits));
}

} // namespace weir
