#include "actors/recovery/catalog/catalog_service.hpp"

#include "actors/content/release_gate.hpp"
#include "actors/recovery/catalog/catalog_marker.hpp"
#include "actors/recovery/catalog/catalog_review.hpp"
#include "actors/recovery/format/catalog_hooks.hpp"
#include "messages/support/log.hpp"

#include <set>

namespace weir::recovery {

namespace {

/// The service has one item.
constexpr const char* catalog_item = "catalog";

/// Bounds the spending when new pieces keep turning out useless.
constexpr epoch_delta min_marker_gap = epochs_per_day;

result<transaction_builder> start_generation(const records::reader& state, const std::string& lineage) {
  transaction_builder t;
  WEIR_TRY(const auto found, state.find<catalog_state>(catalog_state::key));
  if (!found)
    t.create(catalog_state{1, lineage});
  else if (found->value.lineage != lineage)
    t.update(*found, catalog_state{found->value.generation + 1, lineage});
  return t;
}

class catalog_service final : public service {
public:
  explicit catalog_service(std::shared_ptr<block_ledger> ledger)
      : service{{.events = {event_kind::archive_changed, event_kind::bucket_complete, event_kind::bucket_problem,
                            event_kind::piece_approved}}},
        ledger_{std::move(ledger)} {}

private:
  status start(const records::reader&) override {
    mark(catalog_item);
    return {};
  }

  void on_event(const event& e) override {
    if (is_on_ || e.kind == event_kind::archive_changed)
      mark(catalog_item);
  }

  /// Nearly every kind of event can mean a change, so the changes of one epoch are reviewed together.
  void on_tick(epoch now) override {
    if (!is_on_)
      return;
    if (env().records().head() != reviewed_at_ || complete_at_ == no_epoch)
      mark(catalog_item);
    else if (!has_pending_changes_)
      complete_at_ = now;
  }

  task<nothing> reconcile(const std::string&) override {
    WEIR_CO_TRY(const auto settings, effective_archive_settings(*newest(), env().archive.get()));
    WEIR_CO_TRY(const auto state, newest()->find<catalog_state>(catalog_state::key));
    is_on_ = settings.catalog;
    if (!is_on_ && !state)
      co_return nothing{};
    WEIR_CO_TRY(const bool is_restored, has_restored_mark(env().records()));
    if (is_on_ && (!state || is_restored)) {
      WEIR_AWAIT_CHECK(commit_generation());
      WEIR_CO_CHECK(set_restored_mark(env().records(), false));
    }
    const auto began = current_epoch();
    WEIR_AWAIT(const auto review, read_review());
    note_progress(review, began);
    WEIR_AWAIT_CHECK(remove_obsolete_markers(&review));
    WEIR_AWAIT_CHECK(report(review.waiting_for));
    const auto due = next_marker_at(review);
    if (due == no_epoch)
      co_return nothing{};
    if (due > current_epoch()) {
      mark_at(catalog_item, due);
      co_return nothing{};
    }
    WEIR_AWAIT_RESULT(const auto added, add_marker(review.survey.wanted_copies()));
    if (!added) {
      const problem why{added.error().code, "The catalog cannot be stored. " + added.error().message};
      WEIR_AWAIT_CHECK(report(why));
    }
    co_return added;
  }

  task<nothing> commit_generation() const {
    return commit(
        [lineage = env().world.uuid()](const records::reader& state) { return start_generation(state, lineage); });
  }

  task<nothing> remove_obsolete_markers(const catalog_review* review) {
    std::vector<cid> replacements;
    if (!review->retrievable.empty() && review->retrievable.back().is_current)
      for (const auto& part : review->retrievable)
        replacements.push_back(part.piece);
    const std::set<content_id> obsolete(review->obsolete_markers.begin(), review->obsolete_markers.end());
    auto candidates = held_markers_; // the gate takes a marker that is needed again off its list
    candidates.insert(obsolete.begin(), obsolete.end());
    for (const auto& id : candidates) {
      const auto build = [&](const records::reader& state) -> result<transaction_builder> {
        WEIR_TRY(const auto decision,
                 release_gate(env(), state).replaced_marker(id, obsolete.contains(id), replacements));
        held_markers_.erase(id);
        if (!decision.held_because.empty())
          held_markers_.insert(id);
        if (!decision.permit)
          return transaction_builder{};
        return remove_marker(*decision.permit, state, id, current_epoch(), now());
      };
      WEIR_AWAIT_CHECK(commit(build));
    }
    if (!held_markers_.empty()) // the chain's return need not change a record
      mark_at(catalog_item, current_epoch() + epochs_per_day / 24);
    co_return nothing{};
  }

  task<catalog_review> read_review() const {
    return run_blocking(pool_lane::history,
                        [store = env().commits.records, archive = env().archive, stopping = env().stopping] {
                          return review_catalog(*store, *archive, *stopping);
                        });
  }

  void note_progress(const catalog_review& review, epoch began) {
    const auto through = review.current.empty() ? revision{} : review.current.back().part.through;
    has_pending_changes_ = review.pending_since.has_value();
    if (!has_pending_changes_ || complete_at_ == no_epoch || through > carried_through_)
      complete_at_ = began;
    carried_through_ = through;
    reviewed_at_ = review.at;
  }

  /// no_epoch if no marker is needed. The journal has only wall-clock times, which survive a restart and a change of
  /// leader. `complete_at_` covers a chain that runs faster than the wall clock, as a devnet does.
  epoch next_marker_at(const catalog_review& review) const {
    if (!review.settings.catalog || !review.pending_since || review.has_waiting_marker || review.survey.seed.empty()
        || complete_at_ == no_epoch)
      return no_epoch;
    const auto interval = review.settings.catalog_interval;
    const auto age = std::max<std::int64_t>(now().value - review.pending_since->value, 0) / (1000 * epoch_seconds);
    auto due = std::max(std::min(current_epoch() - age, complete_at_) + interval, epoch{0});
    if (review.last_marker_at != no_epoch)
      due = std::max(due, review.last_marker_at + std::min(interval, min_marker_gap));
    return due;
  }

  task<content> store_block(const content_id& id, std::uint32_t copies) const {
    return run_blocking(pool_lane::file, [ledger = ledger_, id, copies, at = current_epoch(), time = now()] {
      return store_marker_block(*ledger, id, copies, at, time);
    });
  }

  task<nothing> commit_marker(const content& marker) const {
    return commit([this, marker, id = bucket_id{env().world.uuid()}](const records::reader& state) {
      return record_marker(env(), state, marker, id);
    });
  }

  task<nothing> finish_upload(const content_id& id) const {
    return run_blocking(pool_lane::file, [ledger = ledger_, id] { return ledger->finish_upload(id); });
  }

  /// After an error the block stays an unfinished upload, which the next start releases.
  task<nothing> add_marker(std::uint32_t copies) {
    const content_id id{env().world.uuid()};
    WEIR_AWAIT(const auto marker, store_block(id, copies));
    WEIR_AWAIT_CHECK(commit_marker(marker));
    WEIR_AWAIT_CHECK(finish_upload(id));
    co_return nothing{};
  }

  /// Raises the alert once for each problem, and again after a restart.
  task<nothing> report(const problem& why) {
    if (std::exchange(reported_, why.message) == why.message || !why.any())
      return nothing{};
    spdlog::warn("catalog: {}", why.message);
    return commit([why](const records::reader&) -> result<transaction_builder> {
      transaction_builder t;
      t.say(event_kind::catalog_problem, catalog_item, {},
            {records::fact("code", std::string{to_string(why.code)}), records::fact("message", why.message)});
      return t;
    });
  }

  std::shared_ptr<block_ledger> ledger_;
  bool is_on_ = false, has_pending_changes_ = false;
  revision reviewed_at_, carried_through_;
  epoch complete_at_ = no_epoch; ///< when the catalog last had every change, or got a new part
  std::string reported_;
  std::set<content_id> held_markers_;
};

} // namespace

std::shared_ptr<service> make_catalog_service(std::shared_ptr<block_ledger> ledger) {
  return std::make_shared<catalog_service>(std::move(ledger));
}

} // namespace weir::recovery
