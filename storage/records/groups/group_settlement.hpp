#pragma once
// The parts of `settle_groups` that grouping and transaction batches use too.
#include "storage/records/reader.hpp"

#include <map>
#include <unordered_map>

namespace weir::records {

/// Finds contents, placements, groups and data set marks as a transaction leaves them. It cannot scan, and the
/// transaction must not change while it is used.
class pending_contents final : public reader {
public:
  pending_contents(const reader& base, const transaction& t);

  const mutation* written(table_id table, std::string_view key) const;

  revision at() const override { return base_.at(); }
  result<std::optional<raw_record>> find_raw(table_id table, std::string_view key) const override;
  status scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const override;

private:
  const reader& base_;
  std::map<table_id, std::unordered_map<std::string_view, const mutation*>> written_;
};

/// False for contents whose rules apply to each alone: removed, unverified or staged ones, and those with terms of
/// their own, of FFS instances, of data sets and of the catalog. One with several parts or an old place stays loose
/// too.
bool has_groupable_fields(const content& c);
/// The precondition that a row stays as `state` has it, present or absent.
result<precondition> precondition_from(const reader& state, table_id table, const std::string& key);
/// Gives a member that is about to leave its own copy of each of its group's events.
void copy_group_events(std::vector<event>& events, const content& member);
/// Makes the members loose whose placements no longer match their group.
status loosen_moved_members(const reader& state, transaction& t);

} // namespace weir::records
