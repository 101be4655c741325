#include "actors/store/retrieval/block_search.hpp"

#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "messages/types/ffs.hpp"

#include <algorithm>
#include <utility>

namespace weir {

status block_search::run(block_source& blocks) {
  if (!indexes_searched_) {
    // The ledger comes first: a content leaves it only after its placement is committed.
    WEIR_CHECK(search_ledger());
    if (!found_)
      WEIR_CHECK(search_pieces());
    indexes_searched_ = true;
  }
  return search_links(blocks);
}

result<std::optional<content>> block_search::content_in_scope(const records::reader& state,
                                                              const content_id& id) const {
  WEIR_TRY(auto found, state.find<content>(id));
  if (!found || found->value.state == content_state::removed || found->value.unverified
      || (found->value.owner != scope_.owner && !scope_.includes_other(found->value.owner)))
    return std::optional<content>{};
  return std::optional{std::move(found->value)};
}

result<std::optional<block_holder>> block_search::holder_in_scope(const records::reader& state,
                                                                  const content_id& holder) const {
  std::optional<block_holder> none;
  // An unpinned block may link to other owners' data, so only the operator may read everything below it.
  if (const auto owner = owner_of_unpinned(holder); !owner.value.empty())
    return scope_.includes_other(owner) ? std::optional{block_holder{owner, true}} : none;
  if (!is_pin(holder)) {
    WEIR_TRY(const auto found, content_in_scope(state, holder));
    return found ? std::optional{block_holder{found->owner, found->local, found->cid}} : none;
  }
  WEIR_TRY(const auto found, pin_of_holder(*records_, holder));
  if (!found)
    return none;
  bool counts = found->owner == pins_as(scope_.owner) || scope_.includes_other(found->owner);
  if (!counts && !scope_.instance.value.empty() && found->owner == ffs::owner_of(scope_.instance)) {
    WEIR_TRY(const auto entry, state.find<ffs::cid_entry>({scope_.instance, found->cid}));
    counts = entry && entry->value.hot.enabled;
  }
  return counts ? std::optional{block_holder{found->owner, true, found->recursive ? found->cid : cid{}}} : none;
}

status block_search::search_ledger() {
  constexpr std::size_t page_size = 256;
  const auto state = records_->snapshot();
  for (content_id after;;) {
    WEIR_TRY(const auto holders, holders_of_block(*records_, block_, after, page_size));
    for (const auto& holder : holders) {
      WEIR_TRY(found_, holder_in_scope(*state, holder));
      if (found_ && !scope_.by_link)
        return {};
      if (const auto candidate = std::exchange(found_, {}); candidate && !candidate->root.empty())
        candidates_.emplace(0, std::pair{candidate->root, *candidate});
    }
    if (holders.size() < page_size)
      return {};
    after = holders.back();
  }
}

result<std::uint64_t> block_search::distance_from(const cid& node) const {
  std::uint64_t distance = UINT64_MAX;
  WEIR_TRY(const auto places, block_index{records_}.find(node));
  for (const auto& place : places)
    for (const auto& wanted : places_)
      if (place.piece == wanted.piece && place.offset <= wanted.offset)
        distance = std::min(distance, wanted.offset - place.offset);
  return distance;
}

status block_search::search_pieces() {
  const auto state = records_->snapshot();
  WEIR_TRY(places_, block_index{records_}.find(block_));
  for (const auto& place : places_) {
    WEIR_TRY(const auto keys, state->keys<records::piece_contents>(place.piece));
    for (const auto& key : keys) {
      WEIR_TRY(const auto owned, content_in_scope(*state, std::get<1>(key)));
      if (!owned)
        continue;
      WEIR_TRY(const auto distance, distance_from(owned->cid));
      candidates_.emplace(distance, std::pair{owned->cid, block_holder{owned->owner, owned->local}});
    }
  }
  return {};
}

status block_search::search_links(block_source& blocks) {
  constexpr std::uint64_t min_block_cost = 4096, link_cost = 256;
  const auto is_wanted = [this](const cid& id) { return std::ranges::equal(id.multihash(), block_.multihash()); };
  bytes block;
  while (!found_ && !candidates_.empty() && searched_bytes_ < max_searched_bytes) {
    const auto& [root, holder] = candidates_.begin()->second;
    if (!walk_)
      walk_.emplace(root);
    const auto* id = walk_->next();
    if (id == nullptr) {
      walk_.reset();
      candidates_.erase(candidates_.begin());
      continue;
    }
    std::vector<cid> links;
    if (id->codec() != codec::raw) {
      WEIR_CHECK(blocks.get(*id, block));
      searched_bytes_ += std::max<std::uint64_t>(block.size(), min_block_cost);
      WEIR_CHECK(links_of(*id, block, links));
    }
    const auto is_exact = [&](const cid& link) { return is_wanted(link) && link.codec() == block_.codec(); };
    found_by_link_ = is_exact(*id) || std::ranges::any_of(links, is_exact);
    if (found_by_link_ || (!scope_.by_link && (is_wanted(*id) || std::ranges::any_of(links, is_wanted))))
      found_ = holder;
    std::multimap<std::uint64_t, cid> nearest_first;
    for (const auto& link : links)
      if (!found_ && link.codec() != codec::raw) {
        WEIR_TRY(const auto distance, distance_from(link));
        nearest_first.emplace(distance, link);
        searched_bytes_ += link_cost;
      }
    links.clear();
    for (const auto& [distance, link] : nearest_first)
      links.push_back(link);
    WEIR_CHECK(walk_->opened(std::move(links)));
  }
  return {};
}

} // namespace weir
