#include "storage/encrypted/outer_blocks.hpp"

#include "messages/types/varint.hpp"
#include "storage/car/car_header.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/pieces/piece_tree.hpp"
#include "storage/unixfs/node_writer.hpp"

#include <algorithm>

namespace weir::encrypted {

namespace {

cid outer_cid(std::uint64_t block_codec, const sha256_digest& digest) {
  return cid::v1(block_codec, hash_code::sha2_256, digest);
}

void append_outer_bytes(bytes& out, bytes_view data) {
  out.insert(out.end(), data.begin(), data.end());
}

/// Keeps the one node that a `node_writer` makes.
struct node_capture : block_sink {
  status write(const cid& id, bytes_view block) override {
    std::ranges::copy(id.digest(), node.digest.begin());
    node.frame = frame_prefix(codec::dag_pb, node.digest, block.size());
    append_outer_bytes(node.frame, block);
    return {};
  }

  encoded_node node;
};

result<encoded_node> encode_file_node(const std::vector<unixfs::child>& children) {
  node_capture capture;
  unixfs::node_writer writer{capture, unixfs::unixfs_v1_2025()};
  WEIR_CHECK(writer.put_file_node(children));
  return std::move(capture.node);
}

std::optional<digest_list> link_digests(std::span<const pb_link> links, std::uint64_t expected_count) {
  if (links.size() != expected_count)
    return std::nullopt;
  digest_list digests(links.size());
  for (std::size_t i = 0; i < links.size(); ++i) {
    const auto digest = links[i].hash.digest();
    if (digest.size() != digests[i].size())
      return std::nullopt;
    std::ranges::copy(digest, digests[i].begin());
  }
  return digests;
}

std::size_t first_leaf_offset() {
  return outer_header_size + frame_size(first_leaf_size) - first_leaf_size;
}

bool starts_like_encrypted_piece(bytes_view data) {
  const auto roots = decode_car_header(data.subspan(1, outer_header_size - 1));
  auto frame = data.subspan(outer_header_size);
  return roots && roots->size() == 1 && roots->front().codec() == codec::dag_pb
         && take_varint(frame) == outer_cid_size + first_leaf_size
         && as_text(data.subspan(first_leaf_offset())).starts_with(age::version_line);
}

/// The layout that a root node states through the size of its file.
std::optional<outer_layout> layout_of_root(const pb_node& root) {
  if (!root.data)
    return std::nullopt;
  const auto file = unixfs::decode(*root.data);
  if (!file || file->file_size.value_or(0) <= first_leaf_size + age::tag_size)
    return std::nullopt;
  const auto payload = *file->file_size - first_leaf_size;
  const auto chunks = (payload - 1) / age::encrypted_chunk_size + 1;
  const auto layout = outer_layout::of(payload - chunks * age::tag_size);
  if (!layout)
    return std::nullopt;
  return *layout;
}

error damaged_front() {
  return fail(errc::corrupt, "The start of the encrypted piece is damaged or truncated.");
}

} // namespace

std::uint64_t frame_size(std::uint64_t block_size) {
  return varint_size(outer_cid_size + block_size) + outer_cid_size + block_size;
}

bytes frame_prefix(std::uint64_t block_codec, const sha256_digest& digest, std::uint64_t block_size) {
  const auto id = outer_cid(block_codec, digest);
  bytes prefix;
  put_varint(prefix, outer_cid_size + block_size);
  append_outer_bytes(prefix, id.data());
  return prefix;
}

bool is_frame_of(bytes_view frame, std::uint64_t block_codec, const sha256_digest& digest, std::uint64_t block_size) {
  const auto prefix = frame_prefix(block_codec, digest, block_size);
  return frame.size() == prefix.size() + block_size && std::ranges::equal(prefix, frame.first(prefix.size()))
         && sha2_256(frame.last(block_size)) == digest;
}

result<encoded_node> encode_group_node(const outer_layout& layout, std::uint64_t group, const digest_list& leaves) {
  std::vector<unixfs::child> children;
  children.reserve(leaves.size());
  auto chunk = group * layout.group_chunks();
  for (const auto& digest : leaves) {
    const auto size = layout.plain_extent(chunk++).size + age::tag_size;
    children.push_back({outer_cid(codec::raw, digest), size, size});
  }
  return encode_file_node(children);
}

result<encoded_front> encode_front(const outer_layout& layout, bytes_view header, bytes_view nonce,
                                   const digest_list& groups) {
  if (header.size() != age::written_header_size || nonce.size() != age::nonce_size)
    return fail(errc::invalid_argument, "The age header of a piece must have 168 bytes, and its nonce 16.");
  auto leaf = to_bytes(header);
  append_outer_bytes(leaf, nonce);
  const auto leaf_digest = sha2_256(leaf);
  std::vector<unixfs::child> children{{outer_cid(codec::raw, leaf_digest), leaf.size(), leaf.size()}};
  for (std::uint64_t group = 0; group < groups.size(); ++group) {
    const auto size = layout.file_size_of(group);
    children.push_back({outer_cid(codec::dag_pb, groups[group]), size + layout.node_size_of(group), size});
  }
  WEIR_TRY(const auto root, encode_file_node(children));
  encoded_front front{outer_cid(codec::dag_pb, root.digest), {}};
  front.data = car_header({front.root});
  append_outer_bytes(front.data, frame_prefix(codec::raw, leaf_digest, leaf.size()));
  append_outer_bytes(front.data, leaf);
  append_outer_bytes(front.data, root.frame);
  return front;
}

result<decoded_front> decode_front(bytes_view data) {
  if (data.size() < first_leaf_offset() + age::version_line.size())
    return damaged_front();
  if (!starts_like_encrypted_piece(data))
    return fail(errc::unsupported, "The data is not an encrypted piece.");
  if (data.size() < first_leaf_offset() + first_leaf_size)
    return damaged_front();
  const auto leaf = data.subspan(first_leaf_offset(), first_leaf_size);
  const auto header = leaf.first(age::written_header_size), nonce = leaf.last(age::nonce_size);

  auto rest = data.subspan(first_leaf_offset() + first_leaf_size);
  const auto length = take_varint(rest).value_or(0);
  if (length < outer_cid_size || length > rest.size() || length > max_front_size(max_piece_size))
    return damaged_front();
  const auto root = decode_dag_pb(rest.first(length).subspan(outer_cid_size));
  if (!root || root->links.empty())
    return damaged_front();
  const auto layout = layout_of_root(*root);
  if (!layout)
    return damaged_front();
  auto groups = link_digests(std::span{root->links}.subspan(1), layout->groups());
  if (!groups)
    return damaged_front();

  // Encoding the front again checks both CIDs and every size in it.
  WEIR_TRY(const auto front, encode_front(*layout, header, nonce, *groups));
  if (!as_text(data).starts_with(as_text(front.data)))
    return damaged_front();
  return decoded_front{{front.root, to_bytes(header), to_bytes(nonce), layout->plain_size()}, std::move(*groups)};
}

result<digest_list> decode_group_node(const outer_layout& layout, std::uint64_t group, const sha256_digest& digest,
                                      bytes_view frame) {
  const auto size = layout.node_size_of(group);
  if (is_frame_of(frame, codec::dag_pb, digest, size))
    if (const auto node = decode_dag_pb(frame.last(size)))
      if (auto leaves = link_digests(node->links, layout.chunks_in(group)))
        return std::move(*leaves);
  return fail(errc::corrupt, "A block of the encrypted piece does not match its CID.",
              outer_cid(codec::dag_pb, digest).text());
}

} // namespace weir::encrypted
