#include "actors/support/service/commit_batcher.hpp"

namespace weir {

struct commit_batcher::batch {
  static constexpr std::size_t max_transactions = 256;
  struct entry {
    build_transaction build;
    commit_done done;
    unsigned tries = 0;
  };

  cluster::commit_batch request;
  std::vector<entry> entries;
};

void commit_batcher::commit(build_transaction build, commit_done done, unsigned tries) {
  auto built = build(*records_->snapshot());
  if (!built || built->empty())
    return done(to_status(built));
  auto open = filling_.lock();
  if (!open || open->entries.size() >= batch::max_transactions) {
    filling_ = open = std::make_shared<batch>();
    actor_wakeup{self_, [this, open] { send(open); }}.send();
  }
  open->request.items.push_back(built->take());
  open->entries.push_back({std::move(build), std::move(done), tries});
}

void commit_batcher::send(const std::shared_ptr<batch>& full) {
  if (filling_.lock() == full)
    filling_.reset();
  auto settle = [this, full](const result<cluster::batch_outcomes>& outcomes) {
    for (std::size_t i = 0; i < full->entries.size(); ++i) {
      auto& entry = full->entries[i];
      const auto outcome = outcomes ? outcomes->items.at(i) : status{outcomes.error()};
      if (!outcome && outcome.error().code == errc::conflict && entry.tries > 1)
        commit(std::move(entry.build), std::move(entry.done), entry.tries - 1);
      else
        entry.done(outcome);
    }
  };
  ask_(std::move(full->request)).then(settle);
}

} // namespace weir
