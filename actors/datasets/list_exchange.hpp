#pragma once
// Copies the file lists of data sets between the core members of a cluster. A member sends a new list to the others
// before it commits the step that wrote it, and fetches a list that it lacks when it needs it.
//
// `folder` has one folder of lists for each data set. The functions block, and do nothing on a node that is alone.
#include "actors/support/domain.hpp"
#include "messages/actors/consensus.hpp"

#include <filesystem>

namespace weir {
class disk_account;
}

namespace weir::datasets {

/// errc::unreachable if neither this member nor one that is up has the list.
status fetch_list(const domain& d, const std::filesystem::path& folder, const std::string& dataset_id, const cid& list);
/// Fetches the list even if this member has a file of it, which is then replaced.
status replace_list(const domain& d, const std::filesystem::path& folder, const std::string& dataset_id,
                    const cid& list);
/// Copies a file of source_cars.hpp, which its reader verifies. Only for a member. errc::unreachable.
status fetch_outline(const domain& d, disk_account& disk, const std::filesystem::path& folder,
                     const std::string& dataset_id, const cid& root);
/// errc::unreachable if fewer than --ack-replicas members have it then, although more are up.
status share_list(const domain& d, const std::filesystem::path& folder, const std::string& dataset_id, const cid& list);
/// Fetches the manifests of all completed data sets, and deletes their plans and the lists of removed data sets.
status mirror_lists(const domain& d, const std::filesystem::path& folder);

/// Answers the other members' calls of these functions.
cluster::peer_handler spawn_list_server(caf::actor_system& system, const domain& d,
                                        const std::filesystem::path& folder);

} // namespace weir::datasets
