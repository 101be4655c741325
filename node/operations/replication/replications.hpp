#pragma once
// The operations on replications, deals and ranking that Singularity's routes share with the API's own.

#include "actors/replication/ranking.hpp"
#include "actors/replication/replications.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// By its id, or by its data set. errc::not_found, also for another owner's.
result<replication> visible_replication(const caller& who, const records::reader& state, const std::string& id);
/// Without single deals.
result<std::vector<replication>> visible_replications(const caller& who, const records::reader& state);
/// Active deals for each CAR.
json::value replication_factor(const replication& r);
/// Checks that the caller may spend from `given`. Without one, returns the address of the FFS instance that `owner`
/// is, or the empty address for the node's default.
result<address> paying_address(const context& c, const owner_id& owner, const address& given);

struct replication_request {
  std::string id;

  void describe(schema::builder& f) { f("id", id, "The replication's id, or the name or id of its data set."); }
};

/// What can be changed later.
struct replication_settings {
  std::optional<std::uint32_t> min_replicas, max_pending;
  std::optional<std::string> criteria;
  std::optional<address> client;
  std::optional<bool> verified;
  std::optional<std::uint64_t> max_bytes_per_day;
  std::optional<epoch_delta> duration, start_delay;
  std::optional<std::uint32_t> max_deals;
  std::optional<std::vector<cid>> allowed_pieces;
  std::optional<bool> allow_padding;

  void describe(schema::builder& f);
  void apply_to(replication& r) const;
  status apply_limits(const records::reader& state, const replication& r, transaction_builder& t) const;
};

struct new_replication_request {
  replication wanted;
  replication_settings settings;

  void describe(schema::builder& f);
};

status create_replication(const context& c, const new_replication_request& q, const reply<replication>& done);

struct change_replication_request : replication_request {
  replication_settings settings;
  std::string state;

  void describe(schema::builder& f);
};

status change_replication(const context& c, const change_replication_request& q, const reply<replication>& done);

struct new_deal_request {
  replication wanted;
  address provider;
  std::string key_path;
  std::uint64_t car_size = 0;

  void describe(schema::builder& f);
};

/// Replies when the provider has accepted the proposal.
status propose_deal(const context& c, const new_deal_request& q, const reply<deal>& done);

struct provider_lookup {
  std::vector<std::string> names; ///< of the metrics that the criteria use
  std::vector<datasets::ranked_provider> providers;
  std::size_t total = 0; ///< without the limit
};

status look_up_providers(const context& c, const std::string& criteria, std::size_t limit,
                         const reply<provider_lookup>& done);
/// A number, a boolean or a string.
json::value metric_value(const std::string& text);

} // namespace weir::api
