#include "actors/ipfs/readable_blocks.hpp"

#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "actors/store/retrieval/block_search.hpp"
#include "messages/types/ffs.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/links.hpp"
#include "storage/ipld/memory_blocks.hpp"

namespace weir {

namespace {

constexpr std::size_t max_remembered_links = 1 << 19;
/// A failed search can read 64 MiB. After this many, only the ledger is consulted.
constexpr std::size_t max_failed_searches = 32;

} // namespace

readable_blocks::right readable_blocks::right_to(const cid& id) {
  if (!blocks_.has(id))
    return right::none;
  if (below_own_.erase(id) > 0)
    return right::dag;
  if (is_operator_ || published_.contains(id) || has_unpinned(*records_, user_, id).value_or(false)
      || is_public_unpinned(*records_, id).value_or(false))
    return right::block;
  block_search search{records_, {user_, ffs::instance_of(user_), false}, id};
  memory_blocks no_blocks;
  (void)search.run(failed_searches_ < max_failed_searches ? static_cast<block_source&>(blocks_) : no_blocks);
  if (!search.found()) {
    ++failed_searches_;
    return right::none;
  }
  return search.found_by_link() ? right::dag : right::block;
}

status readable_blocks::read(const cid& id, bytes& out) {
  const auto granted = right_to(id);
  if (granted == right::none)
    return block_not_found(id);
  WEIR_CHECK(blocks_.get(id, out));
  if (std::vector<cid> links;
      granted == right::dag && below_own_.size() < max_remembered_links && links_of(id, out, links))
    below_own_.insert(links.begin(), links.end());
  return {};
}

result<std::uint64_t> readable_blocks::measure(const cid& id) {
  if (right_to(id) == right::none)
    return block_not_found(id);
  return blocks_.size_of(id);
}

status readable_blocks::check_dag(const cid& root, const std::function<status()>& go_on) {
  bytes block;
  return walk_dag(root, [&](const cid& id, std::vector<cid>& links) -> status {
    WEIR_CHECK(go_on());
    if (id.codec() == codec::raw) {
      WEIR_TRY([[maybe_unused]] const auto size, size_of(id));
      return {};
    }
    WEIR_CHECK(get(id, block));
    return links_of(id, block, links);
  });
}

result<bool> is_private_content(const std::shared_ptr<records::record_store>& records, const owner_id& user,
                                bool is_operator, const cid& root) {
  const public_blocks published{records};
  if (published.contains_dag(root))
    return false;
  const auto state = records->snapshot();
  const auto is_kept = [&](const content& c) {
    return c.state != content_state::removed && (is_operator || c.owner == user);
  };
  bool is_root = false;
  for (const auto& name : names_of(root)) {
    WEIR_TRY(const auto keys, state->keys<records::cid_contents>(name));
    for (const auto& key : keys) {
      WEIR_TRY(const auto found, state->get<content>(std::get<1>(key)));
      if (is_kept(found.value))
        return true;
      is_root = true;
    }
  }
  if (is_root) // that explains its place in a piece
    return false;
  WEIR_TRY(const auto places, block_index{records}.find(root));
  for (const auto& place : places) {
    WEIR_TRY(const auto keys, state->keys<records::piece_contents>(place.piece));
    for (const auto& key : keys) {
      WEIR_TRY(const auto found, state->find<content>(std::get<1>(key)));
      if (found && is_kept(found->value) && !found->value.local && !published.contains_dag(found->value.cid))
        return true;
    }
  }
  return false;
}

} // namespace weir
