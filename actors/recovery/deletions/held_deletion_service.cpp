#include "actors/recovery/deletions/held_deletion_service.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/recovery/deletions/deletion_review.hpp"
#include "actors/support/service/gate_wakeups.hpp"
#include "actors/support/subscription.hpp"

#include <map>
#include <set>

namespace weir::recovery {

namespace {

/// No collection has this id.
constexpr const char* held_renewals_key = "renewals";

/// Erases up to 500 of the deletions that count, and sets `count` to their number. The next one gets the reason.
result<transaction_builder> release_counted(const records::reader& state, const collection_id& id,
                                            const deletion_review& review, std::uint64_t& count) {
  constexpr std::size_t max_released = 500;
  transaction_builder t;
  std::vector<held_deletion> counted;
  const auto take = [&](stored<held_deletion> row) {
    if (row.rev > review.at)
      return false;
    if (row.value.time < review.counted_before) {
      counted.push_back(std::move(row.value));
      return counted.size() < max_released;
    }
    if (auto waiting = row.value; std::exchange(waiting.waits_for, review.waits_for) != review.waits_for)
      t.update(row, waiting);
    return false;
  };
  WEIR_CHECK(state.each<held_deletion>(take, {records::encode_prefix(id), {}}));
  WEIR_CHECK(collections::release_deletions(state, counted, t));
  count = counted.size();
  return t;
}

/// The retired pieces whose deals a held deletion needs renewed.
result<std::set<cid>> find_held_renewals(const records::reader& state, epoch now) {
  std::set<cid> examined, due;
  const auto examine = [&](const content_id& id) -> status {
    WEIR_TRY(const auto c, state.find<content>(id));
    WEIR_TRY(const auto places, collections::places_if_removed(state, c));
    for (const auto& at : places) {
      if (!examined.insert(at.piece).second)
        continue;
      WEIR_TRY(const auto p, state.get<piece>(at.piece));
      WEIR_TRY(const auto copies, collections::copies_to_renew(state, c->value, at.piece, now));
      if (copies > 0 && p.value.state == piece_state::retired)
        due.insert(at.piece);
    }
    return {};
  };
  status outcome;
  WEIR_CHECK(state.each<held_deletion_content>([&](const stored<held_deletion_content>& row) {
    outcome = examine(row.value.content);
    return outcome.ok();
  }));
  if (!outcome)
    return outcome.error();
  return due;
}

/// The rollup retires the piece again once it is renewed, or no longer held.
result<transaction_builder> revive_for_renewal(const records::reader& state, const cid& id) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<piece>(id));
  auto after = before.value;
  if (std::exchange(after.state, piece_state::built) == piece_state::retired)
    t.update(before, after)
        .say(event_kind::piece_built, id.text(), {},
             {records::fact("bucket", after.bucket), records::fact("again", true)});
  return t;
}

class held_deletion_service final : public service {
public:
  held_deletion_service()
      : service{with_gate_wakeups({.events = kinds(), .parallel = 2, .contents = content_events::per_set})} {
    serve(&held_deletion_service::force);
  }

private:
  struct waiting_collection {
    /// From an event to the next pass. It grows with the duration of a pass, so that events cannot keep one running.
    std::int64_t delay_ms = 0;
  };

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {entry_stored,    entry_removed,  collection_changed, collection_removed, content_active,  content_lost,
            content_changed, content_wanted, content_removed,    content_failed,     bucket_complete, risk_cleared};
  }

  status start(const records::reader& state) override {
    WEIR_TRY(const auto all, collections::oldest_held_deletions(state));
    for (const auto& oldest : all)
      mark(oldest.removed.entry.collection.value);
    return {};
  }

  void on_event(const event& e) override {
    if (const auto kind = to_string(e.kind); !kind.starts_with("entry.") && !kind.starts_with("collection.")) {
      retry_all();
    } else if (const auto waiting = waiting_.find(e.subject); waiting != waiting_.end()) {
      retry(waiting->first, waiting->second);
    } else {
      mark(e.subject);
    }
  }

  void on_notification(const notification& /* change */) override { retry_all(); }

  void on_tick(epoch at) override {
    if (const bool is_current = env().is_chain_current(); std::exchange(was_current_, is_current) != is_current)
      retry_all();
    if (!waiting_.empty() && (renewals_at_ == no_epoch || at - renewals_at_ >= epochs_per_day)) {
      renewals_at_ = at;
      mark(held_renewals_key);
    }
  }

  void retry_all() {
    ++copy_events_;
    for (const auto& [key, waiting] : waiting_)
      retry(key, waiting);
  }

  void retry(const std::string& key, const waiting_collection& waiting) {
    mark_at(key, unix_ms{now().value + waiting.delay_ms});
  }

  task<nothing> reconcile(const std::string& key) override {
    return key == held_renewals_key ? renew_held_copies() : review_collection(collection_id{key});
  }

  task<nothing> review_collection(collection_id id) {
    constexpr std::int64_t min_delay_ms = 100, delay_per_pass = 20;
    const auto state = newest();
    WEIR_CO_TRY(const auto oldest, collections::oldest_held_deletion(*state, id));
    if (!oldest) {
      waiting_.erase(id.value);
      co_return nothing{};
    }
    const auto began = now();
    const auto events_before = copy_events_;
    const auto judge = [d = env(), state, first = oldest->value] { return review_deletions(d, *state, first); };
    WEIR_AWAIT(const auto review, run_blocking(pool_lane::read, judge));
    const auto delay_ms = std::max(min_delay_ms, delay_per_pass * (now().value - began.value));
    WEIR_AWAIT_CHECK(release(id, review));
    WEIR_CO_TRY(const auto left, collections::oldest_held_deletion(*newest(), id));
    if (!left) {
      waiting_.erase(id.value);
      co_return nothing{};
    }
    const auto& waiting = waiting_[id.value] = {delay_ms};
    if (copy_events_ != events_before)
      retry(id.value, waiting);
    co_return nothing{};
  }

  task<std::uint64_t> release(collection_id id, deletion_review review) {
    std::uint64_t total = 0, count = 0;
    const auto build = [&](const records::reader& state) { return release_counted(state, id, review, count); };
    do {
      WEIR_AWAIT_CHECK(commit(build));
      total += count;
    } while (count > 0);
    co_return total;
  }

  task<nothing> renew_held_copies() {
    const auto find = [state = newest(), at = current_epoch()] { return find_held_renewals(*state, at); };
    WEIR_AWAIT(const auto due, run_blocking(pool_lane::read, find));
    for (const auto& id : due)
      WEIR_AWAIT_CHECK(commit([&id](const records::reader& state) { return revive_for_renewal(state, id); }));
    co_return nothing{};
  }

  /// Accepts the id of a collection that was removed, whose deletions a paused node still holds.
  task<released_deletions> force(const request_context& c, const release_deletions_request& q) {
    const auto state = c.newest();
    collection_id id{q.collection};
    WEIR_CO_TRY(const auto by_id, collections::oldest_held_deletion(*state, id));
    if (!by_id) {
      WEIR_CO_TRY(const auto named, collections::find_collection(c.who, *state, q.collection));
      id = named.id;
    }
    const deletion_review all{revision{UINT64_MAX}, unix_ms{INT64_MAX}, {}};
    WEIR_AWAIT(const auto count, release(id, all));
    mark(id.value);
    co_return released_deletions{count};
  }

  std::map<std::string, waiting_collection> waiting_; ///< by the id of the collection
  std::uint64_t copy_events_ = 0;
  epoch renewals_at_ = no_epoch;
  bool was_current_ = false;
};

} // namespace

std::shared_ptr<service> make_held_deletion_service() {
  return std::make_shared<held_deletion_service>();
}

} // namespace weir::recovery
