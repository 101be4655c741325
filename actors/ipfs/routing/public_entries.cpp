#include "actors/ipfs/routing/public_entries.hpp"

#include "actors/model/ipfs/public_roots.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/links.hpp"
#include "storage/unixfs/data.hpp"

#include <algorithm>

namespace weir::routing {

namespace entry_listing {

constexpr const char* entries_table = "public-entries";   // (root, entry) → nothing
constexpr const char* roots_table = "public-entry-roots"; // root → `complete` or nothing
constexpr const char* complete = "complete";
constexpr std::size_t rows_per_write = 2048;

using entry_key = std::tuple<cid, cid>;

/// Returns the links of a folder or of one of its shards, and none for any other block.
result<std::vector<cid>> folder_links(block_source& blocks, const cid& id) {
  std::vector<cid> links;
  if (id.codec() != codec::dag_pb)
    return links;
  WEIR_TRY(const auto block, blocks.get(id));
  const auto node = decode_dag_pb(block).value_or({});
  const auto data = unixfs::decode(node.data.value_or(bytes{})).value_or({});
  if (data.type == unixfs::data_type::directory || data.type == unixfs::data_type::hamt_shard)
    std::ranges::transform(node.links, std::back_inserter(links), &pb_link::hash);
  return links;
}

status remove_root(records::record_store& store, const cid& root) {
  const records::local_mutation incomplete{roots_table, records::encode_key(root), std::string{}};
  std::string cursor;
  for (bool more = true; more;) {
    std::vector<records::local_mutation> rows;
    WEIR_CHECK(store.local_scan(entries_table, {records::encode_prefix(root), cursor},
                                [&](std::string_view key, std::string_view) {
                                  rows.push_back({entries_table, std::string{key}, std::nullopt});
                                  return rows.size() < rows_per_write;
                                }));
    more = rows.size() == rows_per_write;
    if (more)
      cursor = rows.back().key;
    rows.push_back(more ? incomplete : records::local_mutation{roots_table, incomplete.key, std::nullopt});
    WEIR_CHECK(store.local_write(rows, records::durability::lazy));
  }
  return {};
}

} // namespace entry_listing

result<bool> is_public_dag(const records::reader& state, const cid& root) {
  WEIR_TRY(const auto declared, find_public_roots(state, root));
  return std::ranges::any_of(declared, [](const auto& record) { return record.value.recursive; });
}

result<std::vector<cid>> public_entries::add_root(const cid& root, std::size_t max_returned) const {
  using namespace entry_listing;
  std::vector<cid> found;
  if (root.codec() != codec::dag_pb)
    return found;
  const auto key = records::encode_key(root);
  WEIR_TRY(const auto mark, store->local_find(roots_table, key));
  WEIR_TRY(const bool is_public, mark == complete ? result<bool>{false} : is_public_dag(*store->snapshot(), root));
  if (!is_public)
    return found;
  std::vector<records::local_mutation> rows{{roots_table, key, std::string{}}};
  bool has_gaps = false;
  for (dag_walk walk{root}; walk.next() != nullptr && walk.blocks() <= max_per_root;) {
    if (*stopping)
      return fail(errc::shutting_down, "The node is stopping.");
    const auto id = *walk.next();
    if (id != root && id.hash_code() != hash_code::identity) {
      rows.push_back({entries_table, records::encode_key(entry_key{root, id}), std::string{}});
      if (found.size() < max_returned)
        found.push_back(id);
    }
    if (rows.size() >= rows_per_write)
      WEIR_CHECK(store->local_write(std::exchange(rows, {}), records::durability::lazy));
    const auto links = folder_links(*blocks, id);
    has_gaps = has_gaps || !links;
    if (!walk.opened(links.value_or({}))) // The DAG is too wide or too deep, and would be so again.
      break;
  }
  if (!has_gaps)
    rows.push_back({roots_table, key, std::string{complete}});
  WEIR_CHECK(store->local_write(rows, records::durability::lazy));
  return found;
}

status public_entries::update() const {
  using namespace entry_listing;
  const auto state = store->snapshot();
  std::vector<cid> listed;
  WEIR_CHECK(store->local_scan(roots_table, {}, [&](std::string_view key, std::string_view) {
    if (const auto root = records::decode_key<cid>(key))
      listed.push_back(*root);
    return !*stopping;
  }));
  for (const auto& root : listed) {
    WEIR_TRY(const bool is_public, is_public_dag(*state, root));
    if (!is_public)
      WEIR_CHECK(remove_root(*store, root));
  }
  status outcome;
  WEIR_CHECK(state->each<public_root>([&](const stored<public_root>& root) {
    if (const auto added = add_root(root.value.cid, 0); !added)
      outcome = added.error();
    return outcome && !*stopping;
  }));
  return outcome;
}

status public_entries::each(const records::reader& state,
                            const std::function<void(const cid& root, const cid& entry)>& visit) const {
  using namespace entry_listing;
  cid current;
  result<bool> is_public = false;
  WEIR_CHECK(store->local_scan(entries_table, {}, [&](std::string_view key, std::string_view) {
    if (const auto parts = records::decode_key<entry_key>(key)) {
      const auto& [root, entry] = *parts;
      if (std::exchange(current, root) != root)
        is_public = is_public_dag(state, root);
      if (is_public && *is_public)
        visit(root, entry);
    }
    return is_public.ok() && !*stopping;
  }));
  return is_public ? status{} : is_public.error();
}

} // namespace weir::routing
