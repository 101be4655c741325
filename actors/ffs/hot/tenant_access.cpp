#include "actors/ffs/hot/tenant_access.hpp"

#include "actors/ipfs/public_blocks.hpp"
#include "actors/model/ffs/options.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "actors/store/retrieval/block_search.hpp"
#include "messages/types/ffs.hpp"
#include "storage/hash/cid_names.hpp"

namespace weir::ffs {

namespace {

/// The contents with this CID in either version, including removed ones.
result<std::vector<content>> contents_with_root(const records::reader& state, const cid& root) {
  std::vector<content> found;
  for (const auto& name : names_of(root)) {
    WEIR_TRY(const auto keys, state.keys<records::cid_contents>(name));
    for (const auto& key : keys) {
      WEIR_TRY(auto each, state.get<content>(std::get<1>(key)));
      found.push_back(std::move(each.value));
    }
  }
  return found;
}

} // namespace

result<bool> is_open_to_tenant(const std::shared_ptr<records::record_store>& records, const instance_id& tenant,
                               const cid& root) {
  const auto state = records->snapshot();
  WEIR_TRY(const auto entry, state->find<cid_entry>({tenant, root}));
  if (entry && entry->value.hot.enabled && entry->value.hot.layer == own_layer)
    return true;
  WEIR_TRY(const auto contents, contents_with_root(*state, root));
  for (const auto& c : contents)
    if (!c.unverified && c.owner == owner_of(tenant))
      return true;
  return public_blocks{records}.contains_dag(root);
}

status check_tenant_dag(const std::shared_ptr<records::record_store>& records, block_source& blocks,
                        const instance_id& tenant, const cid& root, const std::function<status()>& go_on) {
  WEIR_TRY(const bool is_open, is_open_to_tenant(records, tenant, root));
  if (is_open)
    return {};
  const public_blocks published{records};
  const auto own = owner_of(tenant);
  const search_scope scope{.owner = own, .instance = tenant, .also = [&own](const owner_id& of) { return of == own; }};
  bytes block;
  return walk_dag(root, [&](const cid& id, std::vector<cid>& links) -> status {
    WEIR_CHECK(go_on());
    if (id.hash_code() != hash_code::identity && !published.contains(id)
        && !is_public_unpinned(*records, id).value_or(false)) {
      block_search search{records, scope, id};
      if (!search.run(blocks) || !search.found())
        return block_not_found(id);
      if (search.found_by_link()) // its holder has everything below it too
        return {};
    }
    if (id.codec() == codec::raw)
      return {};
    WEIR_CHECK(blocks.get(id, block));
    return links_of(id, block, links);
  });
}

status check_tenant_import(const std::shared_ptr<records::record_store>& records, const instance_id& tenant,
                           const cid& root) {
  auto refusal =
      fail(errc::forbidden, "The deals of this CID cannot be imported. Stage the data instead.", root.text());
  if (root.hash_code() == hash_code::identity) // the label of shared pieces is one, and its links could name any block
    return refusal;
  WEIR_TRY(const bool is_open, is_open_to_tenant(records, tenant, root));
  if (is_open)
    return {};
  const auto state = records->snapshot();
  WEIR_TRY(const auto contents, contents_with_root(*state, root));
  for (const auto& c : contents)
    if (instance_of(c.owner).value.empty())
      return refusal;
  if (!contents.empty()) // an instance's: the import gets only what is in the deal's plain piece, which is public
    return {};
  WEIR_TRY(const auto holders, holders_of_block(*records, root, {}, 1));
  WEIR_TRY(const auto places, block_index{records}.find(root));
  return holders.empty() && places.empty() ? status{} : refusal;
}

} // namespace weir::ffs
