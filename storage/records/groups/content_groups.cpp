// Reads and changes sets. grouping.cpp creates groups, and group_settlement.cpp handles the members that leave them.
#include "storage/records/groups/content_groups.hpp"

#include "storage/records/content_order.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/group_expansion.hpp"
#include "storage/records/groups/set_counts.hpp"

namespace weir::records {

namespace {

constexpr std::string_view group_key_prefix = "group/";

/// Calls `visit` with each stored key of the index in the range. Returns false if `visit` has stopped the scan.
template <class Index, class Visit>
result<bool> each_stored_key(const reader& state, const scan_range& range, const Visit& visit) {
  result<bool> more = true;
  WEIR_CHECK(state.scan_raw(Index::id, range, [&](std::string_view key, std::string_view, revision) {
    if (const auto parsed = decode_key<typename Index::key_type>(key))
      more = visit(*parsed);
    else
      more = fail(errc::corrupt, "An index contains an invalid key.", describe(Index::id, key));
    return more.ok() && *more;
  }));
  return more;
}

bool passes(content_group& group, const group_filter& wanted) {
  group.shared.group = group.id;
  return wanted(group.shared);
}

result<bool> visit_group(const reader& state, const group_id& group, const set_visitor& visit,
                         const group_filter& wanted = {}) {
  if (wanted) {
    WEIR_TRY(auto record, state.find<content_group>(group));
    if (!record || !passes(record->value, wanted))
      return true;
  }
  WEIR_TRY(auto set, find_set(state, group));
  return set ? visit(*std::move(set)) : result<bool>{true};
}

template <class Index>
status each_loose_in(const reader& state, const std::string& prefix, const set_visitor& visit) {
  content_id previous; // a content can have several parts in one piece
  WEIR_CHECK(each_stored_key<Index>(state, {prefix, {}}, [&](const auto& key) -> result<bool> {
    const auto& id = std::get<content_id>(key);
    if (std::exchange(previous, id) == id)
      return true;
    WEIR_TRY(auto found, state.find<content>(id));
    if (!found || !found->value.group.value.empty())
      return true;
    return visit(loose_set(*std::move(found)));
  }));
  return {};
}

template <class LooseIndex>
status each_indexed_set(const reader& state, const std::string& kind, const std::string& value,
                        const std::string& loose_prefix, const set_visitor& visit, const group_filter& wanted = {}) {
  const auto visit_key = [&](const group_index::key_type& key) {
    return visit_group(state, std::get<2>(key), visit, wanted);
  };
  WEIR_TRY(const bool more, each_stored_key<group_index>(state, {encode_prefix(kind, value), {}}, visit_key));
  return more ? each_loose_in<LooseIndex>(state, loose_prefix, visit) : status{};
}

template <class Key>
result<std::vector<content_set>> collect_sets(status (*each)(const reader&, const Key&, const set_visitor&),
                                              const reader& state, const Key& key) {
  std::vector<content_set> sets;
  WEIR_CHECK(each(state, key, [&sets](content_set set) -> result<bool> {
    sets.push_back(std::move(set));
    return true;
  }));
  return sets;
}

content_group group_record_of(const content_set& set, const content& sample) {
  content_group group{set.group(), shared_part(sample), set.group_piece};
  auto& life = group.shared.life;
  std::copy_n(set.group_life.begin(), std::min(life.size(), set.group_life.size()), life.begin());
  return group;
}

} // namespace

std::string content_set::key() const {
  return set_key(sample);
}

std::string set_key(const content& c) {
  return c.group.value.empty() ? c.id.value : set_key(c.group);
}

std::string set_key(const group_id& group) {
  return std::string{group_key_prefix} + group.value;
}

group_id group_of_key(std::string_view key) {
  return key.starts_with(group_key_prefix) ? group_id{std::string{key.substr(group_key_prefix.size())}} : group_id{};
}

content_set loose_set(stored<content> c) {
  content_set set{{}, c.rev, 1, c.value.size, c.value.dag_size, c.value.blocks, c.value.files};
  set.sample = std::move(c.value);
  return set;
}

result<std::optional<content_set>> find_set(const reader& state, std::string_view key) {
  if (const auto group = group_of_key(key); !group.value.empty())
    return find_set(state, group);
  WEIR_TRY(auto found, state.find<content>(content_id{std::string{key}}));
  if (!found)
    return std::optional<content_set>{};
  if (!found->value.group.value.empty())
    return find_set(state, found->value.group);
  return std::optional{loose_set(*std::move(found))};
}

result<std::optional<content_set>> find_set(const reader& state, const group_id& group) {
  WEIR_TRY(auto record, state.find<content_group>(group));
  if (!record)
    return std::optional<content_set>{};
  WEIR_TRY(const auto first, ids_in_group(state, group, 1));
  if (first.empty())
    return std::optional<content_set>{};
  WEIR_TRY(auto sample, state.get<content>(first.front()));
  WEIR_TRY(const auto totals, totals_of_group(state, group));
  WEIR_TRY(const auto edited, state.find_raw(table_id::group_edits, group.value));
  return std::optional{content_set{std::move(sample.value), record->rev, totals.count, totals.size, totals.dag_size,
                                   totals.blocks, totals.files, std::move(record->value.piece),
                                   edited ? edited->rev : revision{}, std::move(record->value.shared.life)}};
}

status each_loose_set(const reader& state, const set_visitor& visit) {
  return each_loose_in<bucket_contents>(state, {}, visit);
}

status each_set_if(const reader& state, const group_filter& wanted, const set_visitor& visit) {
  result<bool> more = true;
  WEIR_CHECK(state.each<content_group>([&](stored<content_group> group) {
    if (!wanted || passes(group.value, wanted))
      more = visit_group(state, group.value.id, visit);
    return more.ok() && *more;
  }));
  if (!more)
    return more.error();
  return *more ? each_loose_set(state, visit) : status{};
}

status each_set(const reader& state, const set_visitor& visit) {
  return each_set_if(state, {}, visit);
}

status each_set_of_piece_if(const reader& state, const cid& piece, const group_filter& wanted,
                            const set_visitor& visit) {
  return each_indexed_set<piece_contents>(state, group_index::by_piece, encode_key(piece), encode_prefix(piece), visit,
                                          wanted);
}

status each_set_of_piece(const reader& state, const cid& piece, const set_visitor& visit) {
  return each_set_of_piece_if(state, piece, {}, visit);
}

status each_set_of_bucket(const reader& state, const bucket_id& bucket, const set_visitor& visit) {
  return each_indexed_set<bucket_contents>(state, group_index::by_bucket, bucket.value, encode_prefix(bucket), visit);
}

status each_set_of_owner(const reader& state, const owner_id& owner, const set_visitor& visit) {
  return each_indexed_set<content_order>(state, group_index::by_owner, owner.value,
                                         encode_prefix(content_order::of_owner(owner)), visit);
}

result<std::vector<content_set>> sets_of_piece(const reader& state, const cid& piece) {
  return collect_sets(each_set_of_piece, state, piece);
}

result<std::vector<content_set>> sets_of_bucket(const reader& state, const bucket_id& bucket) {
  return collect_sets(each_set_of_bucket, state, bucket);
}

result<std::vector<content_set>> sets_of_owner(const reader& state, const owner_id& owner) {
  return collect_sets(each_set_of_owner, state, owner);
}

result<std::vector<content_id>> member_ids(const reader& state, const content_set& set, std::size_t limit,
                                           const content_id& after) {
  if (set.is_group())
    return ids_in_group(state, set.group(), limit, after);
  return limit > 0 && after < set.sample.id ? std::vector{set.sample.id} : std::vector<content_id>{};
}

result<std::vector<stored<content>>> members_of(const reader& state, const content_set& set, std::size_t limit,
                                                const content_id& after) {
  WEIR_TRY(const auto ids, member_ids(state, set, limit, after));
  std::vector<stored<content>> members;
  members.reserve(ids.size());
  for (const auto& id : ids) {
    WEIR_TRY(auto member, state.get<content>(id));
    members.push_back(std::move(member));
  }
  return members;
}

void require_unchanged(transaction_builder& t, const content_set& set) {
  using enum precondition::rule;
  if (!set.is_group()) {
    t.must(table_id::contents, set.sample.id.value, unchanged, set.rev);
    return;
  }
  t.must(table_id::content_groups, set.group().value, unchanged, set.rev);
  t.must(table_id::group_edits, set.group().value, set.members_rev.value == 0 ? absent : unchanged, set.members_rev);
}

void update_set(transaction_builder& t, const content_set& set, const content& changed) {
  require_unchanged(t, set);
  if (!set.is_group()) {
    t.put(changed, &set.sample);
    return;
  }
  const auto before = group_record_of(set, set.sample);
  t.put(group_record_of(set, changed), &before);
}

void say_for_set(transaction_builder& t, const content_set& set, event_kind kind, facts fields) {
  event e{kind, set.sample.id.value, set.sample.owner, std::move(fields)};
  t.say(set.is_group() ? event_for_group(std::move(e), set.group()) : std::move(e));
}

void write_loose(transaction_builder& t, const stored<content>& c) {
  auto loose = c.value;
  loose.group = {};
  t.update(c, loose);
}

} // namespace weir::records
