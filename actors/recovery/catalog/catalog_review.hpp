#pragma once
// The condition of the catalog, and what has to be done about it. The service and the status both read it.
#include "actors/encryption/archive_records.hpp"
#include "actors/recovery/catalog/part_chain.hpp"
#include "storage/records/store.hpp"

#include <atomic>

namespace weir::recovery {

/// Longer than the age at which a bucket is packed, so that most changes travel with their data. Shorter than the
/// renewal window, so that a carrier that is no longer renewed is replaced before its deals end.
inline constexpr epoch_delta default_catalog_interval = 7 * epochs_per_day;

struct catalog_review {
  revision at;
  archive_settings settings; ///< with the interval that applies
  catalog_survey survey;
  part_chain current, retrievable;
  /// The time of the oldest change that `current` lacks; 0 if it is unknown.
  std::optional<unix_ms> pending_since;
  bool has_waiting_marker = false; ///< a marker has no deal yet
  problem waiting_for;             ///< what keeps that marker from its deals
  epoch last_marker_at = no_epoch;
  std::vector<content_id> obsolete_markers;
};

/// It blocks.
result<catalog_review> review_catalog(records::record_store& store, const archive_context& archive,
                                      const std::atomic<bool>& stopping);

} // namespace weir::recovery
