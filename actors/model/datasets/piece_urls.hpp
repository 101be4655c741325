#pragma once
// The URLs from which providers download the CARs of replications, and the members of a cluster that serve them.

#include "actors/model/cluster/context.hpp"
#include "actors/model/datasets/replications.hpp"

namespace weir::datasets {

/// The entry of `member::urls` that a member has if it was given --public-url.
inline constexpr const char* public_url_name = "public";

/// The core members whose --public-url no other member has. Members that share one are behind a load balancer.
result<std::vector<cluster::member>> members_with_own_url(const records::reader& state);
/// Whether a member other than this one has its own URL. False on a node that is alone.
result<bool> has_other_servers(const cluster::cluster_context* cluster, const records::reader& state);
/// The member that was chosen to serve a deal of a replication, until the deal is published.
result<std::optional<cluster::member>> server_of(const records::reader& state, const deal& d);

/// The URL of the pieces listener from which the deal is downloaded. Empty means the leader's --public-url.
result<std::string> piece_base_url(const records::reader& state, const deal& d);
inline error no_public_url() {
  return fail(errc::no_network, "Providers cannot download from this node, so no deal is proposed. Set --public-url to "
                                "the URL at which they reach the --pieces listener.");
}
/// The size of the file that another server must have for the deal.
result<std::uint64_t> external_size(const records::reader& state, const replication& r, const deal& d);

/// A pieces listener answers this path with its tag in `listener_tag_header`. The tag shows where a URL leads.
inline constexpr const char *listener_tag_path = "/piece/health", *listener_tag_header = "Weir-Listener";
std::string listener_tag(const cluster::cluster_context* cluster);
/// Whether it is the tag of this node, or of another member of its cluster.
result<bool> is_own_listener_tag(const cluster::cluster_context* cluster, const records::reader& state,
                                 const std::string& tag);

} // namespace weir::datasets
