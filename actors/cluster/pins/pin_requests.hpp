#pragma once
// The requests of the service that owns the cluster's pins. On a node that is alone they fail with errc::precondition.
#include "actors/model/replicas/pins.hpp"
#include "actors/support/schema/type.hpp"
#include "actors/support/service/access.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id replicated_pins{"cluster_pins"};
} // namespace weir::service_ids

namespace weir::cluster {

inline constexpr std::int64_t max_pin_copies = 100;
inline constexpr std::size_t max_pin_origins = 20;

/// A number of copies as the APIs show it: -1 for every member.
inline std::int64_t shown_copies(std::uint32_t copies) {
  return copies == every_member ? std::int64_t{-1} : std::int64_t{copies};
}

struct cluster_pin_view : replicated_object {
  std::string mode;
  std::int64_t min = 0, max = 0;
  schema::map<std::string> metadata;

  static cluster_pin_view of(replicated_object o) {
    cluster_pin_view view{std::move(o), {}, 0, 0, {}};
    view.mode = view.pin.recursive ? "recursive" : "direct";
    view.min = shown_copies(view.min_copies);
    view.max = shown_copies(view.max_copies);
    for (auto& entry : metadata_of(view))
      view.metadata.emplace_back(std::move(entry.name), std::move(entry.value));
    return view;
  }
  void describe(schema::builder& f) {
    f.named("ClusterPin");
    f("cid", root);
    f("name", pin.name);
    f("mode", mode).one_of("recursive direct");
    f("owner", owner);
    f("replicationMin", min, "-1 means every member.");
    f("replicationMax", max);
    f("allocations", allocations, "The members that should hold a copy.");
    f("master", master, "The member that repairs and rebalances the pin.");
    f("members", preferred, "The preferred members.");
    f("blocks", pin.blocks, "0 until a member has the DAG.");
    f("bytes", size);
    f("metadata", metadata);
    f("origins", pin.origins);
    f("from", pin.update_of, "The pin that this one updates.");
    f("created", created);
    f("expires", pin.expires, "0 means never.");
  }
};

/// It is answered at the commit. A second pin of the CID replaces the options of the first. The sender has checked the
/// origins.
struct cluster_pin_request {
  static constexpr auto service = service_ids::replicated_pins;
  using response = cluster_pin_view;
  weir::cid cid;
  std::string name, mode;
  std::int64_t replication = 0, min_copies = 0, max_copies = 0; ///< 0: the default; -1: every member
  std::int64_t expires = 0;
  std::uint64_t expires_in = 0;
  schema::map<std::string> metadata;
  std::vector<std::string> members, origins;
  bool is_public = false;
  weir::cid from;

  void describe(schema::builder& f) {
    f("cid", cid, "The root of the DAG.").required();
    f("name", name, "A label for the pin.");
    f("mode", mode, "Pin the whole DAG (the default), or only this block. Direct is for the operator only.")
        .one_of("recursive direct");
    f("replication", replication, "The number of copies, or -1 for one on every member. The default is the node's.");
    f("replicationMin", min_copies, "Repair starts when there are fewer copies.");
    f("replicationMax", max_copies, "The number of copies to make.");
    f("expires", expires, "Remove the pin at this time.").in(schema::unit::time_ms);
    f("expiresIn", expires_in, "Remove the pin after this time.").in(schema::unit::seconds);
    f("metadata", metadata, "Your own keys and values.");
    f("members", members, "Names or ids of members that get a copy first.").at_most(max_pin_copies);
    f("origins", origins, "Where to ask first: multiaddrs that end in /p2p/ID, or URLs of trustless gateways.")
        .at_most(max_pin_origins);
    f("public", is_public, "Serve the DAG to every peer once it is complete.");
    f("from", from, "Take over the options and members of this pin, so that only the difference is fetched.");
  }
};

/// An empty `owner` is the caller. Only the operator may name another.
struct cluster_pin_reference {
  weir::cid cid;
  owner_id owner;
  void describe(schema::builder& f) {
    f("cid", cid, "The pinned CID.").required();
    f("owner", owner, "The pin belongs to this owner. Operator only.").in_query();
  }
};

struct cluster_unpin_request : cluster_pin_reference {
  static constexpr auto service = service_ids::replicated_pins;
  using response = cluster_pin_view;
};

/// Asks each responsive member, or only this one, to check its copies of these objects and to retry failed fetches.
/// An empty id means every object. Members that do not answer are skipped.
struct recover_objects {
  static constexpr auto service = service_ids::replicated_pins;
  using response = nothing;
  std::vector<object_id> ids;
  bool only_here = false;
};

/// Returns the pin that the caller means. Any thread may call it.
result<stored<replicated_object>> find_pin_of(const caller& who, const records::reader& state, const owner_id& owner,
                                              const cid& root);

} // namespace weir::cluster
