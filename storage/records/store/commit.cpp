// Group commit: one write and one sync for what a group has.
#include "storage/records/engine/usage_recount.hpp"
#include "storage/records/store/group_impl.hpp"
#include "storage/support/crash_point.hpp"

#include <utility>

namespace weir::records {

std::shared_ptr<transaction_group> record_store::begin_group(const std::shared_ptr<transaction_group>& before) {
  using parts = transaction_group::impl;
  auto made = [](auto&&... with) {
    auto group = std::make_unique<parts>(std::forward<decltype(with)>(with)...);
    return std::shared_ptr<transaction_group>{new transaction_group{std::move(group)}};
  };
  if (before) {
    // Not upon what fails: each group would fail with the one before, for as long as others come.
    std::lock_guard lock{before->impl_->ending};
    if (before->impl_->target && before->impl_->era == impl_->failures)
      return made(before->impl_->target, before->impl_->upto, before, before->impl_->era);
  }
  std::lock_guard lock{impl_->writing};
  auto target = impl_->records.writable();
  return target ? made(*target, impl_->head.load(), nullptr, impl_->failures.load()) : made(target.error());
}

std::vector<result<committed_ptr>> record_store::journal_group(transaction_group& group) {
  std::lock_guard lock{impl_->writing};
  auto& g = *group.impl_;
  g.newest.reset();
  auto before = std::exchange(g.before, {});
  if (before && before->impl_->not_there)
    g.not_there = before->impl_->not_there;
  else if (g.upto != g.base)
    if (auto written = write(g); !written) {
      g.not_there = written.error();
      ++impl_->failures;
    }
  if (const auto& refusal = g.closed ? g.closed : g.not_there; refusal || g.upto != g.base)
    impl_->last_commit.set(refusal ? status{*refusal} : status{});
  {
    std::lock_guard ending{g.ending};
    g.target.reset();
  }
  auto answers = std::exchange(g.done, {});
  // A conflict with what is not there is none.
  if (g.not_there)
    for (auto& answer : answers)
      if (answer || answer.error().code == errc::conflict)
        answer = *g.not_there;
  return answers;
}

/// It is committed when it is in the journal.
status record_store::write(transaction_group::impl& g) {
  {
    auto now = impl_->settled();
    if (!now)
      return now.error();
    if (*now != g.target || impl_->head.load() != g.base)
      return fail(errc::io, "The record store was reopened, and the transaction was not committed. Retry it.");
  }
  engine::put_number(g.changes->batch, "head", g.upto);
  engine::put_number(g.changes->batch, usage_head_mark, g.upto);
  crash_point("records.commit.before");
  WEIR_CHECK(impl_->log->append(g.entries, revision{g.upto}));
  crash_point("records.commit.journaled");
  g.target->set_pending(g.changes);
  impl_->head = g.upto;
  return {};
}

result<std::shared_ptr<engine>> record_store::impl::settled() {
  (void)records.apply_pending(); // after a failure they are opened anew, and have it from the journal
  return records.writable();
}

void record_store::apply_journaled() {
  (void)impl_->records.apply_pending(); // the next group is told
}

std::vector<result<committed_ptr>> record_store::write_group(transaction_group& group) {
  auto answers = journal_group(group);
  apply_journaled();
  return answers;
}

std::vector<result<committed_ptr>> record_store::commit_group(std::vector<transaction> group, unix_ms now) {
  auto made = begin_group();
  for (auto& t : group)
    made->add(std::move(t), now);
  return write_group(*made);
}

} // namespace weir::records
