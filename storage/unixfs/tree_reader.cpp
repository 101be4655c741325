#include "storage/unixfs/tree_reader.hpp"

#include "storage/unixfs/folder_node.hpp"

namespace weir::unixfs {

namespace {

error no_such_name(std::string_view name) {
  return fail(errc::not_found, "The folder has no entry with this name.", std::string{name.substr(0, 512)});
}

} // namespace

result<node_info> tree_reader::stat(const cid& id) {
  node_info info{.id = id};
  if (id.codec() == codec::raw) {
    bytes block;
    WEIR_CHECK(source_.get(id, block));
    info.size = block.size();
    return info;
  }
  WEIR_TRY(auto n, load_node(source_, id, {.limit = 0}));
  info.attr = n.message.attr;
  if (n.is_folder()) {
    info.kind = node_kind::directory;
  } else if (n.message.type == data_type::symlink) {
    info.kind = node_kind::symlink;
    info.target = as_text(n.message.content ? bytes_view{*n.message.content} : bytes_view{});
  } else if (n.message.type == data_type::file || n.message.type == data_type::raw) {
    auto content = n.message.content ? n.message.content->size() : 0;
    if (!n.message.file_size)
      for (const auto size : n.message.block_sizes)
        if (__builtin_add_overflow(content, size, &content))
          return fail(errc::malformed, "The file's size does not fit into 64 bits.", id.text());
    info.size = n.message.file_size.value_or(content);
  } else {
    return fail(errc::unsupported, "This type of UnixFS node is not supported.", id.text());
  }
  return info;
}

result<directory_link> tree_reader::find(const cid& folder, std::string_view name) {
  auto id = folder;
  std::optional<hamt_path> path;
  for (std::size_t used = 0;;) {
    WEIR_TRY(auto n, load_node(source_, id, {.name = name}));
    if (!n.is_folder())
      return fail(errc::precondition, "The CID or path is not a folder.", id.text());
    if (n.message.type == data_type::directory) {
      for (const auto& link : n.pb.links)
        if (name_in(link) == name)
          return link_of(link, name);
      return no_such_name(name);
    }
    WEIR_TRY(auto fanout, fanout_of(id, n.message));
    if (used != 0 && used != fanout)
      return bad_folder(id, "a shard has a different fanout than its parent");
    used = fanout;
    if (!path)
      path.emplace(name, fanout);
    auto slot = path->next();
    const pb_link* below = nullptr;
    for (const auto& link : n.pb.links) {
      auto text = name_in(link);
      auto here = slot_of(text, fanout);
      if (!here)
        return bad_folder(id, "a link name has no shard index");
      if (here != slot)
        continue;
      text.remove_prefix(hamt_prefix_size(fanout));
      if (text == name)
        return link_of(link, name);
      if (text.empty())
        below = &link;
    }
    if (below == nullptr)
      return no_such_name(name);
    id = below->hash;
  }
}

result<node_info> tree_reader::resolve(const cid& root, std::string_view path) {
  auto id = root;
  auto rest = path;
  for (std::size_t depth = 0; !rest.empty();) {
    auto name = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(name.size() + 1, rest.size()));
    if (name.empty())
      continue;
    if (++depth > limits_.depth)
      return fail(errc::too_large, "The path is too long.", std::string{path.substr(0, 512)},
                  std::to_string(limits_.depth) + " segments");
    auto shown = std::string{path.substr(0, 512)};
    if (id.codec() == codec::raw)
      return fail(errc::invalid_path, "The path passes through a file.", shown);
    auto link = find(id, name);
    if (!link && link.error().code == errc::precondition)
      return fail(errc::invalid_path, "The path passes through a node that is not a folder.", shown);
    if (!link && link.error().code == errc::not_found && link.error().value == name.substr(0, 512))
      return fail(errc::not_found, "The path does not exist.", shown);
    if (!link)
      return link.error();
    id = link->id;
  }
  return stat(id);
}

status tree_reader::walk(const cid& root, const std::function<status(const std::string&, const node_info&)>& visit) {
  std::uint64_t entries = 0;
  return walk({}, root, 0, entries, visit);
}

status tree_reader::walk(const std::string& path, const cid& id, std::size_t depth, std::uint64_t& entries,
                         const std::function<status(const std::string&, const node_info&)>& visit) {
  if (depth > limits_.depth || ++entries > limits_.entries)
    return fail(errc::too_large, "The folder tree is too deep or has too many entries.", id.text(),
                std::to_string(limits_.depth) + " levels, " + std::to_string(limits_.entries) + " entries");
  WEIR_TRY(auto info, stat(id));
  WEIR_CHECK(visit(path, info));
  if (info.kind != node_kind::directory)
    return {};
  return list(id, [&](const directory_link& link) {
    return walk(path.empty() ? link.name : path + "/" + link.name, link.id, depth + 1, entries, visit);
  });
}

bool is_safe_name(std::string_view name) {
  return !name.empty() && name != "." && name != ".." && name.find('/') == name.npos && name.find('\0') == name.npos;
}

} // namespace weir::unixfs
