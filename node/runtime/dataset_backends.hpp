#pragma once
// Connects data sets to the outside services that the configuration names.

#include "adapters/routing/keyring.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "node/config/options.hpp"
#include "storage/vault/bucket_access.hpp"

namespace weir {

struct dataset_backend_parts {
  std::string pieces_url;
  std::string devnet_url; ///< empty without an embedded devnet
  std::filesystem::path identity_file;
  std::shared_ptr<routing::keyring> keys;
};

/// Reads the files with tokens and credentials. errc::usage for settings that need another one.
result<std::shared_ptr<const dataset_backends>> open_dataset_backends(const node_options& options,
                                                                      const dataset_backend_parts& parts);

/// The settings of [dataset_s3].
vaults::bucket_endpoint shared_s3_endpoint(const node_options& options);

/// For a command that reads a vault without a node. S3 has the endpoint and the credentials of [dataset_s3], and also
/// serves the files that only its earlier versions have.
result<std::shared_ptr<vaults::vault_store>> open_vault(const node_options& options, const std::string& place);

} // namespace weir
