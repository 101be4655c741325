#pragma once
// Produces the CARs that the node does not keep: those of data sets without stored CARs, and CAR files that are
// replicated from where they are. A CAR is handed out only if it has the recorded piece CID. One request runs at a
// time.
//
// in:  supply_car, inspect_car, report_source_error
// out: files in the folder of pieces, or in a cache of two CARs; the outlines of source_cars.hpp, with which ranges are
//      read without this actor; whether a source still gives its CAR
// Survives a restart: the outlines. The cache is emptied.

#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/replication.hpp"

namespace weir {

/// `folder` is where the file lists are kept.
car_supplier_actor spawn_car_supplier(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                      std::filesystem::path folder, std::shared_ptr<const dataset_backends> backends);

} // namespace weir
