#pragma once
// The folder DATA/cluster of a member:
//
//   member   a `member_file`. Its presence makes the node a member.
//   raft/    the replicated log
//   origin   see node/runtime/cluster/folder_origin.hpp
#include "messages/types/cluster.hpp"
#include "storage/filecoin/key_lock.hpp"
#include "storage/support/data_folder.hpp"

#include <optional>

namespace weir::cluster {

struct member_file {
  static constexpr std::uint32_t version = 3;
  member_id self;
  std::string sealed_secret;   ///< the cluster's secret, encrypted like this node's wallet keys
  std::vector<member> members; ///< as last known; without `self` after its removal
  bool needs_copy = false;     ///< the records must be copied from another member before they are opened
  /// The last --swarm, and the same with the port that it got. The other members know that port.
  std::vector<std::string> swarm, bound_swarm;

  std::vector<member_id> retired; ///< the members that recoveries of this folder have removed
  member_id retired_by;           ///< the member that has recovered the cluster without this one
  member_id differs_from;         ///< the member whose records must replace these
  bool is_duplicate = false;      ///< the last run ended because another process had this member's id
  bool is_removed = false;        ///< from its cluster, so it must not serve again

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("self", s.self);
    v("sealedSecret", s.sealed_secret);
    v("members", s.members);
    v("needsCopy", s.needs_copy);
    v("swarm", s.swarm);
    v("boundSwarm", s.bound_swarm);
    v("retired", s.retired, 2);
    v("retiredBy", s.retired_by, 2);
    v("differsFrom", s.differs_from, 2);
    v("isDuplicate", s.is_duplicate, 2);
    v("isRemoved", s.is_removed, 3);
  }
};

inline std::filesystem::path raft_folder(const std::filesystem::path& data) {
  return data / "cluster" / "raft";
}

/// Returns nothing for a node that is alone.
result<std::optional<member_file>> read_member_file(const std::filesystem::path& data);
status write_member_file(const std::filesystem::path& data, const member_file& file);

/// `given` is what opens the keystore.
result<std::string> seal_cluster_secret(const data_folder& folder, const filecoin::key_secret& given,
                                        bytes_view secret);
result<bytes> unseal_cluster_secret(const data_folder& folder, const filecoin::key_secret& given,
                                    const member_file& file);
result<bytes> unseal_cluster_secret(const filecoin::key_lock& lock, const member_file& file);

/// The name and the genesis of the folder's chain; empty if it has none.
std::string chain_identity(const std::filesystem::path& data);

} // namespace weir::cluster
