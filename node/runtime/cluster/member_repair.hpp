#pragma once
// The steps of a start that restore what a member's folder has lost, and the reasons for which a member stops itself.
#include "messages/actors/replicated_log.hpp"
#include "node/support/folder/member_file.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/records/store.hpp"

namespace weir::cluster {

/// Copies the records from another member if they are missing, salvaged, too old or different from the cluster's.
/// Returns whether it did.
result<bool> repair_records(const data_folder& folder, member_file& file);

/// Returns the cluster's secret. If the key folder that sealed it is lost, it comes from another member. The only
/// member of a cluster makes a new one.
result<bytes> open_cluster_secret(const data_folder& folder, const filecoin::key_secret& given, member_file& file,
                                  const std::shared_ptr<records::record_store>& store, const filecoin::keystore& keys);

/// Asks `peer` whether this member may run. `on_refusal` gets the change that records why not, on the network's thread.
/// `done` runs in any case.
void ask_member_check(peer_transport& transport, const member_id& peer, std::uint64_t session,
                      std::function<void(const std::function<void(member_file&)>&)> on_refusal,
                      std::function<void()> done = {});

/// The error with which a member ends that has stopped itself.
status stop_reason(const member_file& file);
/// Replaces this process with a new one that has the same arguments and environment. Returns only if that fails.
void restart_process();

} // namespace weir::cluster
