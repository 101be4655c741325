#pragma once
// The part of the store check that covers data sets and replicated CAR files.
#include "actors/disk/store_report.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/replication.hpp"

namespace weir::datasets {

/// Compares each local CAR with its piece CID, and each file list with its CID, and adds what is wrong to `report`.
/// With `repair`, a CAR whose source is a folder is generated again. That also works while the node is stopped,
/// unless the CAR is encrypted.
/// `member` and `keys` are as for `check_whole_store`. With `repair`, a member also gets a damaged file list from
/// another one.
status check_cars(const std::filesystem::path& data_folder, const records::record_store& records,
                  const store_check_options& options, store_report& report, const domain* member,
                  const piece_keys& keys);

struct car_repairers {
  std::shared_ptr<service_directory> services;
  car_supplier_actor supplier; ///< may be null
};

/// Repairs the CARs that `report` names, one after the other: from another member or a provider, or else from the
/// source. `done` gets the report without them.
void repair_cars(caf::scheduled_actor* self, const car_repairers& repairers, const records::reader& state,
                 store_report report, std::function<void(const store_report&)> done);

} // namespace weir::datasets
