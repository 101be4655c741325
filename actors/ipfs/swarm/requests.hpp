#pragma once
// The requests of the `swarm` service, and the views that it answers with.
#include "actors/support/schema/records.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/caf.hpp"

#include <chrono>

namespace weir::service_ids {
inline constexpr service_id swarm{"swarm"};
} // namespace weir::service_ids

namespace weir::ipfs {

struct swarm_view {
  bool enabled = false;
  std::string id, share;
  std::vector<std::string> addresses;
  std::uint64_t peers = 0, blocks_sent = 0, bytes_sent = 0, blocks_received = 0, bytes_received = 0;
  std::string reachability = "unknown";
  std::vector<std::string> confirmed_addresses{}, observed_addresses{}, mapped_addresses{};
  std::string port_mapping_problem{};

  friend bool operator==(const swarm_view&, const swarm_view&) = default;
  void describe(schema::builder& f);
};

struct swarm_peer_view {
  std::string id, address, direction, security, agent;
  std::vector<std::string> protocols;
  std::uint64_t streams = 0, bytes_sent = 0, bytes_received = 0;
  bool allowed = false;
  std::vector<std::string> listen_addresses{}; ///< as the peer reports them; only Kubo's RPC shows them

  friend bool operator==(const swarm_peer_view&, const swarm_peer_view&) = default;
  void describe(schema::builder& f);
};

struct swarm_sample : swarm_view {
  std::vector<swarm_peer_view> items;
  unix_ms time;
  std::uint64_t version = 0; ///< grows with each change
  void describe(schema::builder& f);
};

struct peering_entry {
  std::string id;
  std::vector<std::string> addresses; ///< each ends in /p2p/ID
  bool connected = false;
  std::uint64_t failures = 0;
  std::string problem;
  void describe(schema::builder& f);
};

struct peering_view {
  bool running = false;
  std::vector<peering_entry> items;
  void describe(schema::builder& f);
};

/// The base of a request without fields.
template <class Response>
struct swarm_request {
  static constexpr auto service = service_ids::swarm;
  using response = Response;
  static void describe(schema::builder& /* f */) {}
};

struct peer_address_field {
  std::string address;
  void describe(schema::builder& f) { f("address", address, "A multiaddr that ends in /p2p/ID.").required(); }
};

struct peer_id_field {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "A peer id, or a multiaddr that ends in one."); }
};

struct get_swarm_request : swarm_request<swarm_view> {};
struct list_swarm_peers_request : swarm_request<ffs::page_of<swarm_peer_view>> {};
struct list_peering_request : swarm_request<peering_view> {};
struct start_peering_request : swarm_request<peering_view> {};
struct stop_peering_request : swarm_request<peering_view> {};

struct connect_peer_request : peer_address_field {
  static constexpr auto service = service_ids::swarm;
  using response = swarm_peer_view;
};

struct disconnect_peer_request : peer_id_field {
  static constexpr auto service = service_ids::swarm;
  using response = nothing;
};

struct add_peering_request : peer_address_field {
  static constexpr auto service = service_ids::swarm;
  using response = peering_view;
};

struct remove_peering_request : peer_id_field {
  static constexpr auto service = service_ids::swarm;
  using response = nothing;
};

/// Answers when the swarm differs from the sample with this version, which is 0 at first.
struct await_swarm_change_request {
  static constexpr auto service = service_ids::swarm;
  static constexpr std::chrono::milliseconds timeout{0}; ///< none
  using response = swarm_sample;
  std::uint64_t version = 0;
};

} // namespace weir::ipfs
