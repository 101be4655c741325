#include "storage/datasets/index_reader.hpp"

#include "messages/types/text.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <algorithm>

#include <fnmatch.h>

namespace weir::datasets {

namespace {

constexpr std::size_t max_index_nesting = 8; ///< of shards, and of lists of sources
constexpr std::size_t max_index_sources = 1'000'000;

} // namespace

result<index_node> index_cache::load(block_source& blocks, const cid& id) {
  {
    const std::lock_guard lock{mutex_};
    if (const auto* found = recent_.find(id))
      return *found;
  }
  if (id.codec() != codec::dag_cbor)
    return malformed_index("block " + id.text() + " is not DAG-CBOR");
  WEIR_TRY(const auto block, blocks.get(id));
  WEIR_TRY(auto value, ipld::decode_dag_cbor(block));
  auto node = std::make_shared<const ipld::value>(std::move(value));
  const std::lock_guard lock{mutex_};
  return recent_.put(id, std::move(node));
}

result<index_entry> index_reader::entry_from(std::string path, index_node value) {
  if (const auto* link = std::get_if<cid>(&value->is)) {
    WEIR_TRY(value, cache_.load(blocks_, *link));
  }
  const auto* type = member_of<std::string>(*value, index_key::type);
  const auto* target = member_of<std::string>(*value, index_key::target);
  const auto size = number_of(*value, index_key::size);
  if (type == nullptr || !size || (*type != "file" && *type != "dir" && (*type != "symlink" || target == nullptr)))
    return malformed_index("an entry lacks a valid __type or __size");
  if (path.size() > max_path_size || static_cast<std::size_t>(std::ranges::count(path, '/')) >= max_path_depth)
    return malformed_index("a path is too long");
  const auto kind = *type == "file" ? entry_kind::file : *type == "dir" ? entry_kind::folder : entry_kind::symlink;
  WEIR_TRY(const auto attributes, attributes_of(value));
  return index_entry{std::move(path), kind, *size, kind == entry_kind::symlink ? *target : "", value, attributes};
}

result<unixfs::attributes> index_reader::attributes_of(index_node entry) {
  const auto* sources = member_of<ipld::list>(*entry, index_key::source);
  for (std::size_t depth = 0; sources != nullptr && !sources->empty() && depth <= max_index_nesting; ++depth) {
    const auto* link = std::get_if<cid>(&sources->front().is);
    if (link == nullptr)
      return attributes_from(sources->front());
    WEIR_TRY(entry, cache_.load(blocks_, *link));
    sources = std::get_if<ipld::list>(&entry->is);
  }
  return unixfs::attributes{};
}

result<bool> index_reader::each_child(const index_node& folder, std::string_view first, std::size_t depth,
                                      const child_visitor& visit) {
  const auto* members = std::get_if<ipld::map>(&folder->is);
  if (members == nullptr || depth > max_index_nesting)
    return malformed_index("a shard is not a map, or is nested too deeply");
  const auto* shards = member_of<ipld::list>(*folder, index_key::shards);
  if (shards == nullptr) {
    std::vector<std::pair<std::string_view, const ipld::value*>> children;
    for (const auto& [key, value] : *members)
      if (const auto name = name_of_key(key); name && *name >= first)
        children.emplace_back(*name, &value);
    std::ranges::make_heap(children, std::greater{}); // a lookup needs only the first
    for (; !children.empty(); children.pop_back()) {
      std::ranges::pop_heap(children, std::greater{});
      WEIR_TRY(const bool more, visit(children.back().first, index_node{folder, children.back().second}));
      if (!more)
        return false;
    }
    return true;
  }
  bool started = false;
  for (std::size_t i = 0; i < shards->size(); ++i) {
    const auto* next = i + 1 < shards->size() ? member_of<std::string>((*shards)[i + 1], "first") : nullptr;
    if (!started && next != nullptr && *next <= first)
      continue;
    const auto* link = member_of<cid>((*shards)[i], "link");
    if (link == nullptr)
      return malformed_index("a shard has no link");
    WEIR_TRY(const auto shard, cache_.load(blocks_, *link));
    bool empty = true;
    const auto counted = [&](std::string_view name, const index_node& value) {
      empty = false;
      return visit(name, value);
    };
    WEIR_TRY(const bool more, each_child(shard, first, depth + 1, counted));
    if (!more)
      return false;
    if (std::exchange(started, true) && empty) // or a small DAG of empty shards could take for ever
      return malformed_index("a shard is empty or out of order");
  }
  return true;
}

result<index_entry> index_reader::find(std::string_view path) {
  WEIR_TRY(auto entry, entry_from("", std::make_shared<const ipld::value>(ipld::value{root_})));
  for (auto rest = path; !rest.empty();) {
    const auto wanted = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(rest.size(), wanted.size() + 1));
    if (wanted.empty())
      continue;
    index_node child;
    const auto take = [&](std::string_view name, const index_node& value) -> result<bool> {
      child = name == wanted ? value : nullptr;
      return false;
    };
    if (entry.kind == entry_kind::folder)
      WEIR_CHECK(each_child(entry.node, wanted, 0, take));
    if (!child)
      return fail(errc::not_found, "The data set has no such path.", std::string{path});
    WEIR_TRY(entry, entry_from(join_path(entry.path, wanted), child));
  }
  return entry;
}

result<bool> index_reader::list(const index_entry& folder, std::string_view after, bool recursive,
                                const visitor& visit) {
  const auto rest = is_below(after, folder.path) ? after.substr(folder.path.size() + (folder.path.empty() ? 0 : 1))
                                                 : std::string_view{};
  const auto first = rest.substr(0, rest.find('/'));
  std::string previous;
  return each_child(folder.node, first, 0, [&](std::string_view name, const index_node& value) -> result<bool> {
    if (!unixfs::is_safe_name(name) || name <= previous)
      return malformed_index("a name is not a valid file name, or is out of order");
    previous = name;
    WEIR_TRY(const auto entry, entry_from(join_path(folder.path, name), value));
    if (name != first && !visit(entry))
      return false;
    return recursive && entry.kind == entry_kind::folder ? list(entry, after, true, visit) : result<bool>{true};
  });
}

status index_reader::collect_sources(const ipld::value& list, std::size_t depth, std::vector<index_source>& found) {
  const auto* items = std::get_if<ipld::list>(&list.is);
  if (items == nullptr || (items->empty() && depth > 0) || depth > max_index_nesting)
    return malformed_index("__source is not a list of sources");
  for (const auto& item : *items) {
    if (found.size() == max_index_sources)
      return malformed_index("an entry has too many sources");
    if (const auto* link = std::get_if<cid>(&item.is)) {
      WEIR_TRY(const auto inner, cache_.load(blocks_, *link));
      WEIR_CHECK(collect_sources(*inner, depth + 1, found));
    } else {
      WEIR_TRY(auto source, source_from(item));
      found.push_back(std::move(source));
    }
  }
  return {};
}

result<std::vector<index_source>> index_reader::sources(const index_entry& entry) {
  const auto* list = entry.node->find(index_key::source);
  if (list == nullptr)
    return malformed_index("an entry has no __source");
  std::vector<index_source> found;
  WEIR_CHECK(collect_sources(*list, 0, found));
  if (entry.kind != entry_kind::file)
    return found;
  std::uint64_t covered = 0;
  const bool in_order = std::ranges::all_of(found, [&covered](const index_source& part) {
    return !part.node.empty() && std::exchange(covered, part.offset + part.length) == part.offset;
  });
  if (!in_order || covered != entry.size)
    return malformed_index("the sources of a file do not cover it");
  return found;
}

bool matches_pattern(const std::string& pattern, const std::string& path) {
  if (pattern.find_first_of("*?[") == std::string::npos)
    return ascii_lower(path).find(ascii_lower(pattern)) != std::string::npos;
  const char* text = pattern.find('/') == std::string::npos ? name_of(path).data() : path.c_str();
  return ::fnmatch(pattern.c_str() + (pattern.starts_with('/') ? 1 : 0), text, FNM_CASEFOLD) == 0;
}

} // namespace weir::datasets
