#include "actors/store/retrieval/segment_scans.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/block_io.hpp"

namespace weir {

namespace {

constexpr std::size_t max_contents_of_root = 64;

bool is_same_segment(const placement& a, const placement& b) {
  return a.piece == b.piece && a.offset == b.offset;
}

/// Leaves out the CARs of data sets, which are never indexed, and imported deals, whose layout is unknown.
result<std::vector<placement>> scannable_segments(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto c, state.get<content>(id));
  WEIR_TRY(const auto managed, datasets::managed_content(state, id));
  if (c.value.unverified || (managed && !managed->is_index))
    return std::vector<placement>{};
  WEIR_TRY(auto places, places_of(state, id));
  if (places.old)
    places.parts.push_back(*places.old);
  return std::move(places.parts);
}

} // namespace

std::optional<block_place> segment_scan::place_of(const cid& block) const {
  const auto found = blocks.find(std::string{as_text(block.multihash())});
  if (found == blocks.end())
    return std::nullopt;
  return block_place{segment.piece, found->second.first, found->second.second};
}

status segment_scan::feed(bytes_view data) {
  WEIR_TRY(const auto found, cursor.feed(data));
  for (const auto& each : found)
    if (each.length <= max_block_size)
      blocks.try_emplace(std::string{as_text(each.block.multihash())}, each.offset, each.length);
  return {};
}

scan_ptr segment_scans::find(const cid& block, const std::set<address>& avoid) const {
  const auto found = std::ranges::find_if(
      scans_, [&](const scan_ptr& scan) { return !avoid.contains(scan->source.provider) && scan->place_of(block); });
  return found == scans_.end() ? nullptr : *found;
}

scan_ptr segment_scans::open(const provider_traffic& traffic, const placement& segment,
                             const std::set<address>& avoid) {
  const auto known = std::ranges::find_if(scans_, [&](const scan_ptr& scan) {
    return is_same_segment(scan->segment, segment) && !avoid.contains(scan->source.provider);
  });
  if (known != scans_.end()) {
    scans_.splice(scans_.begin(), scans_, known);
  } else {
    auto sources = traffic.sources(segment.piece);
    std::ranges::stable_partition(sources, [&](const auto& s) { return !traffic.is_suspect(s.provider); });
    const auto source = std::ranges::find_if(sources, [&](const auto& s) { return !avoid.contains(s.provider); });
    if (source == sources.end())
      return nullptr;
    scans_.push_front(std::make_shared<segment_scan>(segment_scan{segment, *source, {segment.offset, segment.length}}));
  }
  std::size_t count = 0, blocks = 0;
  scans_.remove_if([&](const scan_ptr& scan) {
    blocks += scan->blocks.size();
    ++count;
    return count > max_scans || (count > 1 && blocks > max_blocks);
  });
  return scans_.front();
}

std::vector<placement> segment_scans::unfinished() const {
  std::vector<placement> found;
  for (const auto& scan : scans_)
    if (!scan->cursor.done())
      found.push_back(scan->segment);
  return found;
}

result<std::vector<placement>> unindexed_segments(const records::reader& state, const block_index& index,
                                                  const cid& root) {
  std::vector<placement> found;
  for (const auto& name : names_of(root)) {
    std::size_t visited = 0;
    const auto add = [&](const records::stored<content>& c) -> result<bool> {
      WEIR_TRY(const auto segments, scannable_segments(state, c.value.id));
      for (const auto& segment : segments)
        if (!index.contains(segment.piece)
            && std::ranges::none_of(found, [&](const placement& at) { return is_same_segment(at, segment); }))
          found.push_back(segment);
      return ++visited < max_contents_of_root;
    };
    WEIR_CHECK(each_with_cid(state, name, add));
  }
  return found;
}

} // namespace weir
