#include "actors/datasets/stall_reporter.hpp"

#include "actors/cluster/replication/replicas.hpp"
#include "actors/datasets/dataset_records.hpp"
#include "actors/datasets/preparation_leases.hpp"
#include "actors/support/timer.hpp"

#include <algorithm>

namespace weir::datasets {

void stall_reporter::cannot_work_on(const std::string& id) {
  if (!d_.cluster)
    return report(id, {errc::precondition, "The node runs no preparation workers. Enable [deal_preparation_service] "
                                           "and [deal_preparation_worker] in its configuration."});
  const auto before = d_.look()->get<dataset>(id);
  if (!before || before->value.state != dataset_state::active || !watched_.insert(id).second)
    return;
  run_after(self_, d_.commits.timer, std::chrono::seconds{10}, [this, id, seen = before->rev] {
    watched_.erase(id);
    const auto state = d_.look();
    if (const auto now = state->get<dataset>(id); !now || now->rev != seen)
      return cannot_work_on(id);
    const auto is_up = [this](const preparation_lease& l) { return cluster::is_responsive(*d_.cluster, l.member); };
    if (std::ranges::none_of(leases_of(*state, id), is_up))
      report(id, {errc::precondition, "No member is working on the data set. It needs a core member that is up, has "
                                      "the source under its --reference-root, and has a free worker."});
  });
}

void stall_reporter::working_on(const dataset& set) {
  if (set.problem.code == errc::precondition)
    report(set.id, {});
}

void stall_reporter::report(const std::string& id, problem why) {
  const auto build = [id, why = std::move(why)](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, newest.find<dataset>(id));
    if (!before || before->value.state != dataset_state::active || before->value.problem.message == why.message)
      return t;
    auto after = before->value;
    after.problem = why;
    update_dataset(*before, after, event_kind::dataset_progress, t);
    return t;
  };
  d_.commits.commit(self_, build, [](const status&) {});
}

} // namespace weir::datasets
