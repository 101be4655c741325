#include "storage/encrypted/outer_layout.hpp"

#include "storage/encrypted/outer_blocks.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/protobuf.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>

namespace weir::encrypted {

namespace {

constexpr std::uint64_t min_group_chunks = 16;

/// Computes the size of a UnixFS file node from the sizes of its children.
class file_node_sizer {
public:
  void add(std::uint64_t count, std::uint64_t file_size, std::uint64_t dag_size) {
    links_ += count * pb_link_size(outer_cid_size, 0, dag_size);
    block_sizes_ += count * protobuf::varint_field_size(file_size);
    file_size_ += count * file_size;
  }

  std::uint64_t size() const {
    constexpr std::uint64_t type_field = 2;
    return links_ + protobuf::bytes_field_size(type_field + protobuf::varint_field_size(file_size_) + block_sizes_);
  }

private:
  std::uint64_t links_ = 0, block_sizes_ = 0, file_size_ = 0;
};

std::uint64_t group_chunks_for(std::uint64_t chunks) {
  auto size = min_group_chunks;
  while (size * size < chunks)
    size *= 2;
  return size;
}

} // namespace

result<outer_layout> outer_layout::of(std::uint64_t plain_size) {
  if (plain_size == 0)
    return fail(errc::invalid_argument, "The plain CAR of an encrypted piece must not be empty.");
  if (plain_size > max_piece_size)
    return fail(errc::too_large, "The content does not fit into one piece.", std::to_string(plain_size),
                std::to_string(max_piece_size));
  return outer_layout{plain_size};
}

outer_layout::outer_layout(std::uint64_t plain_size)
    : plain_size_{plain_size}, chunks_{age::chunk_count(plain_size)}, group_chunks_{group_chunks_for(chunks_)} {
  const auto last = groups() - 1;
  // The distance between groups. A single group is shorter than this, but nothing follows it.
  group_size_ = group_chunks_ * frame_size(age::encrypted_chunk_size) + frame_size(node_size_of(0));
  file_node_sizer root;
  root.add(1, first_leaf_size, first_leaf_size);
  root.add(last, file_size_of(0), file_size_of(0) + node_size_of(0));
  root.add(1, file_size_of(last), file_size_of(last) + node_size_of(last));
  front_size_ = outer_header_size + frame_size(first_leaf_size) + frame_size(root.size());
}

std::uint64_t outer_layout::size() const {
  return node_frame(groups() - 1).end();
}

std::uint64_t outer_layout::chunks_in(std::uint64_t group) const {
  return std::min(group_chunks_, chunks_ - group * group_chunks_);
}

extent outer_layout::plain_extent(std::uint64_t chunk) const {
  const auto offset = chunk * age::chunk_size;
  return {offset, std::min<std::uint64_t>(age::chunk_size, plain_size_ - offset)};
}

extent outer_layout::leaf_frame(std::uint64_t chunk) const {
  const auto group_offset = front_size_ + chunk / group_chunks_ * group_size_;
  return {group_offset + chunk % group_chunks_ * frame_size(age::encrypted_chunk_size),
          frame_size(plain_extent(chunk).size + age::tag_size)};
}

extent outer_layout::node_frame(std::uint64_t group) const {
  return {leaf_frame(group * group_chunks_ + chunks_in(group) - 1).end(), frame_size(node_size_of(group))};
}

std::uint64_t outer_layout::group_at(std::uint64_t offset) const {
  return (offset - front_size_) / group_size_;
}

std::uint64_t outer_layout::file_size_of(std::uint64_t group) const {
  const auto first = group * group_chunks_, count = chunks_in(group);
  return plain_extent(first + count - 1).end() - plain_extent(first).offset + count * age::tag_size;
}

std::uint64_t outer_layout::node_size_of(std::uint64_t group) const {
  const auto full_leaves = chunks_in(group) - 1;
  const auto last_leaf = file_size_of(group) - full_leaves * age::encrypted_chunk_size;
  file_node_sizer node;
  node.add(full_leaves, age::encrypted_chunk_size, age::encrypted_chunk_size);
  node.add(1, last_leaf, last_leaf);
  return node.size();
}

std::uint64_t outer_size(std::uint64_t plain_size) {
  const auto layout = outer_layout::of(plain_size);
  return layout ? layout->size() : plain_size;
}

std::uint64_t max_plain_size(std::uint64_t padded_size) {
  if (!valid_piece_size(padded_size))
    return 0;
  thread_local std::pair<std::uint64_t, std::uint64_t> last; // a plan asks the same for each content
  if (last.first == padded_size)
    return last.second;
  // The outer size falls slightly where groups double, which is at a plain size of 4^n: never near a piece's capacity.
  const auto capacity = unpadded_size_of(padded_size);
  std::uint64_t fits = 0, too_large = capacity;
  while (too_large - fits > 1) {
    const auto middle = fits + (too_large - fits) / 2;
    (outer_size(middle) <= capacity ? fits : too_large) = middle;
  }
  last = {padded_size, fits};
  return fits;
}

std::uint64_t max_front_size(std::uint64_t padded_size) {
  // A smaller plain CAR can have more groups, but never more than the largest one has chunks in a group.
  const auto piece = std::min(padded_size, max_piece_size);
  const auto chunks = age::chunk_count(piece), group = group_chunks_for(chunks);
  file_node_sizer root;
  root.add(1, first_leaf_size, first_leaf_size);
  root.add(group, group * age::encrypted_chunk_size, 2 * group * age::encrypted_chunk_size);
  return std::min(outer_header_size + frame_size(first_leaf_size) + frame_size(root.size()), unpadded_size_of(piece));
}

} // namespace weir::encrypted
