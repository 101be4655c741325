#include "actors/recovery/runs/run_service.hpp"

#include "actors/buckets/requests.hpp"
#include "actors/collections/coverage_loss.hpp"
#include "actors/model/budgets/ordered_pieces.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/recovery/catalog/catalog_requests.hpp"
#include "actors/recovery/runs/safe_runs.hpp"
#include "actors/support/service/gate_wakeups.hpp"
#include "actors/support/subscription.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

constexpr const char* counted_runs_table = "counted-runs";
/// Nightly runs differ in length, so one may end this much less than a day after the last.
constexpr epoch_delta run_end_tolerance = epochs_per_day / 6;

struct waiting_buckets {
  std::vector<bucket> open_warm;
  bool is_packing = false;
};

result<bool> is_warm(const domain& env, const records::reader& state, const bucket& b) {
  return warm::resolves_to_warm(state, env.archive.get(), b.providers.storage);
}

/// Whether a warm piece is about to be built, which takes the catalog along. A bucket's age counts, so that one that is
/// stuck holds no run back.
result<bool> is_packing_warm_piece(const domain& env, const records::reader& state, epoch now) {
  result<bool> found = false;
  WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& row) {
    const auto& b = row.value;
    if (b.state == bucket_state::init && b.ready != bucket_ready::open && !b.problem.any()
        && now - b.ready_at < epochs_per_day)
      found = is_warm(env, state, b);
    return found && !*found;
  }));
  return found;
}

/// The newest run of a backup, if it has changed something and was not sent yet.
result<std::optional<sync_run>> unsent_run(const records::reader& state, const collection_id& id) {
  WEIR_TRY(const auto marks, collections::marks_of(state, id));
  std::optional<sync_run> found;
  const auto take = [&](stored<sync_run> row) {
    if (!collections::has_reached_end(row.value))
      return true;
    if (row.value.is_backup && collections::first_equal_run(row.value) > marks.sent_run)
      found = std::move(row.value);
    return false;
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(id), {}}));
  return found;
}

result<waiting_buckets> find_waiting_buckets(const records::reader& state, const collection_id& id) {
  waiting_buckets found;
  WEIR_CHECK(each_share_sample(state, id, [&](const records::collection_share&, const content& c) -> status {
    if (c.state != content_state::in_bucket || std::ranges::count(found.open_warm, c.bucket, &bucket::id) > 0)
      return {};
    WEIR_TRY(const auto b, state.get<bucket>(c.bucket));
    if (b.value.ready != bucket_ready::open)
      found.is_packing = true;
    else if (c.providers.is_warm() && b.value.every == 0)
      found.open_warm.push_back(b.value);
    return {};
  }));
  return found;
}

struct run_review {
  run_safety safety;
  revision uncarried{}; ///< that of the sent run, if it is packed and no piece has taken its record along
};

result<run_review> review_runs(const domain& env, const records::reader& state, const collection_id& id) {
  const auto chain = evidence_of(env.world);
  assessor assess{state, chain};
  run_judge judge{env.records(), state, *env.archive, assess, chain.read_due, *env.stopping};
  run_review review;
  WEIR_TRY(review.safety, judge.judge(id));
  WEIR_TRY(const auto marks, collections::marks_of(state, id));
  WEIR_TRY(const auto sent, state.find<sync_run>({id, ~marks.sent_run}));
  WEIR_TRY(const bool needs_part, sent&& may_be_whole(sent->value) ? judge.needs_part(*sent) : result<bool>{false});
  if (needs_part) {
    WEIR_TRY(const auto waiting, find_waiting_buckets(state, id));
    WEIR_TRY(const bool is_shared, is_packing_warm_piece(env, state, env.clock->now()));
    review.uncarried = waiting.is_packing || is_shared ? revision{} : sent->rev;
  }
  return review;
}

/// A collection that has no payer in `known` counts with its owner.
result<std::set<owner_id>> payers_of_uncarried_runs(const domain& env, const records::reader& state,
                                                    const std::map<collection_id, std::optional<owner_id>>& known) {
  const auto chain = evidence_of(env.world);
  assessor assess{state, chain};
  run_judge judge{env.records(), state, *env.archive, assess, chain.read_due, *env.stopping};
  std::set<owner_id> payers;
  for (const auto& [id, payer] : known) {
    WEIR_TRY(const auto parent, state.find<collection>(id));
    WEIR_TRY(const auto marks, collections::marks_of(state, id));
    WEIR_TRY(const auto sent, state.find<sync_run>({id, ~marks.sent_run}));
    if (!parent || !sent || !may_be_whole(sent->value))
      continue;
    WEIR_TRY(const bool needs_part, judge.needs_part(*sent));
    if (needs_part)
      payers.insert(payer.value_or(parent->value.owner));
  }
  return payers;
}

result<std::vector<sync_run>> newly_altered_runs(const records::reader& state, const collection_id& id) {
  WEIR_TRY(auto runs, candidate_runs(state, id));
  if (!runs.empty())
    WEIR_CHECK(find_altered_runs(state, id, runs));
  std::erase_if(runs, may_be_whole);
  return runs;
}

result<transaction_builder> record_altered_runs(const records::reader& state, const std::vector<sync_run>& runs) {
  transaction_builder t;
  for (const auto& run : runs) {
    WEIR_TRY(const auto before, state.find<sync_run>({run.collection, ~run.number}));
    if (!before || before->value.is_altered)
      continue;
    auto after = before->value;
    after.is_altered = true;
    t.update(*before, after);
  }
  return t;
}

result<transaction_builder> change_run_marks(const records::reader& state, const collection_id& id,
                                             const std::function<void(run_marks&)>& change) {
  using records::fact;
  transaction_builder t;
  WEIR_TRY(const auto parent, state.find<collection>(id));
  WEIR_TRY(const auto found, state.find<run_marks>(id));
  const auto before = found ? found->value : run_marks{id};
  auto after = before;
  change(after);
  if (!parent || records::encode(after) == records::encode(before))
    return t;
  (found ? t.update(*found, after) : t.create(after)).must_be_present<collection>(id);
  records::facts changed{fact("name", parent->value.name), fact("cid", parent->value.cid)};
  const auto names = changed.size();
  if (after.safe_run != before.safe_run)
    changed.push_back(fact("safeRun", after.safe_run));
  if (after.recoverable_run != before.recoverable_run)
    changed.push_back(fact("recoverableRun", after.recoverable_run));
  if (changed.size() > names)
    t.say(event_kind::collection_changed, id.value, parent->value.owner, std::move(changed));
  return t;
}

/// An item is a collection that has runs.
class run_service final : public service {
public:
  run_service() : service{with_gate_wakeups({.events = kinds(), .contents = content_events::per_set})} {
    serve(&run_service::send_all);
    serve(&run_service::pay_for_bucket);
  }

private:
  struct tracked_collection {
    /// These grow with the duration of the work, so that events cannot keep it running.
    unix_ms next_review{}, next_count{};
    bool is_waiting = true;                          ///< its last run may not be safe yet
    bool is_deferred = false;                        ///< that run waits for the next daily piece
    std::optional<owner_id> requested_by{}, payer{}; ///< of its sending, unless that is the daily one
  };

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {entry_stored, entry_removed, collection_changed, collection_removed, bucket_complete,  content_active,
            content_lost, risk_raised,   risk_cleared,       chain_back,         content_degraded, vault_removed};
  }

  /// Whether the event can take a mark from a collection whose last run is safe.
  static bool is_bad_news(const event& e) {
    using enum event_kind;
    constexpr std::array bad{archive_changed, catalog_problem,  content_lost,  deal_unhealthy, deal_slashed,
                             risk_raised,     content_degraded, vault_changed, vault_removed};
    return std::ranges::count(bad, e.kind) > 0 || (e.kind == deal_checked && fact_of(e, "healthy") == "false");
  }

  status start(const records::reader& state) override {
    return state.each<sync_run>([this](const stored<sync_run>& run) {
      if (const auto& key = run.value.collection.value; tracked_.try_emplace(key).second)
        mark(key);
    });
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::collection_changed && !fact_of(e, "run").empty()) {
      tracked_.try_emplace(e.subject);
      mark(e.subject);
    } else if (const auto kind = to_string(e.kind); kind.starts_with("entry.") || kind.starts_with("collection.")) {
      if (const auto known = tracked_.find(e.subject); known != tracked_.end())
        mark_at(e.subject, std::max(known->second.next_review, known->second.next_count));
    } else {
      if (e.kind == event_kind::bucket_complete)
        report_outcome("reading a completed bucket", note_aged_bucket(bucket_id{e.subject}));
      mark_reviews(is_bad_news(e));
    }
  }

  void on_notification(const notification& /* change */) override { mark_reviews(false); }

  /// The first tick can come after `chain_current`.
  void on_tick(epoch /* now */) override {
    if (!awaiting_chain_.empty() && has_current_copies(env(), *newest()))
      for (const auto& key : std::exchange(awaiting_chain_, {}))
        mark(key);
  }

  void mark_reviews(bool of_all) {
    for (const auto& [key, each] : tracked_)
      if (each.is_waiting || of_all)
        mark_at(key, each.next_review);
  }

  /// A bucket that has closed by its age takes the waiting runs along, so it is the day's piece of the other backups.
  status note_aged_bucket(const bucket_id& id) {
    WEIR_TRY(const auto found, newest()->find<bucket>(id));
    if (!found)
      return {};
    const auto& b = found->value;
    WEIR_TRY(const bool is_rented, is_warm(env(), *newest(), b));
    if (b.ready != bucket_ready::age || !is_rented || b.ready_at - b.created_at < epochs_per_day - run_end_tolerance)
      return {};
    std::set<std::string> carried;
    for (const auto& [key, each] : tracked_)
      if (each.is_deferred)
        carried.insert(key);
    if (!carried.empty())
      aged_piece_ = {b.ready_at, std::move(carried)};
    return {};
  }

  task<std::vector<warm::fee_charge>> charges_for(const owner_id& owner, const bucket_id& place) const {
    return run_blocking(pool_lane::read, [state = newest(), owner, place, at = current_epoch()] {
      return warm::charges_for_piece(*state, {owner}, place, at);
    });
  }

  task<bool> send_all(const request_context& c, const send_runs_request& q) {
    const auto payer = q.owner.value.empty() ? operator_owner : q.owner;
    WEIR_TRY(const bool is_in_vaults, needs_vault(*c.newest()));
    if (is_in_vaults || !has_providers(env()))
      return true;
    bool has_run = false;
    for (auto& [key, each] : tracked_) {
      WEIR_TRY(const auto parent, c.newest()->find<collection>(collection_id{key}));
      if (!parent || (!q.owner.value.empty() && parent->value.owner != q.owner))
        continue;
      WEIR_TRY(const auto run, unsent_run(*c.newest(), parent->value.id));
      has_run = has_run || run;
      each.requested_by = payer;
      mark(key);
    }
    return has_run ? charges_for(payer, {}).map([](const auto& charges) { return !charges.empty(); })
                   : task<bool>{true};
  }

  task<bool> pay_for_bucket(const request_context& /* c */, const pay_for_bucket_request& q) {
    return charge_for_bucket(q.owner, q.bucket);
  }

  /// An owner who has the bucket to herself is charged for its copies when they are planned.
  task<bool> charge_for_bucket(owner_id owner, bucket_id id) {
    const auto find = [state = newest(), owner, id]() -> result<bool> {
      bool found = false;
      WEIR_CHECK(records::each_set_of_bucket(*state, id, [&](const records::content_set& set) -> result<bool> {
        found =
            set.sample.state == content_state::in_bucket && set.sample.providers.is_warm() && set.sample.owner != owner;
        return !found;
      }));
      return found;
    };
    WEIR_AWAIT(const bool is_shared, run_blocking(pool_lane::read, find));
    if (!is_shared || owner == operator_owner)
      co_return true;
    WEIR_AWAIT(const auto charges, charges_for(owner, id));
    if (charges.empty())
      co_return false;
    const auto build = [&charges](const records::reader&) -> result<transaction_builder> {
      transaction_builder t;
      if (!charges.front().amount.zero())
        t.put(charges.front());
      return t;
    };
    WEIR_AWAIT_CHECK(commit(build));
    co_return true;
  }

  unix_ms pause_after(unix_ms began, std::int64_t factor) const {
    constexpr std::int64_t min_ms = 100, max_ms = 3'600'000;
    return unix_ms{now().value + std::clamp(factor * (now().value - began.value), min_ms, max_ms)};
  }

  task<nothing> reconcile(const std::string& key) override {
    const collection_id id{key};
    WEIR_CO_TRY(const auto parent, newest()->find<collection>(id));
    if (!parent) {
      tracked_.erase(key);
      co_return to_result(save_count(key, std::nullopt));
    }
    WEIR_CO_TRY(const auto settings, effective_archive_settings(*newest(), env().archive.get()));
    const bool has_catalog = settings.has_catalog() && (settings.needs_vault || has_providers(env()));
    tracked_[key].is_waiting = has_catalog;
    if (has_catalog)
      WEIR_AWAIT_CHECK(count_if_changed(id, parent->rev));
    if (!has_current_copies(env(), *newest())) {
      awaiting_chain_.insert(key);
      co_return nothing{};
    }
    if (!settings.needs_vault && has_providers(env()))
      WEIR_AWAIT_CHECK(send_if_due(id));
    if (has_catalog)
      WEIR_AWAIT_CHECK(review(id));
    co_return nothing{};
  }

  /// Finds the runs that have lost an entry in any way, so that a status need not read each file.
  task<nothing> count_if_changed(collection_id id, revision changed) {
    constexpr std::int64_t pause_per_count = 50;
    WEIR_CO_TRY(const auto runs, candidate_runs(*newest(), id));
    if (runs.empty())
      co_return nothing{};
    const auto position =
        std::to_string(changed.value) + " " + std::to_string(collections::first_equal_run(runs.front()));
    if (env().records().local_find(counted_runs_table, id.value).value_or({}) == position)
      co_return nothing{};
    const auto began = now();
    if (began < tracked_[id.value].next_count) {
      mark_at(id.value, tracked_[id.value].next_count);
      co_return nothing{};
    }
    const auto count = [state = newest(), id] { return newly_altered_runs(*state, id); };
    WEIR_AWAIT(const auto altered, run_blocking(pool_lane::read, count));
    tracked_[id.value].next_count = pause_after(began, pause_per_count);
    WEIR_AWAIT_CHECK(commit([&altered](const records::reader& state) { return record_altered_runs(state, altered); }));
    co_return to_result(save_count(id.value, position));
  }

  status save_count(const std::string& key, std::optional<std::string> position) const {
    const records::local_mutation row{counted_runs_table, key, std::move(position)};
    return env().records().local_write({&row, 1}, records::durability::lazy);
  }

  /// When the last daily piece was sent; `no_epoch` before the first.
  result<epoch> last_sent_at(const collection_id& id) const {
    const auto& [aged_at, carried] = aged_piece_;
    auto last = carried.size() > carried.count(id.value) ? aged_at : no_epoch;
    WEIR_CHECK(
        newest()->each<run_marks>([&last](const stored<run_marks>& row) { last = std::max(last, row.value.sent_at); }));
    return last;
  }

  /// A run that ends too soon after the last daily piece waits for the next run of any backup, but at most two days.
  /// Sending it as soon as a day has passed would delay every later night by the same hours.
  task<nothing> send_if_due(collection_id id) {
    const auto requested_by = std::exchange(tracked_[id.value].requested_by, {});
    WEIR_CO_TRY(const auto run, unsent_run(*newest(), id));
    tracked_[id.value].is_deferred = run.has_value();
    if (!run)
      co_return nothing{};
    WEIR_CO_TRY(const auto sent_at, last_sent_at(id));
    const auto at = current_epoch();
    const auto ended_at = at - std::max<std::int64_t>(now().value - run->ended.value, 0) / (1000 * epoch_seconds);
    const auto next_at = sent_at == no_epoch ? ended_at : sent_at + epochs_per_day;
    if (ended_at + run_end_tolerance >= next_at || at >= next_at + epochs_per_day) {
      WEIR_AWAIT_CHECK(send_daily_piece(std::max(at, next_at)));
      co_return nothing{};
    }
    mark_at(id.value, next_at + epochs_per_day);
    if (requested_by) {
      WEIR_AWAIT(const bool is_closed, close_buckets(id, requested_by));
      if (is_closed)
        WEIR_AWAIT_CHECK(note_sent(*run, no_epoch, requested_by));
    }
    co_return nothing{};
  }

  /// All buckets close before any run is marked as sent, so that no run gets a piece of its own for the catalog.
  task<nothing> send_daily_piece(epoch sent_at) {
    std::vector<sync_run> runs;
    for (const auto& [key, each] : tracked_) {
      WEIR_CO_TRY(auto run, unsent_run(*newest(), collection_id{key}));
      if (run)
        runs.push_back(*std::move(run));
    }
    for (const auto& run : runs)
      WEIR_AWAIT_CHECK(close_buckets(run.collection, {}));
    for (const auto& run : runs)
      WEIR_AWAIT_CHECK(note_sent(run, sent_at, {}));
    co_return nothing{};
  }

  /// `sent_at` is `no_epoch` for a piece besides the daily one.
  task<nothing> note_sent(const sync_run& run, epoch sent_at, const std::optional<owner_id>& payer) {
    auto& tracked = tracked_[run.collection.value];
    tracked.is_deferred = false;
    tracked.payer = payer;
    mark(run.collection.value);
    const auto change = [number = collections::first_equal_run(run), sent_at](run_marks& marks) {
      marks.sent_run = number;
      marks.sent_at = std::max(marks.sent_at, sent_at);
    };
    return commit(
        [id = run.collection, change](const records::reader& state) { return change_run_marks(state, id, change); });
  }

  /// Returns false if the payer's budget has no room for that.
  task<bool> close_buckets(collection_id id, std::optional<owner_id> payer) {
    WEIR_AWAIT_CHECK(ask(await_assignments{}));
    const auto find = [state = newest(), id] { return find_waiting_buckets(*state, id); };
    WEIR_AWAIT(const auto waiting, run_blocking(pool_lane::read, find));
    for (const auto& b : waiting.open_warm) {
      WEIR_AWAIT(const bool is_paid, payer ? charge_for_bucket(*payer, b.id) : task<bool>{true});
      if (!is_paid)
        co_return false;
      const close_bucket_request request{{b.owner, b.id, {}, false}};
      WEIR_AWAIT_RESULT(const auto closed, ask(request));
      if (!closed && closed.error().code != errc::precondition) // it was closed or emptied meanwhile
        co_return closed.error();
    }
    co_return true;
  }

  /// The payers of all sent runs that no part has yet share the piece for the catalog.
  task<nothing> request_part(revision through) {
    std::map<collection_id, std::optional<owner_id>> payers;
    for (const auto& [key, each] : tracked_)
      payers[collection_id{key}] = each.payer;
    const auto find = [d = env(), state = newest(), payers] { return payers_of_uncarried_runs(d, *state, payers); };
    WEIR_AWAIT(auto found, run_blocking(pool_lane::read, find));
    const carry_revision_request request{through, std::move(found)};
    WEIR_AWAIT_CHECK(ask(request));
    co_return nothing{};
  }

  task<nothing> review(collection_id id) {
    constexpr std::int64_t pause_per_review = 10;
    const auto began = now();
    const auto judge = [d = env(), state = newest(), id] { return review_runs(d, *state, id); };
    WEIR_AWAIT(const auto found, run_blocking(pool_lane::read, judge));
    tracked_[id.value].next_review = pause_after(began, pause_per_review);
    tracked_[id.value].is_waiting = found.safety.has_later_changes;
    if (found.uncarried != revision{})
      WEIR_AWAIT_CHECK(request_part(found.uncarried));
    const auto note_safe = [&found](run_marks& marks) {
      if (found.safety.safe)
        marks.safe_run = std::max(marks.safe_run, collections::first_equal_run(*found.safety.safe));
      const auto& run = found.safety.recoverable;
      marks.recoverable_run = run ? collections::first_equal_run(*run) : 0;
    };
    WEIR_AWAIT_CHECK(commit([&](const records::reader& state) { return change_run_marks(state, id, note_safe); }));
    co_return nothing{};
  }

  std::map<std::string, tracked_collection> tracked_;
  std::set<std::string> awaiting_chain_;
  std::pair<epoch, std::set<std::string>> aged_piece_{no_epoch, {}}; ///< when it closed, and whose runs waited then
};

} // namespace

std::shared_ptr<service> make_run_service() {
  return std::make_shared<run_service>();
}

} // namespace weir::recovery
