#pragma once
// Preparing data sets and reading their files. Implemented by actors/datasets.
#include "messages/actors/content.hpp"
#include "messages/types/datasets.hpp"

#include <memory>
#include <set>

namespace weir {

namespace datasets {
class part_reader;
}

enum class preparation_step : std::uint8_t { idle, scanning, generating, indexing, removing };

struct worker_status {
  std::string id;
  preparation_step step = preparation_step::idle;
  std::string dataset{};
  std::uint32_t generation = 0; ///< while generating
  std::uint64_t bytes = 0;      ///< read for that generation
  unix_ms updated{};            ///< when the worker last reported progress
};

struct worker_list {
  std::vector<worker_status> workers;
};

/// The progress of one reader through one part of a file. Only one request at a time may use it.
struct part_read {
  std::shared_ptr<datasets::part_reader> reader;
  cid piece;
  address only_provider{}; ///< if set, neither the local CAR nor another provider is used
  bool local_failed = false;
  std::set<address> failed{};
  std::string problems{}; ///< what the failed sources answered
  read_from from = read_from::local_or_provider;
  std::weak_ptr<part_read> next{}; ///< is read after this one, so their ranges are retrieved together
  std::shared_ptr<void> plan{};    ///< used by the reader only
};

/// Returns the next verified bytes, at least one and at most 3 MiB.
struct read_part {
  std::shared_ptr<part_read> read;
};

/// Returns the entries of a plan or manifest from number `skip` on.
struct list_generation {
  std::string dataset;
  cid list;
  std::uint64_t skip = 0, limit = 0;
};
struct listed_file {
  std::string path;
  std::uint64_t size = 0, start = 0, end = 0;
  cid node;
};
struct generation_files {
  std::vector<listed_file> files;
  bool more = false;
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_datasets, WEIR_TYPE_IDS(50))
WEIR_OWN_MESSAGE(weir_datasets, (weir::read_part))
WEIR_OWN_MESSAGE(weir_datasets, (weir::list_generation))
WEIR_OWN_MESSAGE(weir_datasets, (weir::generation_files))
CAF_END_TYPE_ID_BLOCK(weir_datasets)

namespace weir {

/// errc::unreachable if neither the local CAR nor a provider has the bytes.
using dataset_reader_actor =
    caf::typed_actor<caf::replies_to<read_part>::with<chunk>, caf::replies_to<list_generation>::with<generation_files>>;

} // namespace weir
