// Takes the place of the Raft adapter in a build without libraft.
#include "adapters/raft/raft_log.hpp"

namespace weir::cluster {

status check_cluster_support() {
  return fail(errc::unsupported, "This build of Weir has no clusters, because it was built without libraft 0.22.1. "
                                 "Build it again with that library, or use an archive that was built on Debian.");
}

std::unique_ptr<replicated_log> make_raft_log(raft_options /* options */) { // NOLINT(performance-*): the signature
  return nullptr;
}

result<stored_log> read_raft_log(records::synced_map& /* storage */) {
  return check_cluster_support().error();
}

status reset_raft_log(records::synced_map& /* storage */, const member_id& /* self */, log_marker /* start */) {
  return check_cluster_support();
}

status clear_raft_log(records::synced_map& /* storage */) {
  return check_cluster_support();
}

} // namespace weir::cluster
