#pragma once
// admission: answers the method "join", with which a node that has an invitation becomes a member, and keeps this
// member's own record up to date.
//
// In:  "join" from any peer; this member's description, once after its start.
// Out: member records; the cluster's secret, to the peer that presented the invitation.
// Survives a restart: invitations and members, in their records.
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/consensus.hpp"

#include <caf/actor_system.hpp>

namespace weir::cluster {

inline constexpr const char* join_method = "join";
/// Answers a member that has lost its key folder with the cluster's secret. A member may export the wallet keys anyway.
inline constexpr const char* secret_method = "cluster.secret";
/// Among the URLs of a `join_request`: the joiner's feature level.
inline constexpr const char* joiner_level_name = "feature-level";
inline constexpr std::size_t max_members = 64;

/// What `weir cluster invite` prints.
struct join_token {
  static constexpr std::uint32_t version = 1;
  bytes secret;
  std::vector<named_value> addresses; ///< member id and multiaddr

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("secret", s.secret);
    v("addresses", s.addresses);
  }

  std::string text() const;
  /// errc::invalid_argument, without the text.
  static result<join_token> parse(std::string_view text);
};
/// The key of the invitation's record.
std::string invitation_key(bytes_view secret);

struct join_request {
  static constexpr std::uint32_t version = 1;
  bytes secret;
  std::string network; ///< the name and the genesis of the joiner's chain; empty without one
  member description;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("secret", s.secret);
    v("network", s.network);
    v("description", s.description);
  }
};

struct join_reply {
  static constexpr std::uint32_t version = 1;
  bytes cluster_secret;
  std::vector<member> members;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("clusterSecret", s.cluster_secret);
    v("members", s.members);
  }
};

struct admission_parts {
  committer commits;
  std::function<unix_ms()> wall;
  std::function<std::string()> network; ///< as in `join_request`
  bytes cluster_secret;
};

/// `add_peer` takes this member's description, and is answered when its record has it.
using admission_actor = peer_handler::extend<caf::replies_to<add_peer>::with<nothing>>;

admission_actor spawn_admission(caf::actor_system& system, admission_parts parts);

} // namespace weir::cluster
