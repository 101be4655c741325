#include "storage/records/groups/transaction_batch.hpp"

#include "storage/records/group_tables.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/groups/group_expansion.hpp"
#include "storage/records/groups/group_settlement.hpp"
#include "storage/records/groups/usage.hpp"

namespace weir::records {

namespace {

/// Replaces each event of the group by those of its members.
result<std::vector<event>> with_member_events(const reader& state, const std::vector<event>& events,
                                              const group_id& group) {
  std::vector<event> expanded;
  for (const auto& e : events) {
    if (!is_set_event(e) || group_of_key(e.subject) != group) {
      expanded.push_back(e);
      continue;
    }
    WEIR_TRY(const auto ids, ids_in_group(state, group));
    for (const auto& id : ids) {
      WEIR_TRY(const auto member, state.get<content>(id));
      expanded.push_back(event_for_member(e, member.value));
    }
  }
  return expanded;
}

} // namespace

void transaction_batch::add(transaction_builder next) {
  auto made = next.take();
  if (!adapt_to_groups(made)) // a read has failed, so the batch must not commit: no content has this key
    joined_.preconditions.push_back({table_id::contents, "unreadable", precondition::rule::present, {}});
  if (usage_)
    account(*this, made.mutations);
  // A precondition on a key that the batch has written was read from the batch, and so it holds. The edits of a
  // group are written without a precondition, so theirs stays.
  for (auto& condition : made.preconditions)
    if (condition.table == table_id::group_edits || !written_.contains({condition.table, condition.key}))
      joined_.preconditions.push_back(std::move(condition));
  for (auto& change : made.mutations)
    join(std::move(change));
  has_set_events_ = has_set_events_ || std::ranges::any_of(made.events, is_set_event);
  std::ranges::move(made.events, std::back_inserter(joined_.events));
}

void transaction_batch::join(mutation change) {
  const auto [known, is_new] = written_.try_emplace({change.table, change.key}, joined_.mutations.size());
  if (is_new)
    joined_.mutations.push_back(std::move(change));
  else
    joined_.mutations[known->second].value = std::move(change.value);
}

status transaction_batch::adapt_to_groups(transaction& next) {
  WEIR_CHECK(loosen_moved_members(*this, next));
  // These revisions come from the batch, and the store compares those from before it.
  for (auto& condition : next.preconditions)
    if (condition.table == table_id::group_edits
        || (condition.table == table_id::contents && condition.must == precondition::rule::unchanged))
      if (condition.at == next_revision()) {
        WEIR_TRY(condition, precondition_from(base_, condition.table, condition.key));
      }
  // The events so far describe the members as they are now, before one of them leaves or is renamed.
  for (const auto& m : next.mutations)
    if (has_set_events_ && m.table == table_id::group_edits) {
      WEIR_TRY(joined_.events, with_member_events(*this, joined_.events, group_id{m.key}));
    }
  for (const auto& m : next.mutations)
    if (m.table == group_members::id && !m.value)
      if (const auto key = decode_key<group_members::key_type>(m.key))
        WEIR_CHECK(note_departure(std::get<content_id>(*key)));
  return {};
}

/// A member that leaves its group is listed under its piece again.
status transaction_batch::note_departure(const content_id& id) {
  WEIR_TRY(const auto place, find<placement>({id, 0}));
  if (place)
    for (auto& [table, key] : index_of(place->value))
      join({table, std::move(key), std::string{}});
  return {};
}

status transaction_batch::add(result<transaction_builder> next) {
  if (!next)
    return next.error();
  add(*std::move(next));
  return {};
}

void transaction_batch::account(const reader& before, const std::vector<mutation>& mutations) const {
  auto derived = derive_usage(before, mutations);
  if (!derived) {
    usage_derived_ = derived.error();
    return;
  }
  for (auto& row : derived->rows)
    usage_->insert_or_assign(std::move(row.key), std::move(row.value));
}

result<std::optional<raw_record>> transaction_batch::find_raw(table_id table, std::string_view key) const {
  if (table == table_id::usage) {
    if (!usage_) {
      usage_.emplace();
      account(base_, joined_.mutations);
    }
    WEIR_CHECK(usage_derived_);
    if (const auto row = usage_->find(key); row != usage_->end())
      return row->second ? std::optional{raw_record{*row->second, next_revision()}} : std::nullopt;
  }
  const auto found = written_.find({table, std::string{key}});
  if (found == written_.end())
    return base_.find_raw(table, key);
  const auto& value = joined_.mutations[found->second].value;
  return value ? std::optional{raw_record{*value, next_revision()}} : std::nullopt;
}

status transaction_batch::scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const {
  auto own = range.after < range.prefix ? written_.lower_bound({table, range.prefix})
                                        : written_.upper_bound({table, range.after});
  auto has_own = [&] {
    return own != written_.end() && own->first.first == table && own->first.second.starts_with(range.prefix);
  };
  auto visit_own = [&] {
    const auto& change = joined_.mutations[(own++)->second];
    return !change.value || visit(change.key, *change.value, next_revision());
  };
  bool more = true;
  WEIR_CHECK(base_.scan_raw(table, range, [&](std::string_view key, std::string_view value, revision rev) {
    while (more && has_own() && own->first.second < key)
      more = visit_own();
    more = more && (has_own() && own->first.second == key ? visit_own() : visit(key, value, rev));
    return more;
  }));
  while (more && has_own())
    more = visit_own();
  return {};
}

} // namespace weir::records
