// How the totals follow groups of contents. A change of a group costs the same however many members it has.
#include "actors/health/summary/tally.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir::health {

tally::content_entry tally::group_entry::entry_for(std::uint64_t members, std::uint64_t bytes,
                                                   std::uint64_t member_blocks) const {
  auto made = shared.entry;
  made.members = members;
  made.size = bytes;
  made.blocks = member_blocks;
  return made;
}

const records::reader* tally::records_now() {
  if (loading_ == nullptr && !history_ && store_ != nullptr)
    history_ = store_->view_at(at_).value_or(nullptr);
  return loading_ != nullptr ? loading_ : history_.get();
}

tally::group_entry& tally::load_group(const records::content_set& set) {
  auto& group = groups_[set.group()];
  group = {counted(set.sample), set.group_piece, set.count, set.size, set.blocks, set.count};
  return group;
}

void tally::put_group(const mutation& m) {
  auto record = records::decode<records::content_group>(*m.value);
  if (!record)
    return;
  record->shared.group = record->id;
  auto& group = groups_[record->id];
  const auto before = group.total();
  withdraw_problem(record->id, group);
  group.shared = counted(record->shared);
  group.piece = record->piece;
  if (group.members == 0)
    return;
  count(before, -1);
  count(group.total(), 1);
  note_flow(&before, group.total());
}

tally::counted_content tally::as_member(const content_entry& e) const {
  const auto group = groups_.find(e.group);
  return {group == groups_.end() ? e : group->second.entry_for(1, e.size, e.blocks), {}};
}

void tally::count_member(const content_entry& e, std::int64_t sign) {
  const auto known = groups_.find(e.group);
  if (known == groups_.end())
    return;
  auto& group = known->second;
  withdraw_problem(e.group, group);
  group.members += static_cast<std::uint64_t>(sign);
  group.size += static_cast<std::uint64_t>(sign) * e.size;
  group.blocks += static_cast<std::uint64_t>(sign) * e.blocks;
}

void tally::withdraw_problem(const group_id& id, group_entry& group) {
  if (group.reported != 0)
    troubles_.remove_counted(group.shared.issue, std::exchange(group.reported, 0));
  changed_groups_.insert(id);
}

void tally::finish_groups() {
  for (const auto& id : std::exchange(changed_groups_, {})) {
    auto& group = groups_[id];
    if (group.members == 0) { // a content that joins it writes its record again
      groups_.erase(id);
      continue;
    }
    auto& issue = group.shared.issue;
    if (!issue.problem.any())
      continue;
    records::content_set set;
    set.sample.group = id;
    if (const auto* state = records_now()) {
      for (const auto& example : checked(records::members_of(*state, set, 1))) {
        issue.subject = example.value.id.value;
        issue.name = example.value.name;
      }
    }
    group.reported = group.members;
    troubles_.add_counted(issue, group.reported);
  }
}

std::uint64_t tally::events_in(const event& e) const {
  const auto id = to_string(e.kind).starts_with("content.") ? records::group_of_key(e.subject) : group_id{};
  const auto group = groups_.find(id);
  return group == groups_.end() ? 1 : group->second.members;
}

void tally::uncount_placement(const mutation& m) {
  const auto key = m.fresh ? std::nullopt : records::decode_key<records::placement_key>(m.key);
  const auto known = key ? find_counted(std::get<0>(*key).value) : std::nullopt;
  if (!known)
    return;
  if (!known->entry.group.value.empty()) // a packing also writes its row, which then needs no second read
    recent_[0][std::get<0>(*key).value] = known->entry;
  cid piece;
  if (const auto group = groups_.find(known->entry.group); group != groups_.end())
    piece = std::get<1>(*key) == 0 ? group->second.piece : cid{};
  else if (const auto* state = records_now())
    piece = checked(state->find<placement>(*key)).value_or(stored<placement>{}).value.piece;
  if (!piece.empty())
    deals_.count_places(piece, known->entry.owner, -1);
}

void tally::count_placement(const mutation& m) {
  if (const auto at = records::decode<placement>(*m.value))
    deals_.count_places(at->piece, owner_of(at->content), 1);
}

} // namespace weir::health
