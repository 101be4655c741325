#pragma once
// The steps of a start that come before the record store is opened. Each uses a libp2p host of its own, and blocks.
#include "node/config/options.hpp"
#include "node/support/folder/member_file.hpp"

namespace weir::cluster {

/// errc::precondition if a node has ever run in the folder, or if it has keys.
status check_folder_is_new(const data_folder& folder);

/// What the settings say about this member. The name is empty if they give none.
member describe_member(const node_options& options);
std::string default_member_name(const data_folder& folder);

/// Presents the invitation, and writes the member file. `network` is in the form of `chain_identity`.
result<member_file> join_cluster(const data_folder& folder, const node_options& options, const std::string& network,
                                 const filecoin::key_secret& given);

/// Replaces the shared records with the base of another member's, and clears `needs_copy`. Local tables stay.
/// `on_fetched` runs when the copy is complete and has not replaced anything yet.
status copy_records(const data_folder& folder, member_file& file, const std::function<status()>& on_fetched);
/// Asks the other members, for a member that can no longer unseal it.
result<bytes> fetch_cluster_secret(const data_folder& folder, const member_file& file);

} // namespace weir::cluster
