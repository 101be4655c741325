#include "storage/unixfs/folder_cache.hpp"

#include <algorithm>
#include <span>

namespace weir::unixfs {

namespace {

std::span<const pb_link> chosen_links(const unixfs_node& node, const link_choice& wanted) {
  std::span<const pb_link> links{node.pb.links};
  if (wanted.limit == 0)
    return {};
  if (node.message.type != data_type::directory)
    return links;
  if (wanted.name)
    links = std::ranges::equal_range(links, *wanted.name, {}, name_in);
  else if (!wanted.after.empty())
    links = {std::ranges::upper_bound(links, wanted.after, {}, name_in), links.end()};
  return links.first(std::min(wanted.limit, links.size()));
}

} // namespace

std::optional<unixfs_node> folder_cache::find(const cid& id, const link_choice& wanted) {
  const auto* found = nodes_.find(id);
  if (found == nullptr)
    return std::nullopt;
  const auto& node = *found;
  const auto links = chosen_links(node, wanted);
  return unixfs_node{{{links.begin(), links.end()}, node.pb.data}, node.message};
}

void folder_cache::put(const cid& id, unixfs_node node, std::size_t block_size) {
  auto& links = node.pb.links;
  if (!node.is_folder() || links.size() < min_links)
    return;
  if (node.message.type == data_type::directory && !std::ranges::is_sorted(links, {}, name_in))
    std::ranges::stable_sort(links, {}, name_in);
  const auto size = block_size + links.capacity() * sizeof(pb_link);
  if (size <= max_bytes_)
    nodes_.put(id, std::move(node), size);
}

} // namespace weir::unixfs
