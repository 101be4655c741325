#include "actors/collections/edit_queue.hpp"

#include "actors/model/collections/append_only.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/usage.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::collections {

namespace {

/// Decides when a transaction takes no further edit.
class edit_budget {
public:
  void count(const transaction& t, bool is_object) {
    objects_ += is_object ? 1 : 0;
    other_mutations_ += is_object ? 0 : t.mutations.size();
    for (const auto& m : t.mutations)
      bytes_ += m.key.size() + (m.value ? m.value->size() : 0);
  }
  bool is_spent() const {
    return objects_ >= max_objects || other_mutations_ >= max_other_mutations || bytes_ >= max_bytes;
  }

private:
  static constexpr std::size_t max_objects = 2048, max_other_mutations = 1024;
  static constexpr std::size_t max_bytes = records::max_transaction_bytes / 4;
  std::size_t objects_ = 0, other_mutations_ = 0, bytes_ = 0;
};

/// Replicates the contents that `state` has created, except those that a later edit has removed again.
result<transaction_builder> replicate_created(const domain& d, const records::reader& state,
                                              const std::vector<const content*>& created) {
  std::vector<content> kept;
  kept.reserve(created.size());
  for (const auto* made : created) {
    WEIR_TRY(auto found, state.get<content>(made->id));
    if (found.value.state != content_state::removed)
      kept.push_back(std::move(found.value));
  }
  transaction_builder t;
  WEIR_CHECK(cluster::replicate_contents(d, state, kept, t));
  return t;
}

} // namespace

task<nothing> edit_queue::add(const caller& who, build_transaction build, const content* creates) {
  constexpr std::size_t max_waiting = 16'384;
  if (waiting_.size() >= max_waiting)
    return fail(errc::overloaded, "Too many changes to collections are waiting. Try again later.", {},
                std::to_string(max_waiting));
  waiting_.push_back({who, std::move(build), creates});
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
result<transaction_builder> edit_queue::build_one(const records::reader& state, const pending_edit& edit) {
  WEIR_TRY(auto t, edit.build(state));
  WEIR_CHECK(enforce_append_only(edit.who, state, t));
  if (edit.creates == nullptr || !accounts::is_operator(edit.creates->owner)) // the operator has no quota
    WEIR_CHECK(accounts::charge(state, service_.env().records(), t));
  // This comes last, because the edits that follow rely on the precondition that it adds.
  if (!t.empty() && !required_.contains(edit.who.token_hash)) {
    WEIR_CHECK(require_credential(edit.who, state, service_.now(), t));
    required_.insert(edit.who.token_hash);
  }
  return t;
}

/// The first try decides which edits belong to the transaction.
result<transaction_builder> edit_queue::build_group(const records::reader& newest) {
  records::transaction_batch batch{newest};
  edit_budget budget;
  std::vector<const content*> created;
  required_.clear();
  const bool first_try = taken_ == 0;
  for (std::size_t i = 0; first_try ? i < waiting_.size() && !budget.is_spent() : i < taken_; ++i) {
    auto& edit = waiting_[i];
    auto t = build_one(batch, edit);
    if (t && !t->empty()) {
      budget.count(t->look(), edit.creates != nullptr);
      if (edit.creates != nullptr)
        created.push_back(edit.creates);
    }
    edit.built = batch.add(std::move(t));
    taken_ = std::max(taken_, i + 1);
  }
  if (service_.env().cluster && !created.empty())
    WEIR_CHECK(batch.add(replicate_created(service_.env(), batch, created)));
  auto joined = std::move(batch).take();
  if (created.size() > 1)
    WEIR_CHECK(records::group_contents(newest, joined));
  return joined;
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
