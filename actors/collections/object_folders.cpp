#include "actors/collections/object_folders.hpp"

#include "actors/model/contents/entry_attributes.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/unixfs/directory_builder.hpp"

namespace weir::collections {

namespace {

/// The size that a link to the content states. Unlike the content's own figure, it counts repeated blocks each time.
result<std::uint64_t> link_size(const content& c, block_source& blocks) {
  if (c.cid.codec() != codec::dag_pb)
    return c.dag_size;
  WEIR_TRY(const auto block, blocks.get(c.cid));
  WEIR_TRY(const auto node, decode_dag_pb(block));
  std::uint64_t size = block.size();
  for (const auto& link : node.links)
    size += link.tsize.value_or(0);
  return size;
}

} // namespace

result<cid> write_tree(const records::reader& state, const collection_id& id, block_ledger& ledger,
                       const content_id& holder, accounts::reservation& room) {
  held_sink sink{ledger, holder};
  unixfs::directory_builder tree{sink};
  std::string open_folder; // with its final "/"; the paths below a folder are adjacent, so it is closed when they end
  auto add = [&](const collection_entry& entry) -> status {
    while (!entry.path.starts_with(open_folder)) {
      open_folder.pop_back();
      WEIR_CHECK(tree.close_directory(open_folder));
      open_folder.resize(open_folder.rfind('/') + 1);
    }
    open_folder = entry.path.substr(0, entry.path.rfind('/') + 1);
    if (entry.path.size() > 1 && entry.path.ends_with('/') && entry.size == 0)
      return tree.add_directory(std::string_view{entry.path}.substr(0, entry.path.size() - 1));
    WEIR_TRY(const auto target, state.get<content>(entry.content));
    if (!target.value.local)
      return fail(errc::precondition, "An entry is offloaded. Restore its content before you commit the collection.",
                  entry.path);
    if (mode_of(entry.headers).symlink && entry.cid.codec() == codec::raw) {
      WEIR_TRY(const auto link_target, ledger.blocks().get(entry.cid));
      return tree.add_symlink(entry.path, as_text(link_target));
    }
    WEIR_TRY(const auto size, link_size(target.value, ledger.blocks()));
    return tree.add(entry.path, {entry.cid, entry.size, size, target.value.blocks});
  };
  status added;
  auto visit = [&](const records::stored<collection_entry>& entry) { return (added = add(entry.value)).ok(); };
  WEIR_CHECK(state.each<collection_entry>(visit, {records::encode_prefix(id), {}}));
  if (!added)
    return added.error();
  WEIR_TRY(const auto root, tree.finish());
  WEIR_CHECK(sink.commit());
  room.set_tree(root.id, sink.size());
  return root.id;
}

} // namespace weir::collections
