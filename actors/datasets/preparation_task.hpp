#pragma once
// The steps of a preparation, as a worker runs them. A step writes files only, and returns the transaction that makes
// them count. A step that is cancelled or killed before that transaction is committed is simply run again.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/datasets.hpp"
#include "storage/datasets/scanner.hpp"

#include <atomic>

namespace weir::datasets {

class source_monitor;

/// A scan that continues from step to step without listing its folders again.
struct open_scan {
  std::optional<datasets::scanner> scanner;
  std::uint32_t scan = 0, next_generation = 0; ///< what the record says if the last step was committed
  std::shared_ptr<remote_source> remote{};     ///< the source that the scanner lists, unless that is a folder
};

/// Shared by the service and one worker. Only the atomic members change.
struct preparation_task {
  preparation_step step = preparation_step::idle;
  std::string worker;
  dataset set;
  generation planned;              ///< while generating
  std::shared_ptr<open_scan> scan; ///< while scanning

  std::atomic<bool> cancelled{false};
  std::atomic<std::uint64_t> bytes{0};
  std::atomic<std::int64_t> updated{0}; ///< Unix milliseconds
};

struct task_environment {
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  std::filesystem::path folder;                       ///< has one folder of file lists for each data set
  std::shared_ptr<const dataset_backends> backends{}; ///< may be null
  std::shared_ptr<source_monitor> sources{};          ///< null on a node that is alone
};

/// Blocks until the step is done. errc::cancelled within milliseconds of `task.cancelled`.
result<build_transaction> run_task(preparation_task& task, const task_environment& env);

/// Stops the data set with this problem, unless it has moved on since the task began.
result<transaction_builder> fail_task(const records::reader& state, const preparation_task& task, const error& why);

} // namespace weir::datasets
