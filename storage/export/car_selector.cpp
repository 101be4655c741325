#include "storage/export/car_selector.hpp"

#include "messages/types/varint.hpp"
#include "storage/car/car_header.hpp"
#include "storage/export/dag_expectation.hpp"
#include "storage/hash/digest.hpp"
#include "storage/ipld/links.hpp"
#include "storage/unixfs/directory_node.hpp"
#include "storage/unixfs/folder_node.hpp"

#include <algorithm>
#include <cstring>
#include <iterator>
#include <utility>

namespace weir {

namespace {

/// The first and last byte of `range` in a file of this size; nothing if it selects no byte.
std::optional<std::pair<std::uint64_t, std::uint64_t>> absolute_range(const entity_range& range, std::uint64_t size) {
  const auto magnitude = [](std::int64_t n) { return n < 0 ? 0 - static_cast<std::uint64_t>(n) : std::uint64_t(n); };
  if (size == 0 || (range.to < 0 && magnitude(range.to) > size))
    return std::nullopt;
  const auto first = range.from < 0 ? size - std::min(size, magnitude(range.from)) : magnitude(range.from);
  const auto last = range.to < 0 ? size - magnitude(range.to) : std::min(size - 1, magnitude(range.to));
  return first <= last ? std::optional{std::pair{first, last}} : std::nullopt;
}

result<std::uint64_t> checked_file_size(const cid& id, const pb_node& node, const unixfs::data& file) {
  std::uint64_t size = file.content ? file.content->size() : 0;
  bool valid = file.block_sizes.size() == node.links.size();
  for (const auto child : file.block_sizes)
    valid = valid && !__builtin_add_overflow(size, child, &size);
  if (!valid)
    return fail(errc::malformed, "The block sizes of the UnixFS file do not match its links.", id.text());
  return size;
}

} // namespace

car_selector::car_selector(block_source& source, const path_resolver& path, const car_selection& selection)
    : source_{source}, selection_{selection}, header_{car_header({path.roots().front()})} {
  const auto links = selection.scope == dag_scope::all      ? follow::all
                     : selection.scope == dag_scope::entity ? follow::entity
                                                            : follow::none;
  pending_.push_back({path.target(), links});
  for (auto id = path.blocks().rbegin(); id != path.blocks().rend(); ++id)
    pending_.push_back({*id, follow::none});
}

status car_selector::append(bytes& out, std::size_t size) {
  constexpr int max_visits = 4096;
  if (!header_.empty() && selection_.scope == dag_scope::all)
    announce_dag(source_, pending_.front().id);
  out.insert(out.end(), header_.begin(), header_.end());
  header_.clear();
  for (int visits = 0; visits < max_visits && !done() && out.size() < size; ++visits)
    WEIR_CHECK(append_next(out));
  return {};
}

status car_selector::append_next(bytes& out) {
  const auto node = pending_.back();
  block_key key{};
  std::memcpy(key.data(), sha2_256(node.id.data()).data(), sizeof key);
  const auto earlier = written_.find(key);
  if (earlier != written_.end() && earlier->second) {
    pending_.pop_back();
    return {};
  }
  WEIR_CHECK(source_.get(node.id, block_));
  WEIR_TRY(auto children, children_of(node));
  const auto max_pending = walk_limits{}.pending;
  if (pending_.size() + children.size() > max_pending)
    return fail(errc::too_large, "The DAG has too many open links.", node.id.text(), std::to_string(max_pending));
  if (earlier == written_.end() && (selection_.identity_blocks || node.id.hash_code() != hash_code::identity)) {
    put_varint(out, node.id.data().size() + block_.size());
    out.insert(out.end(), node.id.data().begin(), node.id.data().end());
    out.insert(out.end(), block_.begin(), block_.end());
  }
  // A subtree that a range covers in part can occur again, with other bytes selected.
  if (!selection_.duplicates)
    written_[key] = node.links == follow::all || node.links == follow::shards;
  pending_.pop_back();
  std::move(children.rbegin(), children.rend(), std::back_inserter(pending_));
  return {};
}

result<std::vector<car_selector::visit>> car_selector::children_of(const visit& node) const {
  std::vector<visit> children;
  if (node.links == follow::all) {
    std::vector<cid> links;
    WEIR_CHECK(links_of(node.id, block_, links));
    for (auto& link : links)
      children.push_back({std::move(link), follow::all});
    return children;
  }
  if (node.links == follow::none || node.id.codec() != codec::dag_pb)
    return children;
  WEIR_TRY(const auto pb, decode_dag_pb(block_));
  const auto data = unixfs::decode(pb.data ? bytes_view{*pb.data} : bytes_view{});
  if (!data)
    return children;
  if (data->type == unixfs::data_type::hamt_shard && node.links != follow::range) {
    WEIR_TRY(const auto fanout, unixfs::fanout_of(node.id, *data));
    for (const auto& link : pb.links)
      if (unixfs::name_in(link).size() == unixfs::hamt_prefix_size(fanout))
        children.push_back({link.hash, follow::shards});
    return children;
  }
  if ((data->type != unixfs::data_type::file && data->type != unixfs::data_type::raw) || node.links == follow::shards)
    return children;
  WEIR_TRY(const auto size, checked_file_size(node.id, pb, *data));
  const auto range = node.links == follow::range ? std::optional{std::pair{node.first, node.last}}
                                                 : absolute_range(selection_.range, size);
  if (!range)
    return children;
  const auto [first, last] = *range;
  std::uint64_t end = data->content ? data->content->size() : 0;
  for (std::size_t i = 0; i < pb.links.size(); ++i) {
    const auto start = std::exchange(end, end + data->block_sizes[i]);
    if (start > last || end <= first)
      continue;
    const bool covered = first <= start && end - 1 <= last;
    children.push_back(
        {pb.links[i].hash, covered ? follow::all : follow::range, std::max(first, start) - start, last - start});
  }
  return children;
}

} // namespace weir
