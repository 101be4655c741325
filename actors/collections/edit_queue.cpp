#include "actors/collections/edit_queue.hpp"

#include "actors/credentials/credentials.hpp"
#include "actors/holdings/usage.hpp"
#include "storage/records/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::collections {

task<nothing> edit_queue::add(const caller& who, build_transaction build) {
  constexpr std::size_t max_waiting = 16'384;
  if (waiting_.size() >= max_waiting)
    return fail(errc::overloaded, "Too many changes to collections are waiting. Try again later.", {},
                std::to_string(max_waiting));
  waiting_.push_back({who, std::move(build)});
  if (waiting_.size() == 1)
    schedule_flush();
  return waiting_.back().done.get_task();
}

/// The flush comes after the requests that are in the mailbox.
void edit_queue::schedule_flush() {
  auto flush = [this] {
    service_.commit([this](const records::reader& newest) { return build_group(newest); }, {.patient = false})
        .then([this](const result<nothing>& committed) { finish(committed); });
  };
  actor_wakeup{service_.self(), flush}.send();
}

/// `state` has the edits before this one, so they count against its owner's limits.
result<transaction_builder> edit_queue::build_one(const records::reader& state, const pending_edit& edit) const {
  WEIR_TRY(auto t, edit.build(state));
  WEIR_CHECK(accounts::charge(state, service_.env().records(), t));
  if (!t.empty())
    WEIR_CHECK(require_credential(edit.who, state, service_.now(), t));
  return t;
}

/// The first try decides which edits belong to the transaction.
result<transaction_builder> edit_queue::build_group(const records::reader& newest) {
  constexpr std::size_t max_mutations = 1024; // after which the transaction takes no further edit
  records::transaction_batch batch{newest};
  const bool first_try = taken_ == 0;
  for (std::size_t i = 0; first_try ? i < waiting_.size() && batch.mutations() < max_mutations : i < taken_; ++i) {
    waiting_[i].built = batch.add(build_one(batch, waiting_[i]));
    taken_ = std::max(taken_, i + 1);
  }
  return std::move(batch).take();
}

/// An edit's own error also waits for the commit, because it may follow from the edits before it.
void edit_queue::finish(const result<nothing>& committed) {
  crash_point("collection.edited");
  for (; taken_ > 0; --taken_, waiting_.pop_front()) // the queue is not empty while a handler adds its next edit
    waiting_.front().done(committed ? to_result(waiting_.front().built) : committed);
  if (!waiting_.empty())
    schedule_flush();
}

} // namespace weir::collections
