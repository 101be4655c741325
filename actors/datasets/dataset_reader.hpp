#pragma once
// Reads the files of data sets out of their CARs, verified: from the local piece file, or by range from the providers
// that have a deal for it.
//
// in:  read_part, list_generation
// out: ranges from providers (fetcher); retrieval.done, retrieval.failed
// Survives a restart: nothing; the state of a read is the caller's.
#include "actors/support/domain.hpp"
#include "messages/actors/datasets.hpp"
#include "messages/actors/fetch.hpp"
#include "messages/actors/replication.hpp"

#include <filesystem>

namespace weir {

struct dataset_backends;

struct dataset_reader_parts {
  std::filesystem::path pieces, lists;
  fetcher_actor fetcher;         ///< null in a node without a network
  car_supplier_actor supplier{}; ///< for a CAR that is neither here nor with a provider; may be null
  std::shared_ptr<const dataset_backends> backends{};
};

dataset_reader_actor spawn_dataset_reader(caf::actor_system& system, domain d, dataset_reader_parts parts);

} // namespace weir
