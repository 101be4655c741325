#pragma once
// Which of the node's blocks an FFS instance may take by naming their CID: its own and public ones. Any other block
// looks missing.
// All functions may be called from any thread.
#include "storage/ipld/block_io.hpp"
#include "storage/records/store.hpp"

#include <functional>
#include <memory>

namespace weir::ffs {

/// Whether the records alone show that the instance may have the whole DAG.
result<bool> is_open_to_tenant(const std::shared_ptr<records::record_store>& records, const instance_id& tenant,
                               const cid& root);

/// Checks every block of the DAG, which can take long. errc::not_found names a block. An error of `go_on` ends it.
status check_tenant_dag(const std::shared_ptr<records::record_store>& records, block_source& blocks,
                        const instance_id& tenant, const cid& root, const std::function<status()>& go_on);

/// Refuses to import deals for a CID that the node knows and that is not open to the instance, unless only instances
/// store it. The imported content would be read from the local blocks.
status check_tenant_import(const std::shared_ptr<records::record_store>& records, const instance_id& tenant,
                           const cid& root);

} // namespace weir::ffs
