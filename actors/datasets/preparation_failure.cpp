// Records why a step of a preparation has failed, with what the user can do about it.
#include "actors/datasets/preparation_task.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "storage/datasets/source_folder.hpp"

namespace weir::datasets {

namespace {

const char* advice_for(const error& e) {
  if (e.code == errc::changed || e.code == errc::not_found)
    return " Run `weir prep rescan` to continue with the source as it is now.";
  if (e.code == errc::disk_full)
    return " Free space in the data folder and run `weir prep resume`. A data set that is larger than the disk "
           "needs `weir prep start --no-store`.";
  if (is_skippable(e))
    return " Fix that and run `weir prep resume`, or add --skip-unreadable to leave such paths out.";
  return e.code == errc::io || e.code == errc::internal || e.code == errc::unreachable
             ? " Run `weir prep resume` to try again."
             : "";
}

} // namespace

result<transaction_builder> fail_task(const records::reader& state, const preparation_task& task, const error& why) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<dataset>(task.set.id));
  if (!before || before->value.scan != task.set.scan || before->value.state != dataset_state::active)
    return t;
  auto set = before->value;
  set.state = dataset_state::failed;
  set.problem = {why.code, (why.value.empty() ? "" : why.value + ": ") + why.message + advice_for(why)};
  WEIR_TRY(const auto planned, state.find<generation>({set.id, task.planned.index}));
  if (task.step == preparation_step::generating && planned && !planned->value.done()) { // another member may have it
    auto failed = task.planned;
    failed.problem = set.problem;
    t.put(failed);
  }
  update_dataset(*before, set, event_kind::dataset_failed, t);
  return t;
}

} // namespace weir::datasets
