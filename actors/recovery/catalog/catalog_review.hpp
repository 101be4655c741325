#pragma once
// The condition of the catalog, and what has to be done about it. The service and the status both read it.
#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"

#include <atomic>

namespace weir::recovery {

/// Longer than the age at which a bucket is packed, so that most changes travel with their data. Shorter than the
/// renewal window, so that a carrier that is no longer renewed is replaced before its deals end.
inline constexpr epoch_delta default_catalog_interval = 7 * epochs_per_day;

struct catalog_review {
  revision at;
  archive_settings settings; ///< with the interval that applies
  catalog_survey survey;
  part_chain current, retrievable, unfinished;
  epoch kept_until = no_epoch; ///< when the first part of `retrievable` would be gone, if the node did nothing more
  /// The time of the oldest change that `current` lacks; 0 if it is unknown.
  std::optional<unix_ms> pending_since;
  revision unchanged_until;        ///< `current` has every counted change up to here
  bool has_waiting_marker = false; ///< a marker has no deal yet
  problem waiting_for;             ///< what keeps that marker from its deals
  epoch last_marker_at = no_epoch, last_renewal_at = no_epoch;
  std::vector<content_id> obsolete_markers;

  bool is_chain_retrievable() const {
    return !retrievable.empty() && !current.empty() && retrievable.back().is_current
           && retrievable.back().part.through >= current.back().part.through;
  }
  /// Whether a recovery would get every counted change.
  bool is_up_to_date() const {
    return !pending_since && is_chain_retrievable() && find_rival(survey, retrievable) == nullptr;
  }
  /// Whether the part belongs to a base that is meant to replace that of `current`.
  bool is_of_next_base(const known_part& p) const {
    return p.is_current && p.is_of_base() && (current.empty() || p.part.through > current.front().part.through);
  }
};

/// It blocks.
result<catalog_review> review_catalog(records::record_store& store, const archive_context& archive,
                                      const std::atomic<bool>& stopping);
result<catalog_review> review_catalog(records::record_store& store, const records::reader& state,
                                      const archive_context& archive, const std::atomic<bool>& stopping);

/// Adds the alert `catalog.problem`.
void raise_catalog_problem(records::transaction_builder& t, const problem& why);

/// How long the status warns of a foreign piece that a recovery would not prefer.
inline constexpr epoch_delta foreign_warning_time = 30 * epochs_per_day;
inline constexpr const char* foreign_piece_fix =
    "Stop the other node, and compare the histories with `weir recover --dry-run`. To keep this node's, run `weir "
    "catalog write`.";
std::string foreign_piece_text(const cid& piece_id);
std::string unreadable_part_text(const cid& piece_id, const problem& why);

} // namespace weir::recovery
