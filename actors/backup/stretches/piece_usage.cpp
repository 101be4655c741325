#include "actors/backup/stretches/piece_usage.hpp"

#include <algorithm>

namespace weir::queue {

void piece_usage::offer(const placement& at) {
  shares_.try_emplace(at.piece, share{at});
}

void piece_usage::require(const placement& at) {
  shares_.insert_or_assign(at.piece, share{.at = at, .stays = true});
}

status piece_usage::offer_one_of(const std::vector<block_place>& places) {
  std::vector<cid> others;
  for (const auto& place : places) {
    if (shares_.contains(place.piece))
      return {};
    if (!unusable_.contains(place.piece))
      others.push_back(place.piece);
  }
  if (others.empty())
    return {};
  WEIR_TRY(const auto found, used_pieces() < draining::max_pieces ? find_part_(others) : std::optional<placement>{});
  if (found)
    offer(*found);
  else
    unusable_.insert(others.begin(), others.end());
  return {};
}

result<bool> piece_usage::use(const file_block& block) {
  WEIR_TRY(const auto places, index_.find(block.id));
  WEIR_CHECK(offer_one_of(places));
  share* best = nullptr;
  std::uint64_t offset = 0;
  for (const auto& place : places) {
    const auto found = shares_.find(place.piece);
    if (found == shares_.end() || place.length != block.size)
      continue;
    auto& other = found->second;
    if (best == nullptr || std::pair{other.stays, other.bytes} > std::pair{best->stays, best->bytes}) {
      best = &other;
      offset = place.offset;
    }
  }
  if (best == nullptr || best->stays)
    return best != nullptr;
  const file_block noted{block.id, block.offset, block.size, block.is_leaf() ? bytes{} : block.data};
  if (best->blocks.emplace(offset, noted).second)
    best->bytes += block.size;
  if (draining::always_stays(best->sizes(), stretch_size_)) {
    best->stays = true;
    best->blocks.clear();
  }
  return true;
}

bool piece_usage::is_well_used(const cid& piece_id) const {
  const auto found = shares_.find(piece_id);
  if (found == shares_.end() || !found->second.is_used())
    return false;
  return found->second.stays || !draining::is_little_of(found->second.bytes, found->second.at.length);
}

std::size_t piece_usage::used_pieces() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(shares_, [](const auto& entry) { return entry.second.is_used(); }));
}

std::vector<cid> piece_usage::choose_drained() const {
  std::vector<cid> pieces, chosen;
  std::vector<draining::share> sizes;
  for (const auto& [id, each] : shares_)
    if (!each.blocks.empty()) {
      pieces.push_back(id);
      sizes.push_back(each.sizes());
    }
  const auto drains = draining::choose(sizes, stretch_size_);
  for (std::size_t i = 0; i < pieces.size(); ++i)
    if (drains[i])
      chosen.push_back(pieces[i]);
  return chosen;
}

std::vector<file_block> piece_usage::blocks_in(const cid& piece_id) const {
  std::vector<file_block> found;
  for (const auto& [offset, block] : shares_.at(piece_id).blocks)
    found.push_back(block);
  return found;
}

result<std::vector<placement>> piece_usage::placements(const cid& root) const {
  std::vector<placement> found;
  for (const auto& [id, each] : shares_)
    if (each.is_used())
      found.push_back(each.at);
  WEIR_TRY(const auto places, index_.find(root));
  std::ranges::stable_partition(
      found, [&places](const placement& at) { return std::ranges::count(places, at.piece, &block_place::piece) > 0; });
  return found;
}

} // namespace weir::queue
