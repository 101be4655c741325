#pragma once
// A swarm's connections through relays. Public relays carry 128 KiB for two minutes, so such a connection serves only
// identify and DCUtR, in order to arrange a direct one. Until then the peer does not count as connected.
// Internal, and for the loop thread only.
#include "adapters/libp2p/circuit/hole_punch.hpp"
#include "adapters/libp2p/host/host.hpp"
#include "adapters/libp2p/transport/connection.hpp"

#include <map>

namespace weir::libp2p {

class swarm;

class relayed_connections final : public connection_owner {
public:
  explicit relayed_connections(swarm& owner);

  /// Creates a connection that `dial` starts. errc::overloaded at the limit, which each direction has of its own.
  result<std::shared_ptr<connection>> prepare_dial(const peer_info& relay);
  void dial(connection& prepared, const peer_id& peer, const peer_info& relay, const dial_options& how);
  /// Serves a stream of the stop protocol.
  void accept(const stream_ptr& stop);

  /// Stops the hole punching with a peer that has a direct connection now.
  void on_direct(const peer_id& peer);
  void disconnect(const peer_id& peer, const error& reason);
  void close();

private:
  struct entry {
    std::shared_ptr<connection> link;
    std::shared_ptr<circuit::hole_punch> punch;
    std::vector<std::weak_ptr<connection>> attempts; ///< direct ones in which this host is the client
    std::optional<loop::timer> deadline;
  };

  result<std::shared_ptr<memory_budget>> admit(connection& upgraded) override;
  void on_ready(connection& ready) override;
  void on_peer_stream(connection& link, const std::shared_ptr<transport_stream>& opened) override;
  void on_closed(connection& closed, const error& reason) override;

  result<std::shared_ptr<connection>> add(const peer_info& relay, bool outbound);
  status accept_circuit(const stream_ptr& stop);
  std::shared_ptr<circuit::hole_punch> make_punch(connection& link);
  void initiate(connection& link);
  void serve(connection& link, const stream_ptr& in);
  /// The entry of a connection that is still open, or null.
  entry* find(const std::weak_ptr<connection>& link);

  swarm& swarm_;
  settings settings_;
  std::map<connection*, entry> entries_;
};

} // namespace weir::libp2p
