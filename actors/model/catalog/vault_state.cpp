#include "actors/model/catalog/vault_state.hpp"

#include "actors/model/catalog/catalog_state.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "messages/types/text.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/sync_run_table.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

constexpr std::size_t max_gaps = 10;

std::uint64_t named_run_of(const vault& record, const collection_id& id) {
  const auto found = std::ranges::find(record.runs, id, &vault_run::collection);
  return found == record.runs.end() ? 0 : found->number;
}

/// Every change of an entry writes its collection's record.
result<std::string> gap_in_collection(const records::reader& state, const vault& record,
                                      const records::stored<collection>& parent) {
  std::optional<records::stored<sync_run>> newest;
  const auto take = [&newest](records::stored<sync_run> row) {
    if (row.value.outcome.reached_end)
      newest = std::move(row);
    return !newest;
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(parent.value.id), {}}));
  const auto& name = parent.value.name;
  if (newest && newest->value.outcome.lacked_room)
    return "the files of " + name + " that its newest run left out, because the node's disk was full";
  if (newest && newest->rev > record.through && !newest->value.thinned && !newest->value.is_altered
      && named_run_of(record, parent.value.id)
             < (newest->value.same_as != 0 ? newest->value.same_as : newest->value.number))
    return "the newest run of " + name;
  return parent.rev > record.through ? "the latest changes of " + name : std::string{};
}

result<std::uint64_t> count_lacking_pieces(const records::reader& state, const vault& record) {
  WEIR_TRY(const auto all, state.list<piece>());
  std::uint64_t count = 0;
  for (const auto& row : all) {
    if (row.value.state == piece_state::retired)
      continue;
    WEIR_TRY(const auto file, state.find<stored_piece>({row.value.cid, record.name}));
    WEIR_TRY(const bool is_lacking,
             file ? file->value.is_damaged || !file->value.is_named : takes_piece(state, record, row.value));
    count += is_lacking ? 1 : 0;
  }
  return count;
}

} // namespace

// The newest head can be minutes old, so the node's clock is the better one while it agrees.
std::optional<unix_ms> trusted_time(const domain& env) {
  constexpr std::int64_t max_disagreement_ms = 24 * 3'600'000;
  const auto wall = env.world.wall();
  if (!env.has_chain())
    return wall;
  const auto head = env.chain_time();
  return head && std::abs(wall.value - head->value) <= max_disagreement_ms ? wall : head;
}

result<bool> takes_piece(const records::reader& state, const vault& record, const piece& p) {
  WEIR_TRY(const bool is_of_dataset, datasets::is_unindexed_piece(state, p.cid));
  return (p.encrypted || record.allows_plain) && !is_of_dataset;
}

result<bool> has_unpacked_data(const records::reader& state) {
  bool found = false;
  WEIR_CHECK(state.each<bucket>([&found](const records::stored<bucket>& row) {
    found = row.value.state == bucket_state::init && row.value.count != 0 && row.value.every == 0;
    return !found;
  }));
  if (found)
    return true;
  WEIR_CHECK(records::each_set_of_bucket(state, {}, [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(found, set.sample.use == content_use::promise ? awaits_packing(state, set.sample) : result<bool>{false});
    return !found;
  }));
  return found;
}

result<std::vector<std::string>> find_gaps(const records::reader& state, const vault& record) {
  std::vector<std::string> gaps;
  WEIR_TRY(const auto missing, count_lacking_pieces(state, record));
  if (missing != 0)
    gaps.push_back(std::to_string(missing) + (missing == 1 ? " piece" : " pieces"));
  if (record.through == revision{}) {
    gaps.emplace_back("a current catalog");
    return gaps;
  }
  WEIR_TRY(const bool has_unpacked, has_unpacked_data(state));
  if (has_unpacked)
    gaps.emplace_back("data that is not packed yet");
  WEIR_TRY(const auto all, state.list<collection>());
  for (auto parent = all.begin(); parent != all.end() && gaps.size() < max_gaps; ++parent) {
    WEIR_TRY(auto gap, gap_in_collection(state, record, *parent));
    if (!gap.empty())
      gaps.push_back(std::move(gap));
  }
  return gaps;
}

result<catalog_reach> reach_of_vaults(const records::reader& state) {
  WEIR_TRY(auto all, state.list<vault>());
  const auto shares_disk = [](const auto& row) { return !row.value.shares_disk.empty(); };
  if (!std::ranges::all_of(all, shares_disk))
    std::erase_if(all, shares_disk);
  WEIR_TRY(const auto history, state.find<catalog_state>(catalog_state::key));
  catalog_reach found{history ? history->value.recovered_at : revision{}}; // a second recovery repeats the first
  for (const auto& row : all)
    found = {std::max(found.through, row.value.through), std::max(found.time, row.value.written)};
  return found;
}

result<std::string> holders_of_run(const records::reader& state, const collection_id& id, std::uint64_t number) {
  WEIR_TRY(const auto all, state.list<vault>());
  std::vector<std::string> holders, others;
  for (const auto& row : all)
    (row.value.shares_disk.empty() && named_run_of(row.value, id) >= number ? holders : others)
        .push_back(row.value.name);
  return join_with(holders.empty() ? others : holders, " and ");
}

} // namespace weir::vaults
