#pragma once
// The two kinds of reader (internal to storage/records): the newest state,
// and the state at an earlier revision.
#include "storage/records/engine/engine.hpp"
#include "storage/records/engine/history_gaps.hpp"
#include "storage/records/engine/ordered_values.hpp"

#include <mutex>

namespace weir::records {

/// Holds a snapshot of LevelDB together with the database.
class pinned {
public:
  explicit pinned(std::shared_ptr<engine> source) : source_{std::move(source)} {
    std::tie(snapshot_, pending_) = source_->snapshot();
  }
  pinned(const pinned&) = delete;
  ~pinned() { source_->db().ReleaseSnapshot(snapshot_); }

  const std::shared_ptr<engine>& source() const { return source_; }
  const leveldb::Snapshot* at() const { return snapshot_; }
  /// Newer than the snapshot, or its last part; may be null.
  const group_changes* pending() const { return pending_.get(); }

private:
  std::shared_ptr<engine> source_;
  const leveldb::Snapshot* snapshot_ = nullptr;
  std::shared_ptr<const group_changes> pending_;
};

/// The newest state when it was made.
class newest_reader : public reader {
public:
  /// `at` is not later than the state; which one it is exactly is read when it is asked for.
  newest_reader(std::shared_ptr<engine> source, revision at) : pin_{std::move(source)}, at_{at} {}

  revision at() const override;
  result<std::optional<raw_record>> find_raw(table_id table, std::string_view key) const override;
  status scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const override;
  /// By its place in LevelDB.
  result<std::optional<raw_record>> find_at(std::string_view place) const;
  result<std::optional<resolved_row>> find_row(std::string_view place) const;

protected:
  /// Without the pending group.
  result<std::optional<raw_record>> find_applied(std::string_view place) const;
  result<std::optional<resolved_row>> find_applied_row(std::string_view place) const;
  /// Visits a stored row or before-image unless it was written after `until`. Returns whether to go on.
  result<bool> visit_row(table_id table, std::string_view key, const layout::record_view& row, revision until,
                         const raw_visitor& visit) const;

  pinned pin_;
  revision at_;

private:
  mutable std::once_flag asked_;
  mutable revision head_;
};

/// The state right after revision `at`, which LevelDB has.
class past_reader final : public newest_reader {
public:
  using newest_reader::newest_reader;

  /// errc::compacted, errc::invalid_argument.
  status reachable() const;

  revision at() const override { return at_; }
  result<std::optional<raw_record>> find_raw(table_id table, std::string_view key) const override;
  status scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const override;

private:
  mutable history_gaps gaps_;
};

/// Answers every question with the error that keeps the store closed.
class closed_reader final : public reader {
public:
  closed_reader(revision at, error why) : at_{at}, why_{std::move(why)} {}

  revision at() const override { return at_; }
  result<std::optional<raw_record>> find_raw(table_id, std::string_view) const override { return why_; }
  status scan_raw(table_id, const scan_range&, const raw_visitor&) const override { return why_; }

private:
  revision at_;
  error why_;
};

} // namespace weir::records
