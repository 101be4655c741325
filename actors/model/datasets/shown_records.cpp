#include "actors/support/schema/shown_records.hpp"
#include "actors/model/datasets/dataset_options.hpp"

namespace weir {

shown_records shown_dataset_records() {
  return {
      show_fields<dataset>({"id name owner path dealSize minSize maxSize skipUnreadable public created state "
                            "problem scan scanned generations generated files bytes bytesGenerated skipped index",
                            "active paused failed completed removed"},
                           allow::reader, shown::to_owner),
      show_fields<dataset_options>(
          {"dataset preserveMode preserveMtime pieceSize encryption storage exclude deleteExcluded ignoreCtime"},
          allow::reader, shown::to_owner_of<dataset>),
      show_fields<generation>({"dataset index scan files bytes problem root piece pieceSize carSize"}, allow::reader,
                              shown::to_owner_of<dataset>),
      show_fields<skipped_path>({"dataset path reason"}, allow::reader, shown::to_owner_of<dataset>),
  };
}

} // namespace weir
