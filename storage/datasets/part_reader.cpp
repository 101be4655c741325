#include "storage/datasets/part_reader.hpp"

#include "storage/datasets/car_layout.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>
#include <map>

namespace weir::datasets {

namespace {

constexpr std::uint64_t max_car_range = 4 << 20;
constexpr std::uint64_t leaves_per_range = 3;

error wrong_car_bytes(const cid& id) {
  return fail(errc::corrupt, "The bytes do not match the file's CID.", id.text());
}

/// Appends the leaves below `id`. The largest part has two levels of nodes.
status collect_leaves(const std::map<cid, bytes_view>& nodes, const cid& id, int levels, std::uint64_t max_leaves,
                      std::vector<cid>& leaves) {
  if (id.codec() == codec::raw && leaves.size() < max_leaves) {
    leaves.push_back(id);
    return {};
  }
  const auto found = nodes.find(id);
  if (levels == 0 || found == nodes.end() || !verify_block(id, found->second))
    return wrong_car_bytes(id);
  const auto node = decode_dag_pb(found->second);
  if (!node || node->links.empty())
    return wrong_car_bytes(id);
  for (const auto& link : node->links)
    WEIR_CHECK(collect_leaves(nodes, link.hash, levels - 1, max_leaves, leaves));
  return {};
}

} // namespace

result<part_reader> part_reader::open(index_source source) {
  const auto leaf_bytes = leaf_frames_size(source.length);
  const bool has_nodes = leaf_count(source.length) > 1;
  if (source.length > max_piece_size || source.node.empty() || source.car_length < leaf_bytes + (has_nodes ? 1 : 0)
      || source.car_length - leaf_bytes > max_car_range)
    return malformed_index("a part of a file does not fit its range of the CAR");
  part_reader reader;
  if (!has_nodes)
    reader.leaves_ = {source.node};
  reader.source_ = std::move(source);
  return reader;
}

void part_reader::select(std::uint64_t from, std::uint64_t to) {
  const auto inside = [this](std::uint64_t position) {
    return std::clamp(position, source_.offset, source_.offset + source_.length) - source_.offset;
  };
  at_ = inside(from);
  end_ = inside(to);
}

car_range part_reader::wanted() const {
  const auto leaf_bytes = leaf_frames_size(source_.length);
  if (leaves_.empty())
    return {source_.car_offset + leaf_bytes, static_cast<std::uint32_t>(source_.car_length - leaf_bytes)};
  return leaves_from(at_ / leaf_size);
}

std::vector<car_range> part_reader::remaining() const {
  std::vector<car_range> ranges;
  if (!done() && leaves_.empty())
    ranges.push_back(wanted());
  for (auto first = at_ / leaf_size; !done() && first < leaf_count(end_); first += leaves_per_range)
    ranges.push_back(leaves_from(first));
  return ranges;
}

car_range part_reader::leaves_from(std::uint64_t first) const {
  const auto leaf_bytes = leaf_frames_size(source_.length);
  const auto last = std::min(first + leaves_per_range, leaf_count(end_));
  const auto from = first * frame_size(leaf_size), to = std::min(last * frame_size(leaf_size), leaf_bytes);
  return {source_.car_offset + from, static_cast<std::uint32_t>(to - from)};
}

status part_reader::accept_nodes(bytes_view data) {
  std::map<cid, bytes_view> nodes;
  while (!data.empty()) {
    const auto size = take_varint(data);
    if (!size || *size > data.size())
      return wrong_car_bytes(source_.node);
    auto frame = data.first(*size);
    data = data.subspan(*size);
    const auto id = cid::take(frame);
    if (!id)
      return wrong_car_bytes(source_.node);
    nodes.emplace(*id, frame);
  }
  std::vector<cid> leaves;
  WEIR_CHECK(collect_leaves(nodes, source_.node, 2, leaf_count(source_.length), leaves));
  if (leaves.size() != leaf_count(source_.length))
    return wrong_car_bytes(source_.node);
  leaves_ = std::move(leaves);
  return {};
}

result<bytes> part_reader::accept(bytes_view data) {
  if (data.size() != wanted().length)
    return wrong_car_bytes(source_.node);
  bytes out;
  if (leaves_.empty()) {
    WEIR_CHECK(accept_nodes(data));
    return out;
  }
  out.reserve(data.size());
  for (auto leaf = at_ / leaf_size; !data.empty(); ++leaf) {
    const auto start = leaf * leaf_size, size = std::min(leaf_size, source_.length - start);
    const auto block = data.first(frame_size(size)).last(size);
    data = data.subspan(frame_size(size));
    if (!verify_block(leaves_[leaf], block))
      return wrong_car_bytes(leaves_[leaf]);
    const auto part = block.first(std::min(size, end_ - start)).subspan(std::max(at_, start) - start);
    out.insert(out.end(), part.begin(), part.end());
  }
  at_ += out.size();
  return out;
}

} // namespace weir::datasets
