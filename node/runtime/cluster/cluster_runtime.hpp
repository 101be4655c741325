#pragma once
// The running cluster side of a member: the network between the members, and the actors below the actor tree.
#include "actors/model/cluster/context.hpp"
#include "actors/support/timer.hpp"
#include "node/config/options.hpp"
#include "node/support/folder/member_file.hpp"
#include "storage/filecoin/keystore.hpp"

#include <caf/actor_system.hpp>

namespace weir::api {
struct ipfs_services;
}
namespace weir::records {
class record_store;
}

namespace weir::cluster {

class cluster_runtime {
public:
  struct parts {
    const data_folder* folder = nullptr;
    member_file file;
    bytes secret;
    bool is_joining = false; ///< this start has copied the records
    std::shared_ptr<records::record_store> records;
    std::shared_ptr<filecoin::keystore> keys;
    api::ipfs_services* ipfs = nullptr; ///< must outlive `stop`
    watch_hub_actor hub;
    timer_actor timer;
  };

  cluster_runtime(caf::actor_system& system, const node_options& options, parts given);
  cluster_runtime(const cluster_runtime&) = delete;
  cluster_runtime& operator=(const cluster_runtime&) = delete;
  ~cluster_runtime(); ///< stops

  status start();
  /// Waits until this member has caught up. One that restarts waits only briefly, because it may be in a minority.
  status catch_up();
  /// Waits briefly until the leader-only actors run, if this member is the leader.
  void wait_for_leader_actors() const;
  /// Puts the addresses into this member's record. A joining member also waits until it votes.
  void announce(const std::map<std::string, std::string>& urls, const std::string& piece_url);

  record_store_actor store() const;
  const std::shared_ptr<cluster_context>& context() const;

private:
  struct state;
  std::unique_ptr<state> state_;
};

/// Call it when the node has stopped. A member whose records differ starts again here, to copy them. Returns the error
/// with which a member ends that stopped itself for another reason.
status finish_run(const std::filesystem::path& data);

} // namespace weir::cluster
