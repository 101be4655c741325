#pragma once
// The requests of the service `replications`.

#include "actors/datasets/replication/replication_view.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id replications{"replications"};
} // namespace weir::service_ids

namespace weir::datasets {

/// By its id, or by its data set. errc::not_found, also for another owner's.
result<replication> visible_replication(const caller& who, const records::reader& state, const std::string& id);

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
  static constexpr auto service = service_ids::replications;
  using response = replication_view;
  replication wanted;
  replication_settings settings;
  encryption_choice encryption = encryption_choice::inherit;

  void describe(schema::builder& f);
};

struct change_replication_request : replication_request {
  static constexpr auto service = service_ids::replications;
  using response = replication_view;
  replication_settings settings;
  std::string state;

  void describe(schema::builder& f);
};

struct remove_replication_request : replication_request {
  static constexpr auto service = service_ids::replications;
  using response = nothing;
};

/// The answer comes when the provider has accepted the proposal.
struct new_deal_request {
  static constexpr auto service = service_ids::replications;
  static constexpr auto timeout = service_timeout + std::chrono::minutes{2}; ///< outlasts the wait for the replicator
  using response = deal;
  replication wanted;
  address provider;
  std::string key_path;
  std::uint64_t car_size = 0;
  encryption_choice encryption = encryption_choice::inherit;

  void describe(schema::builder& f);
};

struct client_view : tracked_client {
  void describe(schema::builder& f) {
    f.named("TrackedClient");
    f("client", client);
    f("lastHeight", last_height, "The market's events were read at least up to this epoch.");
    f("problem", problem);
  }
};

struct client_request {
  address client;

  void describe(schema::builder& f) {
    f("client", client, "A client address, which need not be the node's.").required();
  }
};

/// The answer comes after the first pass, whose error is the client's `problem`.
struct track_client_request : client_request {
  static constexpr auto service = service_ids::replications;
  using response = client_view;
};

struct untrack_client_request : client_request {
  static constexpr auto service = service_ids::replications;
  using response = nothing;
};

/// Reads all sources of metrics, and updates this node's feed. The error of a source is in its record.
struct refresh_metrics_request {
  static constexpr auto service = service_ids::replications;
  using response = nothing;
};

} // namespace weir::datasets
