#include "actors/support/schema/shown_records.hpp"
#include "actors/model/datasets/replication_tables.hpp"

namespace weir {

shown_records shown_replication_records() {
  return {
      show_fields<replication>({"id owner created dataset path singleDeal minReplicas criteria client verified "
                                "duration startDelay maxPending maxBytesPerDay offline auction url urlPrefix state "
                                "problem total completed inProgress activeDeals pendingDeals",
                                "active paused completed failed removed"},
                               allow::reader, shown::to_owner),
      show_fields<replication_limits>({"replication maxDeals pieces allowPadding"}, allow::reader,
                                      shown::to_owner_of<replication>),
      show_fields<replication_car>({"replication number content path"}, allow::reader, shown::to_owner_of<replication>),
      show_fields<dataset_publication>({"dataset noStore ipnsName announced problem"}, allow::reader,
                                       shown::to_owner_of<dataset>),
      show_fields<provider_metrics>({"source provider values"}, allow::reader),
      show_fields<metric_source>({"name heads providers updated problem"}),
      show_fields<tracked_client>({"client lastHeight problem"}),
      show_fields<tracked_deal>({"client id provider piece paddedSize label verified sector start activation "
                                 "expiration state"}),
  };
}

} // namespace weir
