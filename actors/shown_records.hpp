#pragma once
// The records that watches carry. Each domain defines its rows in its own shown_records.cpp.
#include "actors/support/schema/shown_records.hpp"

namespace weir {

shown_records shown_content_records();
shown_records shown_deal_records();
shown_records shown_ffs_records();
shown_records shown_account_records();
shown_records shown_credential_records();
shown_records shown_ipfs_records();
shown_records shown_collection_records();
shown_records shown_cluster_records();
shown_records shown_dataset_records();
shown_records shown_replication_records();
shown_records shown_queue_records();

const shown_records& all_shown_records();
/// Null for a table that watches do not carry.
const shown_record* find_shown_record(table_id table);

} // namespace weir
