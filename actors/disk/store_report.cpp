#include "actors/disk/store_report.hpp"

#include "actors/disk/car_check.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/encryption/seed_check.hpp"
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/pieces/pack_swap.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/stored_copies.hpp"
#include "actors/store/local_store/losses.hpp"
#include "storage/ipld/links.hpp"
#include "storage/records/leveldb/other_databases.hpp"
#include "storage/records/tables.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::size_t named_of_each = 1000;

status find_missing(block_store& blocks, const content& c, const store_check_options& o, store_report& out) {
  bytes block;
  std::size_t named = 0;
  auto open = [&](const cid& id, std::vector<cid>& links) -> status {
    if (o.go_on)
      WEIR_CHECK(o.go_on());
    const std::shared_lock no_swap{pack_swap_mutex};
    bool leaf = id.codec() == codec::raw;
    if (leaf && blocks.has(id))
      return {};
    auto got = leaf ? status{block_not_found(id)} : static_cast<block_source&>(blocks).get(id, block);
    if (got)
      return links_of(id, block, links);
    if (got.error().code != errc::not_found && got.error().code != errc::corrupt)
      return got;
    if (named++ < named_of_each)
      out.missing.push_back({id, c.id, c.name});
    return {};
  };
  auto walked = walk_dag(c.cid, open);
  if (walked || walked.error().code == errc::cancelled || walked.error().code == errc::io)
    return walked;
  out.missing.push_back({c.cid, c.id, c.name});
  return {};
}

/// A member of a cluster has only some of the local contents.
bool is_on_this_member(const block_store& blocks, const records::record_store& records, const content& c) {
  const auto places = places_of(*records.snapshot(), c.id);
  const auto packs = blocks.packs();
  auto is_attached = [&packs](const placement& at) {
    return std::ranges::any_of(packs, [&](const auto& pack) { return piece_named(pack.file) == at.piece; });
  };
  return holds_block(records, c.id, c.cid).value_or(true) || !places
         || (!places->parts.empty() && std::ranges::all_of(places->parts, is_attached));
}

/// The blocks of a data set's files are not in the block store.
result<bool> is_dataset_car(const records::reader& state, const content& c) {
  WEIR_TRY(const auto mark, datasets::managed_content(state, c.id));
  return mark && !mark->is_index;
}

status find_lost(const records::record_store& records, store_report& out) {
  WEIR_TRY(auto lost, lost_copies(records));
  auto state = records.snapshot();
  for (auto& copy : lost)
    if (auto c = state->find<content>(copy.content);
        c && *c && !(*c)->value.local && (*c)->value.state != content_state::removed)
      out.missing.push_back({copy.piece, copy.content, (*c)->value.name});
  return {};
}

/// A pin has no content, so it is named by its root.
status find_incomplete_pins(const block_store& blocks, const records::record_store& records, store_report& out) {
  WEIR_TRY(const auto holders, pin_holders(records));
  for (const auto& holder : holders) {
    const std::shared_lock no_swap{pack_swap_mutex};
    WEIR_TRY(const auto missing, missing_blocks_of(records, blocks, holder, named_of_each));
    WEIR_TRY(const auto pinned, pin_of_holder(records, holder));
    for (const auto& id : pinned ? missing : std::vector<cid>{})
      out.missing.push_back({id, content_id{pinned->cid.text()}, holder_text(holder)});
  }
  return {};
}

} // namespace

/// Blocks are not all of a piece: no provider takes one whose index, or what lies between the blocks, is damaged.
status compare_pieces(const block_store& blocks, const records::reader& state, const store_check_options& o,
                      const piece_keys& keys, store_report& out) {
  auto& bad = out.blocks.unreadable;
  for (auto& pack : blocks.packs()) {
    auto id = piece_named(pack.file);
    if (!id || std::find(bad.begin(), bad.end(), pack.file) != bad.end())
      continue;
    auto p = state.find<piece>(*id);
    if (!p || !*p)
      continue;
    auto same = is_undamaged_piece(pack.file, (*p)->value, o.go_on, keys);
    if (!same && same.error().code == errc::cancelled)
      return same.error();
    if (!same || !*same)
      bad.push_back(pack.file);
  }
  return {};
}

bool store_report::whole() const {
  return missing.empty() && records.empty() && !seed.any() && blocks.unreadable.empty()
         && std::all_of(blocks.damaged.begin(), blocks.damaged.end(), [&](const cid& id) {
              return std::find(blocks.mended.begin(), blocks.mended.end(), id) != blocks.mended.end();
            });
}

result<store_report> check_whole_store(block_store& blocks, const records::record_store& state,
                                       const store_check_options& o, const domain* member, const piece_keys& keys) {
  store_report out;
  auto of_blocks = o;
  of_blocks.is_needed = [&state](bytes_view multihash) { return is_block_held(state, multihash).value_or(true); };
  WEIR_TRY(out.blocks, blocks.check_all(of_blocks));
  WEIR_TRY(out.records, state.check());
  WEIR_TRY(const auto other_damage, records::check_other_databases(blocks.folder().parent_path()));
  out.records.insert(out.records.end(), other_damage.begin(), other_damage.end());
  if (o.repair)
    WEIR_CHECK(compare_pieces(blocks, *state.snapshot(), o, keys, out));
  WEIR_CHECK(find_lost(state, out));
  if (const auto cars = datasets::check_cars(blocks.folder().parent_path(), state, o, out, member, keys);
      !cars && (cars.error().code == errc::cancelled || out.records.empty()))
    return cars.error();
  status failed;
  const auto is_reported = [&out](const error& e) { return e.code == errc::corrupt && !out.records.empty(); };
  const auto in_cluster = cluster::is_clustered(*state.snapshot());
  if (!in_cluster)
    return is_reported(in_cluster.error()) ? result<store_report>{std::move(out)} : in_cluster.error();
  const bool clustered = *in_cluster;
  auto read = state.snapshot()->each<content>([&](const records::stored<content>& c) {
    if (!failed || !c.value.local || c.value.state == content_state::removed)
      return;
    const auto is_car = is_dataset_car(*state.snapshot(), c.value);
    if (!is_car && !is_reported(is_car.error()))
      failed = is_car.error();
    else if (is_car && !*is_car && (!clustered || is_on_this_member(blocks, state, c.value)))
      failed = find_missing(blocks, c.value, o, out);
  });
  if (!read && !is_reported(read.error()))
    return read.error();
  WEIR_CHECK(failed);
  if (!clustered && out.records.empty()) // a member's tracker fetches what its pins lack
    WEIR_CHECK(find_incomplete_pins(blocks, state, out));
  return out;
}

status finish_store_check(records::record_store& state, const filecoin::keystore* keys, store_report& report) {
  std::ignore = state.remember_check(report.records); // a disk that refuses writes is reported by itself
  if (keys == nullptr)
    return {};
  const auto newest = state.snapshot();
  const auto in_use = seeds_in_use(*newest);
  const auto seed = in_use ? check_seed(*newest, *keys, *in_use) : in_use.error();
  if (seed)
    report.seed = *seed;
  return seed || !report.records.empty() ? status{} : seed.error();
}

} // namespace weir
