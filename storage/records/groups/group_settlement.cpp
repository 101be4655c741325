#include "storage/records/groups/group_settlement.hpp"

#include "storage/records/group_tables.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/groups/group_expansion.hpp"

#include <set>

namespace weir::records {

namespace {

bool writes_table(const transaction& t, table_id table) {
  return std::ranges::find(t.mutations, table, &mutation::table) != t.mutations.end();
}

result<bool> leaves_group_piece(const content_group& group, std::uint32_t part, const mutation& m) {
  if (part != 0)
    return m.value.has_value();
  if (!m.value)
    return !group.piece.empty();
  WEIR_TRY(const auto place, decode<placement>(*m.value));
  return place.piece != group.piece || place.parts != 1;
}

/// Also makes the transaction conflict with one that groups a content by its present placements.
result<std::map<content_id, content>> moved_members(const reader& state, transaction& t) {
  const pending_contents after{state, t};
  std::map<content_id, content> moved;
  stored<content_group> group; // of the previous member
  for (const auto& m : t.mutations) {
    const auto key = m.table == table_id::placements ? decode_key<placement_key>(m.key) : std::nullopt;
    if (!key)
      continue;
    const auto& [id, part] = *key;
    WEIR_TRY(const auto row, after.find_raw(table_id::contents, id.value));
    if (row && after.written(table_id::contents, id.value) == nullptr) {
      WEIR_TRY(auto unchanged, precondition_from(state, table_id::contents, id.value));
      t.preconditions.push_back(std::move(unchanged));
    }
    if (!row || group_of_row(row->value).empty())
      continue;
    if (const group_id own{std::string{group_of_row(row->value)}}; own != group.value.id) {
      WEIR_TRY(group, after.get<content_group>(own));
    }
    WEIR_TRY(const bool leaves, leaves_group_piece(group.value, part, m));
    if (!leaves)
      continue;
    WEIR_TRY(auto member, read_content(after, id.value, row->value, row->rev));
    moved.emplace(id, std::move(member.value));
  }
  return moved;
}

/// The id of a member whose row the transaction does not write; empty if there is none. It passes over the lowest ids,
/// because parallel requests often take the members in that order.
result<std::string> unwritten_member(const reader& state, const pending_contents& after, const std::string& group) {
  constexpr std::size_t max_passed = 32;
  const auto prefix = encode_prefix(group);
  std::string found;
  std::size_t passed = 0;
  WEIR_CHECK(state.scan_raw(group_members::id, {prefix, {}}, [&](std::string_view key, std::string_view, revision) {
    key.remove_prefix(prefix.size());
    if (after.written(table_id::contents, key) != nullptr)
      return true;
    found = key;
    return ++passed < max_passed;
  }));
  return found;
}

/// For each group that is kept, it requires that one member stays. Otherwise the last members could leave in parallel
/// transactions, of which none deletes the group.
result<std::vector<content_group>> emptied_groups(const reader& state, transaction& t) {
  const pending_contents after{state, t};
  std::set<std::string_view> in_use;
  for (const auto& m : t.mutations)
    if (m.table == table_id::contents && m.value)
      in_use.insert(group_of_row(*m.value));
  std::vector<content_group> emptied;
  for (const auto& m : t.mutations) {
    if (m.table != table_id::group_edits || !m.value || in_use.contains(m.key))
      continue;
    WEIR_TRY(const auto remaining, unwritten_member(state, after, m.key));
    if (!remaining.empty()) {
      WEIR_TRY(auto stays, precondition_from(state, table_id::contents, remaining));
      t.preconditions.push_back(std::move(stays));
      continue;
    }
    WEIR_TRY(auto group, after.find<content_group>(group_id{m.key}));
    if (group)
      emptied.push_back(std::move(group->value));
  }
  return emptied;
}

status delete_emptied_groups(const reader& state, transaction& t) {
  WEIR_TRY(const auto emptied, emptied_groups(state, t));
  for (const auto& group : emptied)
    for (const auto table : {table_id::content_groups, table_id::group_edits}) {
      WEIR_TRY(auto unchanged, precondition_from(state, table, group.id.value));
      t.preconditions.push_back(std::move(unchanged));
    }
  transaction_builder builder{std::move(t)};
  for (const auto& group : emptied)
    builder.erase(group).mutate(table_id::group_edits, group.id.value, std::nullopt);
  t = builder.take();
  return {};
}

/// Member rows repeat the owner and the bucket name, so a group cannot change them.
status check_written_group(const reader& state, const std::string& row) {
  WEIR_TRY(const auto group, decode<content_group>(row));
  WEIR_TRY(const auto stored_group, state.find<content_group>(group.id));
  const auto& after = group.shared;
  const auto& before = stored_group ? stored_group->value.shared : after;
  if (has_groupable_fields(after) && after.owner == before.owner && after.bucket_name == before.bucket_name)
    return {};
  return fail(errc::internal, "This change cannot be made to a whole group. Please report this as a bug in Weir.",
              group.id.value);
}

} // namespace

pending_contents::pending_contents(const reader& base, const transaction& t) : base_{base} {
  using enum table_id;
  for (const auto& m : t.mutations)
    if (m.table == contents || m.table == placements || m.table == content_groups || m.table == group_edits
        || m.table == dataset_contents)
      written_[m.table][m.key] = &m;
}

const mutation* pending_contents::written(table_id table, std::string_view key) const {
  const auto rows = written_.find(table);
  if (rows == written_.end())
    return nullptr;
  const auto row = rows->second.find(key);
  return row == rows->second.end() ? nullptr : row->second;
}

result<std::optional<raw_record>> pending_contents::find_raw(table_id table, std::string_view key) const {
  const auto* m = written(table, key);
  if (m == nullptr)
    return base_.find_raw(table, key);
  return m->value ? std::optional{raw_record{*m->value, {}}} : std::nullopt;
}

status pending_contents::scan_raw(table_id, const scan_range&, const raw_visitor&) const {
  return fail(errc::internal, "A pending transaction cannot be scanned.");
}

result<precondition> precondition_from(const reader& state, table_id table, const std::string& key) {
  WEIR_TRY(const auto row, state.find_raw(table, key));
  if (!row)
    return precondition{table, key, precondition::rule::absent, {}};
  WEIR_TRY(const auto rev, table == table_id::contents ? effective_revision(state, row->value, row->rev) : row->rev);
  return precondition{table, key, precondition::rule::unchanged, rev};
}

void copy_group_events(std::vector<event>& events, const content& member) {
  const auto subject = set_key(member.group);
  for (auto e = events.begin(); e != events.end(); ++e)
    if (e->subject == subject && is_set_event(*e))
      e = events.insert(std::next(e), event_for_member(*e, member));
}

status loosen_moved_members(const reader& state, transaction& t) {
  if (!writes_table(t, table_id::placements))
    return {};
  WEIR_TRY(const auto moved, moved_members(state, t));
  if (std::ranges::any_of(t.events, is_set_event))
    for (const auto& [id, member] : moved)
      copy_group_events(t.events, member);
  transaction_builder builder{std::move(t)};
  for (const auto& [id, member] : moved) {
    auto loose = member;
    loose.group = {};
    builder.put(loose, &member);
  }
  t = builder.take();
  return {};
}

status settle_groups(const reader& state, transaction& t) {
  for (const auto& m : t.mutations)
    if (m.table == table_id::content_groups && m.value)
      WEIR_CHECK(check_written_group(state, *m.value));
  WEIR_CHECK(loosen_moved_members(state, t));
  return writes_table(t, table_id::group_edits) ? delete_emptied_groups(state, t) : status{};
}

} // namespace weir::records
