#pragma once
// The records of replications. A replication makes no deals itself: it opens the deal terms of the contents of its
// CARs, and the `round` of those terms leads the deal maker back to it.

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/deals/replication_round.hpp"
#include "storage/datasets/car_layout.hpp"

namespace weir::datasets {

/// The id of the replication that a round of terms or of a deal belongs to; empty for any other.
inline std::string replication_of(std::string_view round) {
  return round.starts_with(replication_round) ? std::string{round.substr(replication_round.size())} : std::string{};
}

/// By its id, or by the name or id of its data set. errc::not_found, also for one that is being removed.
result<stored<replication>> find_replication(const records::reader& state, const std::string& name);

/// Validates what can be changed later.
status check_replication(const replication& wanted);
/// Adds it to `t`. A data set has at most one replication.
status create_replication(const records::reader& state, const replication& wanted, transaction_builder& t);
/// Writes the record with an event that carries its progress.
void update_replication(const stored<replication>& before, const replication& after, event_kind kind,
                        transaction_builder& t);

/// The piece, unless it is unknown or all its contents are removed.
result<std::optional<piece>> piece_in_use(const records::reader& state, const cid& id);
/// Records a CAR that is not on this node as number `number` of the replication.
status add_replication_car(const records::reader& state, const replication& r, std::uint32_t number,
                           const std::string& path, const stored_car& car, epoch now, transaction_builder& t);

/// One piece that a replication keeps.
struct replica {
  std::uint32_t index = 0; ///< of the generation or the CAR file; the index's CARs follow the last generation
  bool is_index = false;
  placement place; ///< `root` and `length` are those of the CAR that providers get: the outer one, if it is encrypted
  std::uint64_t piece_size = 0;
};

/// The placement of a CAR as providers see it.
placement as_exported(placement place, const piece& p);

result<std::vector<replica>> index_replicas(const records::reader& state, const dataset& set);
/// The CARs that are generated, and those of the index.
result<std::vector<replica>> dataset_replicas(const records::reader& state, const dataset& set);
result<std::vector<replica>> replicas_of(const records::reader& state, const replication& r);
/// The deals that were made for its content, oldest first.
result<std::vector<deal>> deals_of(const records::reader& state, const replica& car);

/// The defaults if it has no record.
result<replication_limits> limits_of(const records::reader& state, const std::string& id);
/// Writes the record, or deletes it if it has only defaults.
status set_limits(const records::reader& state, replication_limits wanted, transaction_builder& t);
/// Its live deals. A deal and its renewal count as one.
result<std::uint64_t> count_live_deals(const records::reader& state, const replication& r);

/// Whether providers download from another server.
inline bool is_hosted_elsewhere(const replication& r) {
  return !r.url_prefix.empty() || !r.url.empty();
}
/// Where that server has the CAR. Empty if this node hosts it. `url` may have {PIECE_CID} and {DATA_CID} in it.
std::string external_url(const replication& r, const cid& root, const cid& piece_id);
std::string fill_url_template(std::string url, const std::string& root, const std::string& piece_id);

} // namespace weir::datasets
