#include "actors/support/service/commit_batcher.hpp"

#include "storage/records/groups/content_groups.hpp"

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
  const auto state = records_->snapshot();
  auto built = build(*state);
  if (!built || built->empty())
    return done(to_status(built));
  auto t = built->take();
  if (const auto settled = records::settle_groups(*state, t); !settled)
    return done(settled);
  const auto is_valid = keeps_invariants(*state, t);
  if (!is_valid)
    return done(is_valid.error());
  if (!*is_valid) // the committer raises the alert, or finds a conflict if the violation rests on a stale read
    return checked_by_->commit(
        self_, [t = std::move(t)](const records::reader&) { return transaction_builder{t}; },
        [this, build = std::move(build), done = std::move(done), tries](const status& outcome) {
          finish(build, done, tries, outcome);
        },
        {.conflicts = 1, .patient = false});
  auto open = filling_.lock();
  if (!open || open->entries.size() >= batch::max_transactions) {
    filling_ = open = std::make_shared<batch>();
    actor_wakeup{self_, [this, open] { send(open); }}.send();
  }
  open->request.items.push_back(std::move(t));
  open->entries.push_back({std::move(build), std::move(done), tries});
}

result<bool> commit_batcher::keeps_invariants(const records::reader& state, transaction& t) const {
  if (checked_by_ == nullptr || !checked_by_->invariants)
    return true;
  WEIR_TRY(const auto broken, (*checked_by_->invariants)(state, t));
  return !broken.has_value();
}

void commit_batcher::finish(build_transaction build, commit_done done, unsigned tries, const status& outcome) {
  if (!outcome && outcome.error().code == errc::conflict && tries > 1)
    commit(std::move(build), std::move(done), tries - 1);
  else
    done(outcome);
}

void commit_batcher::send(const std::shared_ptr<batch>& full) {
  if (filling_.lock() == full)
    filling_.reset();
  auto settle = [this, full](const result<cluster::batch_outcomes>& outcomes) {
    for (std::size_t i = 0; i < full->entries.size(); ++i) {
      auto& entry = full->entries[i];
      const auto outcome = outcomes ? outcomes->items.at(i) : status{outcomes.error()};
      finish(std::move(entry.build), std::move(entry.done), entry.tries, outcome);
    }
  };
  ask_(std::move(full->request)).then(settle);
}

} // namespace weir
