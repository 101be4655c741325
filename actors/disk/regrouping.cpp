#include "actors/disk/regrouping.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/group_settlement.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Writes the contents into groups, and returns those that no group has taken.
result<std::set<content_id>> try_grouping(const records::reader& state, std::span<const stored<content>> contents,
                                          std::size_t min_members, transaction_builder& t) {
  t = {};
  for (const auto& c : contents)
    records::write_loose(t, c);
  WEIR_TRY(const auto sets, records::group_contents(state, t, {.min_members = min_members, .join_existing = true}));
  std::set<content_id> loose;
  for (const auto& set : sets)
    if (!set.is_group())
      loose.insert(set.sample.id);
  return loose;
}

/// Whether existing groups take the first `count` members of the set.
result<bool> try_merging(const records::reader& state, const content_set& set, std::size_t count,
                         transaction_builder& t) {
  WEIR_TRY(const auto members, records::members_of(state, set, count));
  WEIR_TRY(const auto left, try_grouping(state, members, SIZE_MAX, t));
  return left.empty();
}

} // namespace

result<transaction_builder> group_loose_contents(const records::reader& state, const cid& piece_id, content_id& after) {
  std::vector<stored<content>> contents;
  std::size_t visited = 0;
  const auto from = after;
  const auto take = [&](const content_set& set, std::uint32_t) {
    after = set.sample.id;
    if (records::has_groupable_fields(set.sample))
      contents.push_back({set.sample, set.rev});
    return ++visited < max_regrouped_contents;
  };
  WEIR_TRY(const bool has_ended, each_loose_content(state, piece_id, from, take));
  if (has_ended)
    after = {};
  constexpr auto min_members = records::grouping{}.min_members;
  transaction_builder t;
  WEIR_TRY(const auto left, try_grouping(state, contents, min_members, t));
  if (std::erase_if(contents, [&left](const auto& c) { return left.contains(c.value.id); }) > 0)
    WEIR_CHECK(try_grouping(state, contents, min_members, t));
  return t;
}

result<transaction_builder> merge_small_group(const records::reader& state, const cid& piece_id) {
  std::vector<content_set> groups;
  const auto has_room = [&state](const content& shared) {
    const auto totals = records::totals_of_group(state, shared.group);
    return !totals || totals->count < records::max_group_members; // the scan reads an admitted group again, and fails
  };
  WEIR_CHECK(records::each_set_of_piece_if(state, piece_id, has_room, [&groups](content_set set) {
    if (!set.is_group())
      return false;
    groups.push_back(std::move(set));
    return true;
  }));
  std::ranges::stable_sort(groups, {}, &content_set::count);
  for (auto small = groups.begin(); small != groups.end() && small->count <= max_regrouped_contents; ++small) {
    const auto may_take_it = [&small](const content_set& other) {
      return other.sample.owner == small->sample.owner && other.count + small->count <= records::max_group_members;
    };
    if (std::none_of(small + 1, groups.end(), may_take_it))
      continue;
    transaction_builder t;
    WEIR_TRY(const bool has_equal, try_merging(state, *small, 1, t));
    WEIR_TRY(const bool is_merged, has_equal ? try_merging(state, *small, small->count, t) : result<bool>{false});
    if (is_merged)
      return t;
  }
  return transaction_builder{};
}

result<transaction_builder> merge_waiting_sets(const records::reader& state, const bucket_id& id) {
  constexpr std::size_t min_sets = 16, max_small_set = max_regrouped_contents / min_sets;
  WEIR_TRY(const auto open, state.find<bucket>(id));
  if (!open || open->value.ready != bucket_ready::open)
    return transaction_builder{};
  std::vector<stored<content>> contents;
  std::size_t sets = 0;
  WEIR_CHECK(records::each_set_of_bucket(state, id, [&](const content_set& set) -> result<bool> {
    if (set.count > max_small_set || set.sample.state != content_state::in_bucket
        || !records::has_groupable_fields(set.sample))
      return true;
    WEIR_TRY(auto members, records::members_of(state, set));
    std::ranges::move(members, std::back_inserter(contents));
    ++sets;
    return contents.size() + max_small_set <= max_regrouped_contents;
  }));
  if (sets < min_sets)
    return transaction_builder{};
  transaction_builder t;
  for (const auto& c : contents)
    records::write_loose(t, c);
  WEIR_TRY(const auto merged, records::group_contents(state, t));
  return 2 * merged.size() <= sets ? std::move(t) : transaction_builder{};
}

result<transaction_builder> remove_empty_groups(const records::reader& state) {
  std::vector<group_id> empty;
  WEIR_CHECK(state.scan_raw(table_id::content_groups, {}, [&](std::string_view key, std::string_view, revision) {
    group_id id{std::string{key}};
    if (const auto edits = state.find_raw(table_id::group_edits, key); edits && !*edits) // no member has left it
      return true;
    bool has_member = false;
    const auto scanned =
        state.scan_raw(table_id::group_members, {records::encode_prefix(id), {}},
                       [&has_member](std::string_view, std::string_view, revision) { return !(has_member = true); });
    if (scanned && !has_member)
      empty.push_back(std::move(id));
    return empty.size() < max_regrouped_contents;
  }));
  transaction_builder t;
  for (const auto& id : empty) {
    WEIR_TRY(const auto group, state.get<records::content_group>(id));
    WEIR_TRY(const auto edits, state.find_raw(table_id::group_edits, id.value));
    t.must(table_id::group_edits, id.value, precondition::rule::unchanged, edits ? edits->rev : revision{});
    t.remove(group).mutate(table_id::group_edits, id.value, std::nullopt);
  }
  return t;
}

} // namespace weir
