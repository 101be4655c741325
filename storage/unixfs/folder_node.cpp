#include "storage/unixfs/folder_node.hpp"

#include "storage/ipld/protobuf.hpp"
#include "storage/unixfs/directory_node.hpp"
#include "storage/unixfs/folder_cache.hpp"

#include <algorithm>
#include <bit>
#include <span>
#include <utility>

namespace weir::unixfs {

namespace {

constexpr std::uint32_t data_field = 1, links_field = 2, name_field = 2; // of a node, and of a link

struct raw_link {
  std::string_view name;
  bytes_view text;
};

bool is_wanted(const link_choice& wanted, std::string_view name) {
  return wanted.name ? name == *wanted.name : wanted.after.empty() || name > wanted.after;
}

/// Nothing when the link is broken.
std::optional<raw_link> take_link(bytes_view text) {
  raw_link link{{}, text};
  for (protobuf::reader in{text}; !in.done();) {
    auto f = in.next();
    if (!f)
      return std::nullopt;
    if (f->number != name_field || f->type != protobuf::wire::bytes)
      continue;
    link.name = as_text(f->data);
    break;
  }
  return link;
}

/// The node with the wanted links alone; nothing when it is no flat folder, or broken: who decodes all of it says how.
std::optional<bytes> thinned(bytes_view block, const link_choice& wanted) {
  std::vector<raw_link> links;
  std::optional<bytes_view> message;
  for (protobuf::reader in{block}; !in.done();) {
    auto f = in.next();
    if (!f || f->type != protobuf::wire::bytes || (f->number != data_field && f->number != links_field))
      return std::nullopt;
    if (f->number == data_field) {
      message = f->data;
      continue;
    }
    auto link = take_link(f->data);
    if (!link)
      return std::nullopt;
    if (is_wanted(wanted, link->name))
      links.push_back(*link);
  }
  auto read = message ? decode(*message) : result<data>{data{}};
  if (!read || read->type != data_type::directory)
    return std::nullopt;
  if (!std::ranges::is_sorted(links, {}, &raw_link::name))
    std::ranges::stable_sort(links, {}, &raw_link::name);
  bytes out;
  for (const auto& link : std::span{links}.first(std::min(wanted.limit, links.size())))
    protobuf::put_bytes_field(out, links_field, link.text);
  put_pb_data(out, *message);
  return out;
}

/// No reader opens a file of size 0, so none would notice that such a node has data.
bool hides_data(const unixfs_node& node) {
  const auto& m = node.message;
  if ((m.type != data_type::file && m.type != data_type::raw) || m.file_size.value_or(0) > 0)
    return false;
  const bool has_data = (m.content && !m.content->empty()) || std::ranges::any_of(m.block_sizes, std::identity{});
  return has_data ? m.file_size.has_value() : node.pb.links.size() > m.block_sizes.size();
}

} // namespace

error bad_folder(const cid& id, std::string why) {
  return fail(errc::malformed, "Invalid UnixFS folder: " + std::move(why) + ".", id.text());
}

result<unixfs_node> load_node(block_source& source, const cid& id, const link_choice& wanted) {
  if (id.codec() != codec::dag_pb)
    return fail(errc::unsupported, "The block is not a UnixFS node.", id.text());
  const auto* caching = dynamic_cast<folder_caching_source*>(&source);
  auto* cache = caching != nullptr ? caching->folders() : nullptr;
  if (auto cached = cache != nullptr ? cache->find(id, wanted) : std::nullopt)
    return *std::move(cached);
  bytes block;
  WEIR_CHECK(source.get(id, block));
  if (auto less = wanted.all() || wanted.limit == 0 ? std::nullopt : thinned(block, wanted))
    block = *std::move(less);
  auto pb = decode_dag_pb(block);
  if (!pb || !pb->data)
    return fail(errc::malformed, "Invalid UnixFS node: " + (pb ? "it has no data field." : pb.error().message),
                id.text());
  auto message = decode(*pb->data);
  if (!message)
    return fail(errc::malformed, message.error().message, id.text());
  unixfs_node node{*std::move(pb), *std::move(message)};
  if (wanted.limit > 0)
    return node;
  if (hides_data(node))
    return fail(errc::malformed, "Invalid UnixFS file: its size is 0, but it has data or links.", id.text());
  auto links = std::exchange(node.pb.links, {});
  if (cache != nullptr && node.is_folder())
    cache->put(id, {{std::move(links), node.pb.data}, node.message}, block.size());
  return node;
}

result<std::size_t> fanout_of(const cid& id, const data& message) {
  auto fanout = message.fanout.value_or(0);
  if (fanout < 8 || fanout > 1024 || !std::has_single_bit(fanout))
    return bad_folder(id, "the HAMT fanout must be a power of two from 8 to 1024");
  if (message.hash_type != murmur3_x64_64)
    return fail(errc::unsupported, "The sharded folder uses an unsupported hash function.", id.text());
  return static_cast<std::size_t>(fanout);
}

std::optional<std::size_t> slot_of(std::string_view link_name, std::size_t fanout) {
  auto size = hamt_prefix_size(fanout);
  if (link_name.size() < size)
    return std::nullopt;
  std::size_t slot = 0;
  for (char c : link_name.substr(0, size)) {
    auto digit = std::string_view{"0123456789ABCDEF"}.find(c);
    if (digit == std::string_view::npos)
      return std::nullopt;
    slot = slot << 4 | digit;
  }
  return slot < fanout ? std::optional{slot} : std::nullopt;
}

} // namespace weir::unixfs
