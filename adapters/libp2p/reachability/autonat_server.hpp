#pragma once
// Answers AutoNAT v2 requests. It dials only the IP address that a request comes from, so it cannot be aimed at a third
// party. The threading rules are those of `host`.
#include "adapters/libp2p/host/host.hpp"

namespace weir::libp2p {

struct autonat_server_options {
  address_scope scope = address_scope::public_only;          ///< of the addresses that are dialed
  milliseconds timeout{8'000};                               ///< for each step; go-libp2p's client waits 15 s in all
  std::size_t max_dials = 60, max_dials_per_subscriber = 12; ///< in each `period`
  milliseconds period{60'000};
};

class autonat_server {
public:
  /// errc::already_exists if the host has one.
  static result<std::unique_ptr<autonat_server>> start(host& owner, const autonat_server_options& options = {});
  autonat_server(const autonat_server&) = delete;
  autonat_server& operator=(const autonat_server&) = delete;
  ~autonat_server();

private:
  struct state;
  explicit autonat_server(host& owner) : host_{owner} {}

  host& host_;
  std::shared_ptr<state> state_;
};

} // namespace weir::libp2p
