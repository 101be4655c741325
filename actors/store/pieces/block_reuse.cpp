#include "actors/store/pieces/block_reuse.hpp"

#include "actors/model/pieces/draining.hpp"
#include "actors/model/pieces/encrypted_plan.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

namespace weir {

namespace block_reuse {

/// The size of a full piece for the draining rule, whatever the providers of one night take.
constexpr std::uint64_t full_piece = 1 << 30;

/// What one earlier piece has of a file.
struct share {
  const placement* part = nullptr;
  std::vector<std::size_t> blocks{}; ///< positions in the file's list
  std::uint64_t bytes = 0;
};

/// The contents with one root. Their lists of blocks are equal.
struct file {
  std::vector<content_blocks*> twins;
  std::vector<share> shares{};
};

/// The leaves of a piece that this packing has. Several files can have the same one.
struct taken_leaves {
  std::unordered_set<cid> leaves;
  std::uint64_t bytes = 0;
};

std::map<cid, file> group_by_root(std::vector<content_blocks>& contents, const previous_versions& previous) {
  std::map<cid, file> files;
  for (const auto& c : contents)
    if (previous.contains(c.content))
      files.try_emplace(c.root);
  for (auto& c : contents)
    if (const auto found = files.find(c.root); found != files.end())
      found->second.twins.push_back(&c);
  return files;
}

/// The previous version that serves all the twins, or null.
const previous_version* common_version(const file& f, const previous_versions& previous) {
  const previous_version* best = nullptr;
  for (const auto* twin : f.twins) {
    const auto found = previous.find(twin->content);
    if (found == previous.end() || twin->owner != f.twins[0]->owner)
      return nullptr;
    if (best == nullptr || found->second.size() > best->size())
      best = &found->second;
  }
  return best;
}

void find_shares(file& f, const previous_version& before, std::map<cid, taken_leaves>& taken) {
  std::unordered_map<cid, std::size_t> share_of;
  for (const auto& part : before) {
    for (const auto& leaf : part.leaves)
      share_of.emplace(leaf, f.shares.size());
    f.shares.push_back({&part.at});
  }
  const auto& blocks = f.twins[0]->blocks;
  for (std::size_t i = 1; i < blocks.size(); ++i) { // the root is always packed
    const auto found = share_of.find(blocks[i].id);
    if (found == share_of.end())
      continue;
    auto& own = f.shares[found->second];
    own.blocks.push_back(i);
    own.bytes += blocks[i].size;
    auto& all = taken[own.part->piece];
    all.bytes += all.leaves.insert(blocks[i].id).second ? blocks[i].size : 0;
  }
  std::erase_if(f.shares, [](const share& s) { return s.blocks.empty(); });
}

void drop_drained_shares(file& f, const std::map<cid, taken_leaves>& taken) {
  std::vector<draining::share> sizes;
  sizes.reserve(f.shares.size());
  for (const auto& each : f.shares)
    sizes.push_back({each.bytes, taken.at(each.part->piece).bytes, each.part->length});
  const auto drains = draining::choose(sizes, full_piece);
  auto all = std::exchange(f.shares, {});
  for (std::size_t i = 0; i < all.size(); ++i)
    if (!drains[i])
      f.shares.push_back(std::move(all[i]));
}

/// Drops the smallest shares that the name list has no room for.
void limit_shares(file& f, const piece_options& options) {
  std::ranges::stable_sort(f.shares, std::greater{}, &share::bytes);
  auto kept = f.shares.size();
  for (const auto* twin : f.twins) {
    const auto room = room_for_names(*twin, options);
    kept = std::min<std::uint64_t>(kept, (room - std::min(room, twin->names)) / listed_piece_size);
  }
  f.shares.resize(std::min(kept, draining::max_pieces));
}

void omit_shares(const file& f, reused_parts& out) {
  std::vector<bool> is_reused(f.twins[0]->blocks.size());
  for (const auto& each : f.shares)
    for (const auto i : each.blocks)
      is_reused[i] = true;
  for (auto* twin : f.twins) {
    std::vector<planned_block> packed;
    for (std::size_t i = 0; i < is_reused.size(); ++i)
      if (!is_reused[i])
        packed.push_back(std::move(twin->blocks.at(i)));
    twin->blocks = std::move(packed);
    twin->names += f.shares.size() * listed_piece_size;
    for (const auto& each : f.shares)
      out[twin->content].emplace_back(*each.part).content = twin->content;
  }
}

} // namespace block_reuse

reused_parts omit_reused_leaves(std::vector<content_blocks>& contents, const previous_versions& previous,
                                const piece_options& options) {
  auto files = block_reuse::group_by_root(contents, previous);
  std::map<cid, block_reuse::taken_leaves> taken;
  for (auto& [root, f] : files)
    if (const auto* before = block_reuse::common_version(f, previous))
      block_reuse::find_shares(f, *before, taken);
  reused_parts reused;
  for (auto& [root, f] : files) {
    block_reuse::drop_drained_shares(f, taken);
    block_reuse::limit_shares(f, options);
    if (!f.shares.empty())
      block_reuse::omit_shares(f, reused);
  }
  return reused;
}

void number_reused_parts(std::vector<planned_piece>& plans, reused_parts& reused) {
  std::map<content_id, std::uint32_t> own_parts;
  for (auto& plan : plans)
    for (auto& segment : plan)
      for (auto& part : segment.contents)
        if (const auto found = reused.find(part.content); found != reused.end()) {
          own_parts[part.content] = part.parts;
          part.parts += static_cast<std::uint32_t>(found->second.size());
        }
  std::erase_if(reused, [&own_parts](const auto& entry) { return !own_parts.contains(entry.first); });
  for (auto& [id, parts] : reused) {
    auto next = own_parts.at(id);
    const auto total = next + static_cast<std::uint32_t>(parts.size());
    for (auto& at : parts) {
      at.part = next++;
      at.parts = total;
    }
  }
}

} // namespace weir
