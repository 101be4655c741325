#include "storage/records/groups/group_expansion.hpp"

#include "storage/records/group_tables.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <map>

namespace weir::records {

namespace {

std::optional<std::string> member_fact(std::string_view name, const content& member) {
  if (name == "name")
    return member.name;
  if (name == "cid")
    return fact({}, member.cid).second;
  if (name == "size")
    return std::to_string(member.size);
  return std::nullopt;
}

bool is_member_row(const mutation& m) {
  return m.table == table_id::contents && m.value && !group_of_row(*m.value).empty();
}

bool is_group_row(const mutation& m) {
  return m.table >= table_id::content_groups && m.table <= table_id::group_index;
}

class transaction_expander {
public:
  transaction_expander(const committed& entry, const reader& then, const reader& newest)
      : entry_{entry}, then_{then}, newest_{newest}, out_{entry.rev, entry.time, {}, {}} {
    for (const auto& m : entry.mutations)
      if (m.table == table_id::contents && m.value)
        written_[m.key] = *m.value;
  }

  result<committed_ptr> run() && {
    for (const auto& m : entry_.mutations)
      WEIR_CHECK(add_mutation(m));
    for (auto e = entry_.events.begin(); e != entry_.events.end();) {
      if (!is_set_event(*e)) {
        out_.events.push_back(*e++);
        continue;
      }
      const auto end = std::find_if(
          e, entry_.events.end(), [&](const event& next) { return next.subject != e->subject || !is_set_event(next); });
      WEIR_CHECK(add_events({e, end}));
      e = end;
    }
    return committed_ptr{std::make_shared<committed>(std::move(out_))};
  }

private:
  using member_rows = std::vector<std::pair<std::string, std::string>>;

  status add_mutation(const mutation& m) {
    if (m.value && is_member_row(m))
      return add_whole_row(m.key, *m.value);
    if (!is_group_row(m))
      out_.mutations.push_back(m);
    if (m.table != table_id::content_groups || !m.value)
      return {};
    WEIR_TRY(const auto* rows, rows_of(group_id{m.key}));
    for (const auto& [id, row] : *rows)
      if (!written_.contains(id))
        WEIR_CHECK(add_whole_row(id, row));
    return {};
  }

  status add_whole_row(const std::string& id, std::string_view row) {
    WEIR_TRY(auto member, decode_content_row(id, row));
    auto group = groups_.find(member.group);
    if (group == groups_.end()) {
      WEIR_TRY(auto found, then_.find<content_group>(member.group));
      if (!found) // a recovery replays member rows before their groups
        return {};
      group = groups_.emplace(member.group, std::move(found->value)).first;
    }
    out_.mutations.push_back({table_id::contents, id, encode(merge_member(std::move(member), group->second))});
    return {};
  }

  /// Takes consecutive events of one group, and keeps each member's events together.
  status add_events(std::span<const event> events) {
    WEIR_TRY(const auto* rows, rows_of(group_of_key(events.front().subject)));
    for (const auto& [id, row] : *rows) {
      WEIR_TRY(const auto member, decode_content_row(id, row));
      for (const auto& e : events)
        out_.events.push_back(event_for_member(e, member));
    }
    return {};
  }

  result<const member_rows*> rows_of(const group_id& group) {
    const auto [known, is_new] = members_.try_emplace(group);
    if (is_new) {
      WEIR_TRY(auto ids, ids_in_group(then_, group));
      for (auto& id : ids) {
        WEIR_TRY(auto row, row_of(id.value));
        known->second.emplace_back(std::move(id.value), std::move(row));
      }
    }
    return &std::as_const(known->second);
  }

  /// Most rows have not changed since, and the newest state is much faster to read than the history.
  result<std::string> row_of(const std::string& id) const {
    if (const auto own = written_.find(id); own != written_.end())
      return std::string{own->second};
    for (const auto* state : {&newest_, &then_}) {
      WEIR_TRY(auto row, state->find_raw(table_id::contents, id));
      if (row && row->rev <= entry_.rev)
        return std::move(row->value);
    }
    return fail(errc::corrupt, "A member of a group is missing.", describe(table_id::contents, id));
  }

  const committed& entry_;
  const reader& then_;
  const reader& newest_;
  committed out_;
  std::unordered_map<std::string_view, std::string_view> written_; ///< the content rows of `entry_`
  std::map<group_id, content_group> groups_;
  std::map<group_id, member_rows> members_;
};

} // namespace

bool is_content_event(event_kind kind) {
  return to_string(kind).starts_with("content.");
}

bool is_set_event(const event& e) {
  return !group_of_key(e.subject).value.empty() && is_content_event(e.kind);
}

event event_for_member(const event& set_event, const content& member) {
  auto e = set_event;
  e.subject = member.id.value;
  for (auto& [name, value] : e.fields)
    if (auto own = member_fact(name, member))
      value = *std::move(own);
  return e;
}

event event_for_group(event e, const group_id& group) {
  e.subject = set_key(group);
  for (auto& [name, value] : e.fields)
    if (member_fact(name, {}))
      value.clear();
  return e;
}

result<std::vector<content_id>> subjects_of(const record_store& store, const event& set_event, revision at) {
  WEIR_TRY(const auto then, store.view_at(at));
  return ids_in_group(*then, group_of_key(set_event.subject));
}

result<bool> has_subject(const record_store& store, const event& set_event, revision at, const std::string& subject) {
  WEIR_TRY(const auto then, store.view_at(at));
  WEIR_TRY(const auto row, then->find_raw(table_id::contents, subject));
  return row && group_of_row(row->value) == group_of_key(set_event.subject).value;
}

bool needs_expansion(const committed& entry) {
  return std::ranges::any_of(entry.events, is_set_event)
         || std::ranges::any_of(entry.mutations, [](const mutation& m) { return is_group_row(m) || is_member_row(m); });
}

result<committed_ptr> expand(const record_store& store, committed_ptr entry) {
  if (!needs_expansion(*entry))
    return entry;
  const auto newest = store.snapshot();
  WEIR_TRY(const auto then, newest->at() == entry->rev ? newest : store.view_at(entry->rev));
  return transaction_expander{*entry, *then, *newest}.run();
}

} // namespace weir::records
