#include "actors/store/pieces/repacker.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/store/pieces/piece_packer.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/provider_filter.hpp"

namespace weir {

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
    if (at == places.parts.end() || !repair::is_wanted(c))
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

status place_built(piece_move& move, std::span<const content> contents, const built_pieces& built) {
  std::map<content_id, std::vector<placement>> packed;
  for (const auto& c : contents)
    packed[c.id];
  for (const auto& at : built.placements)
    if (const auto found = packed.find(at.content); found != packed.end())
      found->second.push_back(at);
  for (const auto& c : contents) {
    auto& parts = packed[c.id];
    if (parts.empty() || parts.size() != parts[0].parts)
      continue;
    std::ranges::sort(parts, {}, &placement::part);
    for (const auto& at : parts)
      WEIR_CHECK(check_placement_kind(c, at, built.pieces));
    WEIR_CHECK(move.place(c, parts));
  }
  return {};
}

result<std::vector<content>> contents_replaced_by(const records::reader& state, const piece& old,
                                                  const built_pieces& built) {
  WEIR_TRY(auto contents, movable_contents(state, old));
  std::set<content_id> packed;
  for (const auto& at : built.placements)
    packed.insert(at.content);
  if (!std::ranges::all_of(contents, [&packed](const content& c) { return packed.contains(c.id); }))
    contents.clear();
  return contents;
}

result<transaction_builder> move_to_built(const records::reader& state, const piece& old,
                                          std::span<const content> contents, const built_pieces& built) {
  transaction_builder t;
  piece_move move{state, t};
  WEIR_CHECK(place_built(move, contents, built));
  WEIR_TRY(const auto vacated, move.finish(built.pieces));
  WEIR_TRY(const auto source, state.find<bucket>(old.bucket));
  if (!source || t.empty())
    return t;
  auto after = source->value;
  std::erase_if(after.pieces, [&](const cid& p) { return vacated.contains(p) || move.targets().contains(p); });
  after.pieces.insert(after.pieces.end(), move.targets().begin(), move.targets().end());
  t.update(*source, after);
  return t;
}

namespace {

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
    auto build = [id, made = *built](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(const auto old, newest.get<piece>(id));
      WEIR_TRY(const auto contents, contents_replaced_by(newest, old.value, made));
      return move_to_built(newest, old.value, contents, made);
    };
    d.commits.commit(self, build, [this, id, promise, claims = built->claims](const status& s) mutable {
      if (!s) {
        promise.deliver(to_caf(s.error()));
        return;
      }
      const auto replaced = is_replaced_piece(*d.look(), id);
      if (!replaced) {
        promise.deliver(to_caf(replaced.error()));
        return;
      }
      if (*replaced)
        spdlog::info("piece {} was repacked, because too few providers accept its size", id.text());
      promise.deliver(*replaced);
    });
    return promise;
  }

  static result<bool> is_replaced_piece(const records::reader& state, const cid& id) {
    WEIR_TRY(const auto old, state.find<piece>(id));
    if (!old || old->value.state == piece_state::retired)
      return old.has_value();
    WEIR_TRY(const auto vacated, find_vacated(state, id));
    return vacated.has_value();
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
