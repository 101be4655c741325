#pragma once
// A vault below an S3 prefix.

#include "adapters/datasets/s3_store.hpp"

namespace weir::datasets {

/// `connect` makes a client. One is kept for each call that runs at once, so that its connection is reused.
std::shared_ptr<vaults::vault_store> open_s3_vault(std::function<result<std::shared_ptr<s3_store>>()> connect);

} // namespace weir::datasets
