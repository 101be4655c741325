#pragma once
// A vault below an S3 prefix.

#include "adapters/datasets/s3_store.hpp"
#include "storage/vault/bucket_access.hpp"

namespace weir::datasets {

using s3_connector = std::function<result<std::shared_ptr<s3_store>>()>;

/// `connect` makes a client. One is kept for each call that runs at once, so that its connection is reused.
std::shared_ptr<vaults::vault_store> open_s3_vault(s3_connector connect, vaults::earlier_versions versions);

} // namespace weir::datasets
