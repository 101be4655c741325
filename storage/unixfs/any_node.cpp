#include "storage/unixfs/any_node.hpp"

#include "storage/ipld/path.hpp"
#include "storage/unixfs/folder_node.hpp"

#include <algorithm>

namespace weir::unixfs {

result<cid> named_link(block_source& source, const cid& id, std::string_view name) {
  auto no_folder = fail(errc::invalid_path, "The path passes through a node that is not a folder.", id.text());
  if (id.codec() != codec::dag_pb)
    return no_folder;
  auto entry = tree_reader{source}.find(id, name);
  if (entry)
    return entry->id;
  if (!is_not_unixfs(entry.error()))
    return entry.error().code == errc::precondition ? no_folder : entry.error();
  WEIR_TRY(auto block, source.get(id));
  WEIR_TRY(auto node, decode_dag_pb(block));
  const auto link = std::ranges::find(node.links, name, name_in);
  if (link == node.links.end())
    return fail(errc::not_found, "The dag-pb node has no link with this name.", std::string{name.substr(0, 512)});
  return link->hash;
}

bool is_not_unixfs(const error& e) {
  return e.code == errc::malformed || e.code == errc::unsupported;
}

result<node_info> stat_any(block_source& source, const cid& id) {
  auto info = tree_reader{source}.stat(id);
  if (info || !is_not_unixfs(info.error()))
    return info;
  WEIR_TRY(auto block, source.get(id));
  return node_info{.id = id, .size = block.size(), .unixfs = false};
}

result<node_info> resolve_any(block_source& source, const cid& root, std::string_view path) {
  if (auto info = tree_reader{source}.resolve(root, path); info || !is_not_unixfs(info.error()))
    return info;
  const auto max_names = tree_limits{}.depth;
  ipld::path_end at{root, path};
  for (std::size_t names = 0; names <= max_names; ++names) {
    WEIR_TRY(at, ipld::follow_path(source, at.id, at.rest));
    const auto name = ipld::take_name(at.rest);
    if (name.empty())
      return stat_any(source, at.id);
    WEIR_TRY(at.id, named_link(source, at.id, name));
  }
  return fail(errc::too_large, "The path has too many segments.", root.text(), std::to_string(max_names));
}

} // namespace weir::unixfs
