#include "actors/buckets/creator.hpp"

#include "actors/buckets/draft.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"
#include "storage/support/crash_point.hpp"

#include <deque>
#include <set>

namespace weir {

namespace {

class bucket_creator final : public service {
public:
  explicit bucket_creator(bucket_policy policy)
      : service{{.events = {event_kind::content_stored, event_kind::content_requeued, event_kind::content_wanted},
                 .contents = content_events::per_set}},
        policy_{policy} {
    serve(&bucket_creator::create);
    serve(&bucket_creator::close);
    serve(&bucket_creator::remove);
    serve(&bucket_creator::flush);
    serve(&bucket_creator::carry_overflow);
  }

private:
  using draft_step = std::function<status(bucket_draft&)>;

  // Any other item is the key of a set in `deferred_`.
  static constexpr const char* assignment_item = "assignment";
  static constexpr const char* schedule_item = "schedule";
  /// Further sets are found by a scan, once these are assigned.
  static constexpr std::size_t max_queued_sets = 65'536;
  static constexpr std::size_t buckets_per_transaction = 128;

  status start(const records::reader&) override {
    mark(assignment_item);
    return {};
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::content_requeued && fact_of(e, "piece").empty()) { // its packing has failed
      deferred_.insert(e.subject);
      return mark_at(e.subject, current_epoch() + policy_.requeue_after);
    }
    enqueue(e.subject);
    mark(assignment_item);
  }

  void on_tick(epoch now) override {
    if (!std::exchange(has_ticked_, true))
      end_turn();
    if (!open_ || !open_->due(now, 1).empty())
      mark(schedule_item);
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == assignment_item)
      return assign_queued();
    if (key == schedule_item)
      return close_due();
    return assign_deferred(key);
  }

  task<bucket> create(const request_context&, const create_bucket_request& q) {
    return change_bucket([&q](bucket_draft& draft) { return draft.create(q.spec); });
  }

  task<bucket> close(const request_context&, const close_bucket_request& q) {
    return change_bucket([&q](bucket_draft& draft) { return draft.close(q.which); });
  }

  task<bucket> remove(const request_context&, const remove_bucket_request& q) {
    return change_bucket([&q](bucket_draft& draft) { return draft.remove(q.id); });
  }

  task<nothing> flush(const request_context&, const await_assignments&) {
    if (current_epoch() == no_epoch)
      return fail(errc::precondition, "The node has not seen the chain yet, so it cannot close a bucket.");
    needs_scan_ = true; // the events of the newest contents may still be on their way
    return await_pass(assignment_item);
  }

  task<nothing> carry_overflow(const request_context&, const carry_overflow_request& q) {
    const draft_step step = [&q](bucket_draft& draft) { return draft.carry_overflow(q.from, q.contents); };
    WEIR_AWAIT_CHECK(commit_draft(step, false));
    mark(schedule_item);
    co_return nothing{};
  }

  bool enqueue(std::string key) {
    const bool has_room = queued_.size() < max_queued_sets;
    if (has_room)
      queued_.push_back(std::move(key));
    needs_scan_ |= !has_room;
    return has_room;
  }

  status scan_unassigned() {
    needs_scan_ = false;
    const auto state = newest();
    auto scanned = each_unassigned(*state, [this](const records::content_set& set) -> result<bool> {
      return deferred_.contains(set.key()) || enqueue(set.key());
    });
    needs_scan_ |= !scanned;
    return scanned;
  }

  /// Assigns the sets that are queued now. Later ones get another pass, so that a flush ends under constant load.
  task<nothing> assign_queued() {
    const auto scanned = needs_scan_ ? scan_unassigned() : status{};
    for (auto left = queued_.size(); left > 0;) {
      std::size_t taken = 0;
      const draft_step step = [this, left, &taken](bucket_draft& draft) -> status {
        for (taken = 0; taken < left && !draft.is_full();)
          WEIR_CHECK(draft.assign(queued_[taken++]));
        needs_scan_ |= draft.may_have_missed_contents();
        return {};
      };
      WEIR_AWAIT_RESULT(const auto assigned, commit_draft(step));
      if (assigned)
        crash_point("bucket.assigned");
      else if (taken == 0)
        co_return assigned.error();
      for (left -= taken; taken > 0; --taken, queued_.pop_front())
        if (!assigned) // each becomes an item of its own, so that one that keeps failing does not block the others
          mark(*deferred_.insert(queued_.front()).first);
    }
    if (needs_scan_ && scanned)
      mark(assignment_item);
    co_return to_result(scanned);
  }

  task<nothing> assign_deferred(const std::string& key) {
    const draft_step step = [this, &key](bucket_draft& draft) {
      auto assigned = draft.assign(key);
      needs_scan_ |= draft.may_have_missed_contents();
      return assigned;
    };
    WEIR_AWAIT_CHECK(commit_draft(step));
    deferred_.erase(key);
    mark(assignment_item);
    co_return nothing{};
  }

  task<nothing> close_due() {
    WEIR_AWAIT_CHECK(commit_draft([](bucket_draft& draft) { return draft.look_at_time(buckets_per_transaction); }));
    on_tick(current_epoch());
    co_return nothing{};
  }

  task<bucket> change_bucket(std::function<result<bucket>(bucket_draft&)> change) {
    bucket changed;
    const draft_step step = [&](bucket_draft& draft) -> status {
      WEIR_TRY(changed, change(draft));
      return {};
    };
    WEIR_AWAIT_CHECK(commit_draft(step, false));
    co_return changed;
  }

  /// Commits one draft at a time, because each starts from the open buckets that the previous one left.
  task<nothing> commit_draft(draft_step step, bool retry_on_full_disk = true) {
    if (std::exchange(is_busy_, true))
      WEIR_AWAIT_CHECK(waiting_.emplace_back().get_task());
    open_buckets::changes changed;
    bool is_retry = false;
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      if (std::exchange(is_retry, true)) // after a conflict or an unknown outcome the index may be outdated
        open_.reset();
      if (!open_) {
        WEIR_TRY(open_, find_open_buckets(state));
      }
      bucket_draft draft{state, *open_, {policy_, current_epoch(), now(), env().world.uuid, env().archive.get()}};
      WEIR_CHECK(step(draft));
      return std::move(draft).take(changed);
    };
    WEIR_AWAIT_RESULT(auto outcome, commit(build, {.patient = retry_on_full_disk}));
    if (outcome)
      open_->apply(changed);
    end_turn();
    co_return outcome;
  }

  /// The next draft starts from the mailbox, so that a long queue does not recurse.
  void end_turn() {
    is_busy_ = !waiting_.empty();
    if (!is_busy_)
      return;
    actor_wakeup{self(), [next = waiting_.front()] { next(nothing{}); }}.send();
    waiting_.pop_front();
  }

  bucket_policy policy_;
  std::optional<open_buckets> open_;
  std::deque<std::string> queued_; ///< keys of sets, in the order in which they were stored
  std::set<std::string> deferred_; ///< keys of sets that wait for a retry
  bool needs_scan_ = true;         ///< the records may have unassigned sets that are not queued
  bool has_ticked_ = false;
  bool is_busy_ = true; ///< the first tick ends the first turn, because a draft needs the epoch
  std::deque<task_promise<nothing>> waiting_;
};

} // namespace

std::shared_ptr<service> make_bucket_creator(bucket_policy policy) {
  return std::make_shared<bucket_creator>(policy);
}

} // namespace weir
