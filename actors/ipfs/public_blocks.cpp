#include "actors/ipfs/public_blocks.hpp"

#include "actors/ipfs/public_links.hpp"
#include "actors/ipfs/routing/public_entries.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "storage/ipld/links.hpp"

namespace weir {

namespace {

constexpr const char* roots_of_block_table = "public-blocks";      // (multihash, codec, root) → nothing
constexpr const char* blocks_of_root_table = "public-root-blocks"; // (root, block) → nothing
constexpr const char* indexed_roots_table = "public-indexed";      // root → `index_finished` or nothing
constexpr const char* index_finished = "finished";
constexpr std::size_t max_cached_roots = 4096, max_extended_roots = 16;

using public_block_key = std::tuple<std::string, std::uint64_t, cid>;

std::string multihash_of(const cid& block) {
  return std::string{as_text(block.multihash())};
}

void put_index_rows(std::vector<records::local_mutation>& rows, const cid& root, const cid& block,
                    const std::optional<std::string>& value) {
  rows.push_back(
      {roots_of_block_table, records::encode_key(public_block_key{multihash_of(block), block.codec(), root}), value});
  rows.push_back({blocks_of_root_table, records::encode_key(std::tuple{root, block}), value});
}

/// Includes the links of inline nodes, which no reader asks for.
result<std::vector<cid>> links_through_inline_nodes(const cid& block, bytes_view data) {
  std::vector<cid> links;
  WEIR_CHECK(links_of(block, data, links));
  for (std::size_t i = 0; i < links.size(); ++i)
    if (const auto link = links[i]; link.hash_code() == hash_code::identity)
      WEIR_CHECK(links_of(link, link.digest(), links));
  return links;
}

/// The roots of public DAGs that are the block or are known to contain it.
result<std::vector<cid>> public_dags_with(const records::record_store& records, const cid& block) {
  std::vector<cid> roots;
  const auto state = records.snapshot();
  const auto add_if_public = [&](const cid& root) -> status {
    WEIR_TRY(const bool is_public, routing::is_public_dag(*state, root));
    if (is_public && std::ranges::count(roots, root) == 0)
      roots.push_back(root);
    return {};
  };
  WEIR_CHECK(add_if_public(as_version_1(block)));
  status added;
  WEIR_CHECK(records.local_scan(roots_of_block_table, {records::encode_prefix(multihash_of(block), block.codec()), {}},
                                [&](std::string_view key, std::string_view) {
                                  if (const auto parts = records::decode_key<public_block_key>(key))
                                    added = add_if_public(std::get<2>(*parts));
                                  return added && roots.size() < max_extended_roots;
                                }));
  if (!added)
    return added.error();
  return roots;
}

} // namespace

bool public_blocks::contains(const cid& block) const {
  return is_indexed(records::encode_prefix(multihash_of(block))) || extent_of_root(block) != extent::none;
}

bool public_blocks::contains_dag(const cid& block) const {
  if (block.codec() == codec::raw)
    return contains(block);
  return is_indexed(records::encode_prefix(multihash_of(block), block.codec())) || extent_of_root(block) == extent::dag;
}

bool public_blocks::is_indexed(const std::string& prefix) const {
  bool found = false;
  (void)records_->local_scan(roots_of_block_table, {prefix, {}}, [&](std::string_view key, std::string_view) {
    const auto parts = records::decode_key<public_block_key>(key);
    found = parts && extent_of_root(std::get<2>(*parts)) == extent::dag;
    return !found;
  });
  return found;
}

public_blocks::extent public_blocks::extent_of_root(const cid& root) const {
  const auto head = records_->head();
  {
    const std::lock_guard lock{mutex_};
    if (const auto known = cached_.find(root); known != cached_.end() && cached_at_ == head)
      return known->second;
  }
  const auto state = records_->snapshot();
  const auto declared = find_public_roots(*state, root);
  if (!declared)
    return extent::none;
  auto widest = extent::none;
  for (const auto& record : *declared)
    widest = std::max(widest, record.value.recursive ? extent::dag : extent::block);
  const std::lock_guard lock{mutex_};
  if (std::exchange(cached_at_, state->at()) != state->at() || cached_.size() >= max_cached_roots)
    cached_ = {};
  return cached_[root] = widest;
}

status public_index::add(const cid& root, const std::vector<cid>& blocks) {
  std::vector<records::local_mutation> rows{{indexed_roots_table, records::encode_key(root), std::string{}}};
  for (const auto& block : blocks)
    put_index_rows(rows, root, block, std::string{});
  return records_.local_write(rows, records::durability::lazy);
}

status public_index::finish(const cid& root) {
  const records::local_mutation mark{indexed_roots_table, records::encode_key(root), index_finished};
  return records_.local_write({&mark, 1}, records::durability::lazy);
}

result<bool> public_index::is_finished(const cid& root) const {
  WEIR_TRY(const auto mark, records_.local_find(indexed_roots_table, records::encode_key(root)));
  return mark == index_finished;
}

result<bool> public_index::remove(const cid& root, std::size_t limit, std::string& cursor) {
  std::vector<records::local_mutation> rows;
  std::size_t count = 0;
  WEIR_CHECK(records_.local_scan(blocks_of_root_table, {records::encode_prefix(root), cursor},
                                 [&](std::string_view key, std::string_view) {
                                   if (const auto parts = records::decode_key<std::tuple<cid, cid>>(key))
                                     put_index_rows(rows, root, std::get<1>(*parts), std::nullopt);
                                   cursor = key;
                                   return ++count < limit;
                                 }));
  const bool done = count < limit;
  rows.push_back({indexed_roots_table, records::encode_key(root), done ? std::nullopt : std::optional{std::string{}}});
  WEIR_CHECK(records_.local_write(rows, records::durability::lazy));
  return done;
}

result<std::vector<cid>> public_index::roots() const {
  std::vector<cid> found;
  WEIR_CHECK(records_.local_scan(indexed_roots_table, {}, [&](std::string_view key, std::string_view) {
    if (auto root = records::decode_key<cid>(key))
      found.push_back(*std::move(root));
    return true;
  }));
  return found;
}

status index_public_links(records::record_store& records, const cid& block, bytes_view data) {
  WEIR_TRY(const auto links, links_through_inline_nodes(block, data));
  if (links.empty())
    return {};
  WEIR_TRY(const auto roots, public_dags_with(records, block));
  public_index index{records};
  for (const auto& root : roots) {
    WEIR_TRY(const bool finished, index.is_finished(root));
    if (finished)
      continue;
    auto unlisted = links; // so that repeated requests cause no writes
    std::erase_if(unlisted, [&](const cid& link) {
      const auto row = records.local_find(blocks_of_root_table, records::encode_key(std::tuple{root, link}));
      return row && row->has_value();
    });
    if (!unlisted.empty())
      WEIR_CHECK(index.add(root, unlisted));
  }
  return {};
}

} // namespace weir
