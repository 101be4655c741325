#pragma once
// Scans data sets, generates their CARs and writes their indexes. Each step runs on a worker actor with its own thread.
// Data sets take turns at the workers. In a cluster each core member that can read a source leases steps of it.
//
// in:  dataset.created, dataset.changed, dataset.removed (log watch); list_workers
// out: generations, contents and pieces; dataset.progress, dataset.completed, dataset.failed
// Survives a restart: every plan and CAR that was committed. The steps that were running start again. So does the step
// of a worker that dies, up to three times.
#include "actors/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/datasets.hpp"

namespace weir {

/// `folder` is where the file lists are kept.
preparation_actor spawn_preparation_service(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                            std::filesystem::path folder, std::size_t workers,
                                            std::shared_ptr<const dataset_backends> backends);

} // namespace weir
