#pragma once
// The transactions that users ask of a data set. Each does nothing when it finds its work done.
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/support/committer.hpp"
#include "messages/types/datasets.hpp"

namespace weir::datasets {

inline constexpr std::uint64_t min_deal_size = 64 << 10;

/// By id or name. errc::not_found, also for one that is being removed.
result<stored<dataset>> find_dataset(const records::reader& state, const std::string& id_or_name);
result<std::vector<stored<generation>>> generations_of(const records::reader& state, const std::string& dataset_id);

/// Validates the name and the sizes, and fills in `min_size` and `max_size` where they are 0.
status complete_request(dataset& wanted);
/// Validates the options against the completed request.
status check_options(const dataset& wanted, const dataset_options& options);
result<transaction_builder> create_dataset(const records::reader& state, const dataset& wanted);

/// `to` is active, paused or removed. Resuming a failed data set retries what failed. `skip_unreadable` can only be
/// switched on.
result<transaction_builder> change_state(const records::reader& state, const std::string& id, dataset_state to,
                                         bool skip_unreadable, dataset& after);

struct rescan_request {
  std::string id;
  std::uint32_t scan = 0;
  /// The files of a CAR that gets a permit are planned again, or leave the index if the source no longer has them.
  car_release release;
  bool compares = false; ///< it looks for moved files
  bool drops_vanished = false, allow_empty = false;
  std::uint64_t max_wait = 0; ///< seconds; with 0, what waits is bought too
};

/// Starts a scan. Plans that are not generated yet are discarded.
result<transaction_builder> begin_rescan(const records::reader& state, const rescan_request& request, epoch now,
                                         unix_ms time, dataset& after);

/// Writes the record with an event that carries its progress.
void update_dataset(const stored<dataset>& before, const dataset& after, event_kind kind, transaction_builder& t);

} // namespace weir::datasets
