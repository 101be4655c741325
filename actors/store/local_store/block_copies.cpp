#include "actors/store/local_store/block_copies.hpp"

#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/stored_copies.hpp"
#include "actors/store/holdings/unpinned.hpp"

#include <algorithm>
#include <set>

namespace weir::local_store {

namespace {

constexpr std::size_t max_named_contents = 8;

/// Adds the contents in whose part of the piece the place is.
status add_contents_at(const records::reader& state, const block_place& place, std::set<content_id>& out) {
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(place.piece));
  WEIR_TRY(const auto record, state.find<piece>(place.piece));
  // Each placement in an encrypted piece spans the whole CAR, so it does not identify the block's content.
  if (record && record->value.encrypted && keys.size() > 1)
    return {};
  for (const auto& [piece_id, id, part] : keys) {
    WEIR_TRY(const auto at, state.find<placement>({id, part}));
    if (at && at->value.offset <= place.offset && place.offset < at->value.offset + at->value.length)
      out.insert(id);
  }
  return {};
}

result<std::set<content_id>> first_contents_with(const domain& d, const block_ledger& ledger, const cid& block) {
  WEIR_TRY(const auto holders, ledger.holders(block, max_named_contents));
  std::set<content_id> found{holders.begin(), holders.end()};
  WEIR_TRY(const auto places, block_index{d.commits.records}.find(block));
  for (const auto& place : places)
    WEIR_CHECK(add_contents_at(*d.look(), place, found));
  while (found.size() > max_named_contents)
    found.erase(std::prev(found.end()));
  return found;
}

/// The places of the block in the piece files that the block store serves.
result<std::vector<block_place>> local_places_of(const domain& d, piece_shelf& shelf, const cid& block) {
  WEIR_TRY(auto places, block_index{d.commits.records}.find(block));
  std::erase_if(places, [&shelf](const block_place& at) {
    const auto pack = shelf.blocks().pack_at(shelf.path_of(at.piece));
    return !pack || pack->missing;
  });
  return places;
}

/// Unpinned blocks only wait for a garbage collection, so their loss needs no repair and no alarm.
result<bool> is_referenced(const domain& d, const block_ledger& ledger, const cid& block) {
  constexpr std::size_t max_holders = 1000;
  WEIR_TRY(const auto holders, holders_of_block(d.records(), block, {}, max_holders));
  const auto is_unpinned = [](const content_id& id) { return !owner_of_unpinned(id).value.empty(); };
  if (!holders.empty() && holders.size() < max_holders && std::ranges::all_of(holders, is_unpinned))
    return false;
  return ledger.held(block.multihash());
}

/// An upload, a new pin and a member's copy reference a block before they write it, so their references prove nothing.
result<bool> should_be_stored(const domain& d, const cid& block) {
  if (d.cluster) // a member's scrub finds what its replicas lack
    return false;
  WEIR_TRY(const auto holders, holders_of_block(d.records(), block, {}, max_named_contents));
  return std::ranges::any_of(holders, [&d](const content_id& id) {
    if (is_pin(id))
      return pin_of_holder(d.records(), id).value_or({}).has_value();
    const auto c = d.look()->get<content>(id);
    return c && c->value.local;
  });
}

} // namespace

result<block_copies> inspect_block(const domain& d, piece_shelf& shelf, const cid& block) {
  WEIR_TRY(auto review, shelf.blocks().review(block));
  block_copies found{.is_damaged = review.was_damaged,
                     .is_served = review.is_served,
                     .is_listed = shelf.blocks().has(block),
                     .to_rewrite = std::move(review.damaged),
                     .source = std::move(review.source)};
  bytes data;
  if (found.is_served && shelf.blocks().get(block, data))
    found.intact = data;
  // The block store forgets a place that it has quarantined, and knows only one if a piece has the block twice.
  WEIR_TRY(const auto places, local_places_of(d, shelf, block));
  for (const auto& place : places) {
    const auto file = shelf.path_of(place.piece);
    const auto read = read_piece_copy(file, place.offset, place.length, block, data);
    if (!read && !is_unusable(read.error()))
      return read.error();
    if (read && !found.intact)
      found.intact = data;
    found.is_damaged = found.is_damaged || !read;
    const auto is_this = [&](const block_review::place& other) {
      return other.offset == place.offset && other.file.filename() == file.filename();
    };
    if ((!read || !found.is_served) && std::ranges::none_of(found.to_rewrite, is_this))
      found.to_rewrite.push_back({file, place.offset});
  }
  WEIR_TRY(found.is_referenced, is_referenced(d, shelf.ledger(), block));
  if (!found.is_damaged && !found.is_served && found.is_referenced) {
    WEIR_TRY(found.is_damaged, should_be_stored(d, block));
  }
  return found;
}

result<std::vector<block_review::place>> rewrite_block(const domain& d, piece_shelf& shelf, const cid& block,
                                                       bytes_view intact,
                                                       const std::vector<block_review::place>& places) {
  std::vector<block_review::place> still_damaged;
  for (const auto& place : places) {
    if (!shelf.blocks().mend(block, intact, place.file, place.offset))
      still_damaged.push_back(place);
    if (const auto id = piece_named(place.file)) {
      shelf.note_good(*id, std::nullopt);
      shelf.note_damage(*id, d.clock->now());
    }
  }
  if (shelf.blocks().check(block))
    return still_damaged;
  WEIR_TRY(const auto contents, first_contents_with(d, shelf.ledger(), block));
  for (const auto& id : contents) // a copy outside a piece needs a reference
    WEIR_CHECK(shelf.ledger().hold(id, block));
  WEIR_CHECK(shelf.blocks().put(block, intact));
  return still_damaged;
}

result<bool> is_block_wanted(const domain& d, piece_shelf& shelf, const cid& block) {
  WEIR_TRY(const auto places, local_places_of(d, shelf, block));
  return places.empty() ? is_referenced(d, shelf.ledger(), block) : result<bool>{true};
}

result<event> damage_event(const domain& d, piece_shelf& shelf, const cid& block, const std::string& source) {
  const auto contents = first_contents_with(d, shelf.ledger(), block).value_or({});
  event made{event_kind::store_damaged, block.text(), {}, {}};
  std::string names;
  std::set<owner_id> owners;
  for (const auto& id : contents) {
    if (const auto c = d.look()->get<content>(id))
      owners.insert(c->value.owner);
    names += (names.empty() ? "" : ",") + id.value;
  }
  if (owners.size() == 1) // only the operator sees an event about several owners
    made.owner = *owners.begin();
  if (!names.empty())
    made.fields.push_back(records::fact(contents.size() == 1 ? "content" : "contents", names));
  if (!source.empty())
    made.fields.push_back(records::fact("file", source));
  return made;
}

} // namespace weir::local_store
