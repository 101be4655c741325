#pragma once
// Makes a data folder the only member of a cluster: a new one, a recovered one or an imported one. No node may be
// running on the folder. Each function can be repeated after a crash.
#include "actors/model/credentials/operator_credentials.hpp"
#include "actors/model/policy/tables.hpp"
#include "node/support/folder/member_file.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/records/store.hpp"

namespace weir::cluster {

/// `own` needs its id and name.
result<member_file> create_cluster(const data_folder& folder, const std::shared_ptr<records::record_store>& store,
                                   const filecoin::keystore& keys, const filecoin::key_secret& given, member own,
                                   const policy_values& policy);

struct founding_report {
  member_id self;
  revision head;
  std::vector<member> removed;
  revision lost_until; ///< the log was at least here, and the records were too old to follow it; else 0
  credentials::operator_credentials of_operator{}; ///< those that stay
};

/// Applies this member's whole log, removes all other members and pauses payments.
result<founding_report> recover_cluster(const data_folder& folder);

/// For the only member, after the loss of its key folder. Forgets the shared keys, which nothing can decrypt any more,
/// and shares those that the member has now.
status replace_cluster_secret(const data_folder& folder, const std::shared_ptr<records::record_store>& store,
                              const filecoin::keystore& keys, const filecoin::key_secret& given, member_file& file);

/// Writes the shared records, their history and the cluster's secret. Returns the revision.
result<revision> export_cluster(const data_folder& folder, const filecoin::key_secret& given,
                                const std::filesystem::path& file);
/// Fills a new folder from such a file, and pauses payments.
result<founding_report> import_cluster(data_folder& folder, const filecoin::key_secret& given,
                                       const std::filesystem::path& file);

} // namespace weir::cluster
