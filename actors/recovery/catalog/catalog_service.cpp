#include "actors/recovery/catalog/catalog_service.hpp"

#include "actors/model/budgets/ordered_pieces.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/recovery/catalog/catalog_marker.hpp"
#include "actors/recovery/catalog/catalog_renewal.hpp"
#include "actors/recovery/catalog/catalog_review.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "actors/recovery/catalog/user_changes.hpp"
#include "actors/support/service/gate_wakeups.hpp"
#include "messages/support/log.hpp"

#include <set>

namespace weir::recovery {

namespace {

/// The service has one item.
constexpr const char* catalog_item = "catalog";

/// Bounds the spending when new pieces keep turning out useless.
constexpr epoch_delta min_marker_gap = epochs_per_day;

/// Ten minutes, so that the revocations of one incident share a piece.
constexpr epoch_delta withdrawal_delay = 20;

/// A base is begun again when its next segment cannot be written. After this many, each segment waits for that gap.
constexpr std::ptrdiff_t max_quick_bases = 2;

result<transaction_builder> start_lineage(const records::reader& state, const catalog_state& next) {
  transaction_builder t;
  WEIR_TRY(const auto found, state.find<catalog_state>(catalog_state::key));
  if (!found)
    t.create(next);
  else if (found->value.lineage != next.lineage)
    t.update(*found, next);
  return t;
}

result<transaction_builder> write_off_unreadable_parts(const records::reader& state) {
  transaction_builder t;
  WEIR_TRY(const auto checks, state.list<catalog_check>());
  for (const auto& check : checks)
    if (auto after = check.value; !after.is_foreign && !std::exchange(after.is_written_off, true))
      t.update(check, after);
  return t;
}

/// Whether a copy of this data folder has written parts, whose revisions would mix with this node's.
bool is_lineage_shared(const catalog_survey& survey) {
  return std::ranges::any_of(survey.foreign, [&survey](const catalog_check& other) {
    return other.part.exists() && other.part.lineage == survey.state->value.lineage;
  });
}

struct dated_review : catalog_review {
  user_change changed{};

  /// The part that the node would write now.
  catalog_part next_part(unix_ms now) const {
    return {survey.state->value.generation, survey.state->value.lineage, {}, at, now, 0, changed};
  }
};

class catalog_service final : public service {
public:
  catalog_service(std::shared_ptr<block_ledger> ledger, deal_policy policy)
      : service{with_gate_notifications(
          {.events = {event_kind::archive_changed, event_kind::bucket_complete, event_kind::bucket_problem,
                      event_kind::piece_approved, event_kind::deal_published}})},
        ledger_{std::move(ledger)}, policy_{std::move(policy)} {
    serve(&catalog_service::write);
    serve(&catalog_service::carry);
  }

private:
  status start(const records::reader&) override {
    mark(catalog_item);
    return {};
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::deal_published)
      note_deal(deal_uuid{e.subject});
    else if (is_on_ || e.kind == event_kind::archive_changed)
      mark(catalog_item);
  }

  void on_notification(const notification& /* change */) override {
    if (!held_markers_.empty())
      mark(catalog_item);
  }

  void note_deal(const deal_uuid& id) {
    const auto state = newest();
    const auto published = state->get<deal>(id);
    const auto end = published ? end_of_renewal(*state, published->value) : published.error();
    if (!end && end.error().code != errc::not_found) // the pass reads the deals again
      return mark(catalog_item);
    if (end && *end > renewed_until_) {
      renewed_until_ = *end;
      mark(catalog_item);
    }
  }

  task<catalog_write> write(const request_context&, const write_catalog_request&) {
    WEIR_AWAIT_CHECK(await_pass(catalog_item));
    if (!is_on_)
      co_return fail(errc::precondition, "The catalog is off. Start the node once with --catalog.");
    if (current_epoch() == no_epoch)
      co_return fail(errc::out_of_sync, "The node has not reached its chain yet. Try again later.");
    WEIR_AWAIT_CHECK(commit(write_off_unreadable_parts));
    WEIR_AWAIT(auto review, read_review(present()));
    if (review.survey.seed.empty())
      co_return fail(errc::precondition, "The node has no seed. Run `weir wallet new` or `weir wallet restore`.");
    const part_chain next{known_part{{{}, review.next_part(now()), {}}}};
    if (find_rival(review.survey, next) != nullptr)
      WEIR_AWAIT_CHECK(commit_next_generation(review, true));
    requested_through_ = env().records().head();
    WEIR_AWAIT_CHECK(await_pass(catalog_item));
    co_return catalog_write{!review.is_up_to_date(), review.waiting_for};
  }

  task<nothing> carry(const request_context&, const carry_revision_request& q) {
    if (q.through > marked_through_) {
      wanted_through_ = std::max(wanted_through_, q.through);
      payers_.insert(q.payers.begin(), q.payers.end());
      mark(catalog_item);
    }
    return nothing{};
  }

  journal_moment present() const { return {env().records().head(), current_epoch(), now()}; }

  /// Nearly every kind of event can mean a change, so the changes of one epoch are reviewed together.
  void on_tick(epoch now) override {
    last_epoch_ = {env().records().head(), std::exchange(ticked_at_, now), service::now()};
    if (last_epoch_.at == no_epoch)
      last_epoch_.at = now;
    if (!is_on_ && held_markers_.empty())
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
    if (is_on_ && !state)
      WEIR_AWAIT_CHECK(commit_generation(catalog_state{1, env().world.uuid()}));
    const auto began = current_epoch();
    WEIR_AWAIT(const auto review, read_review(last_epoch_));
    if (is_on_ && (is_restored || is_lineage_shared(review.survey))) {
      if (state)
        WEIR_AWAIT_CHECK(commit_next_generation(review, false));
      WEIR_CO_CHECK(set_restored_mark(env().records(), false));
      mark(catalog_item);
      co_return nothing{};
    }
    if (!has_read_renewals_) {
      WEIR_AWAIT(const auto end, read_renewals());
      renewed_until_ = std::max(renewed_until_, end);
      has_read_renewals_ = true;
    }
    note_progress(review, began);
    WEIR_AWAIT_CHECK(note_withdrawals(&review));
    WEIR_AWAIT_CHECK(remove_obsolete_markers(&review));
    WEIR_AWAIT_CHECK(report(review.waiting_for));
    const auto renewal = can_add_marker(review) ? renewal_due_at(review, renewed_until_, policy_, began) : no_epoch;
    const auto is_earlier = [](epoch a, epoch b) { return a != no_epoch && (b == no_epoch || a < b); };
    const auto due = std::min(next_marker_at(review), renewal, is_earlier);
    if (due == no_epoch)
      co_return nothing{};
    if (due > current_epoch()) {
      mark_at(catalog_item, due);
      co_return nothing{};
    }
    const bool is_renewal = renewal != no_epoch && renewal <= current_epoch();
    const bucket_id place{env().world.uuid()};
    std::vector<warm::fee_charge> charges;
    if (!is_renewal && requested_through_ == revision{} && wanted_through_ > marked_through_) {
      WEIR_AWAIT(charges, charge_payers(place));
      if (charges.empty()) { // the runs then travel with the next piece, or after the catalog's interval
        wanted_through_ = {};
        payers_.clear();
        mark(catalog_item);
        co_return nothing{};
      }
    }
    WEIR_AWAIT_RESULT(const auto added,
                      add_marker(review.survey.wanted_copies(), is_renewal, place, std::move(charges)));
    if (!added) {
      const problem why{added.error().code, "The catalog cannot be stored. " + added.error().message};
      WEIR_AWAIT_CHECK(report(why));
    }
    co_return added;
  }

  task<nothing> commit_generation(const catalog_state& next) const {
    return commit([next](const records::reader& state) { return start_lineage(state, next); });
  }

  /// With `is_chosen`, the operator has preferred this history to another, which counts as its newest change.
  task<nothing> commit_next_generation(const dated_review& review, bool is_chosen) const {
    auto last = review.next_part(now());
    // A copy of this folder has used the same revisions for changes that this node lacks.
    for (const auto& other : review.survey.foreign)
      if (const auto& theirs = other.part.changed; theirs.lineage == last.lineage && theirs.time != last.changed.time)
        last.through = std::min(last.through, revision{theirs.rev.value - 1});
    auto next = next_generation(review.survey.state->value, last, env().world.uuid());
    if (is_chosen)
      next.changed = {current_epoch(), now(), next.lineage, review.at};
    return commit_generation(next);
  }

  task<epoch> read_renewals() const {
    return run_blocking(pool_lane::read, [state = newest()] { return last_end_of_renewals(*state); });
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
        const release_gate gate{env(), state};
        const bool is_ended = review->settings.is_rent_ended; // both are asked, so that neither stays listed as held
        WEIR_TRY(const auto replaced, gate.replaced_marker(id, !is_ended && obsolete.contains(id), replacements));
        WEIR_TRY(const auto ended, gate.ended_catalog());
        const auto& decision = is_ended ? ended : replaced;
        held_markers_.erase(id);
        if (!decision.held_because.empty())
          held_markers_.insert(id);
        if (!decision.permit)
          return transaction_builder{};
        return remove_marker(*decision.permit, state, id, current_epoch(), now());
      };
      WEIR_AWAIT_CHECK(commit(build));
    }
    co_return nothing{};
  }

  task<dated_review> read_review(journal_moment until) const {
    return run_blocking(pool_lane::history, [d = env(), until]() -> result<dated_review> {
      WEIR_TRY(auto review, review_catalog(d.records(), *d.archive, *d.stopping));
      WEIR_TRY(auto changed, newest_user_change(d.records(), review.survey, until, *d.stopping));
      return dated_review{std::move(review), std::move(changed)};
    });
  }

  void note_progress(const catalog_review& review, epoch began) {
    const auto through = review.current.empty() ? revision{} : review.current.back().part.through;
    has_pending_changes_ = review.pending_since.has_value();
    if (!has_pending_changes_ || complete_at_ == no_epoch || through > carried_through_)
      complete_at_ = began;
    carried_through_ = through;
    if (wanted_through_ <= through) {
      wanted_through_ = {};
      payers_.clear();
    }
    reviewed_at_ = review.at;
    has_bucket_data_ = review.survey.data_copies != 0;
    const bool lacks_nothing = !review.current.empty() && find_rival(review.survey, review.current) == nullptr
                               && review.unchanged_until >= requested_through_;
    if (lacks_nothing)
      requested_through_ = {};
  }

  /// A recovery gives back the access that the catalog has, so a withdrawal does not wait for the interval. Each one is
  /// a counted change, and so comes after `unchanged_until`.
  task<nothing> note_withdrawals(const catalog_review* review) {
    if (review->current.empty() || !review->pending_since) {
      withdrawal_due_ = no_epoch;
      co_return nothing{};
    }
    auto find = [d = env(), after = std::max(withdrawals_read_until_, review->unchanged_until), until = review->at] {
      return last_withdrawal(d.records(), after, until, *d.stopping);
    };
    WEIR_AWAIT(const auto found, run_blocking(pool_lane::history, find));
    withdrawals_read_until_ = review->at;
    withdrawn_at_ = std::max(withdrawn_at_, found);
    if (withdrawn_at_ <= std::max(carried_through_, marked_through_))
      withdrawal_due_ = no_epoch;
    else if (withdrawal_due_ == no_epoch && current_epoch() != no_epoch)
      withdrawal_due_ = std::max(current_epoch() + withdrawal_delay, next_withdrawal_marker_at_);
    co_return nothing{};
  }

  bool can_add_marker(const catalog_review& review) const {
    return review.settings.catalog && !review.has_waiting_marker && !review.survey.seed.empty()
           && complete_at_ != no_epoch;
  }

  /// no_epoch if no marker is needed. The journal has only wall-clock times, which survive a restart and a change of
  /// leader. `complete_at_` covers a chain that runs faster than the wall clock, as a devnet does.
  epoch next_marker_at(const catalog_review& review) const {
    if (!can_add_marker(review))
      return no_epoch;
    if (requested_through_ != revision{} && requested_through_ <= review.at)
      return current_epoch();
    if (wanted_through_ > marked_through_ && wanted_through_ <= review.at)
      return current_epoch();
    if (!review.unfinished.empty()) {
      const auto is_attempt = [&review](const known_part& p) {
        return p.part.is_base() && !p.part.is_complete() && review.is_of_next_base(p);
      };
      const bool is_quick = std::ranges::count_if(review.survey.parts, is_attempt) <= max_quick_bases;
      return is_quick ? current_epoch() : review.last_marker_at + min_marker_gap;
    }
    if (!review.pending_since)
      return no_epoch;
    const auto interval = review.settings.catalog_interval;
    const auto age = std::max<std::int64_t>(now().value - review.pending_since->value, 0) / (1000 * epoch_seconds);
    auto due = std::max(std::min(current_epoch() - age, complete_at_) + interval, epoch{0});
    if (review.last_marker_at != no_epoch)
      due = std::max(due, review.last_marker_at + std::min(interval, min_marker_gap));
    return withdrawal_due_ == no_epoch ? due : std::min(due, withdrawal_due_);
  }

  task<content> store_block(const content_id& id, std::uint32_t copies) const {
    return run_blocking(pool_lane::file, [ledger = ledger_, id, copies, at = current_epoch(), time = now()] {
      return store_marker_block(*ledger, id, copies, at, time);
    });
  }

  task<std::vector<warm::fee_charge>> charge_payers(const bucket_id& place) const {
    return run_blocking(pool_lane::read, [state = newest(), payers = payers_, place, at = current_epoch()] {
      return warm::charges_for_piece(*state, payers, place, at);
    });
  }

  task<nothing> commit_marker(const content& marker, const bucket_id& place,
                              const std::vector<warm::fee_charge>& charges) const {
    return commit([this, marker, place, charges](const records::reader& state) {
      auto t = record_marker(env(), state, marker, place, has_bucket_data_);
      for (const auto& charge : charges)
        if (t && !t->empty() && !charge.amount.zero())
          t->put(charge);
      return t;
    });
  }

  task<nothing> finish_upload(const content_id& id) const {
    return run_blocking(pool_lane::file, [ledger = ledger_, id] { return ledger->finish_upload(id); });
  }

  /// After an error the block stays an unfinished upload, which the next start releases.
  task<nothing> add_marker(std::uint32_t copies, bool is_renewal, bucket_id place,
                           std::vector<warm::fee_charge> charges) {
    const content_id id{env().world.uuid()};
    WEIR_AWAIT(auto marker, store_block(id, copies));
    if (is_renewal)
      marker.bucket_name = base_marker_bucket;
    WEIR_AWAIT_CHECK(commit_marker(marker, place, charges));
    marked_through_ = reviewed_at_;
    if (std::exchange(withdrawal_due_, no_epoch) != no_epoch)
      next_withdrawal_marker_at_ = current_epoch() + min_marker_gap;
    if (wanted_through_ <= marked_through_)
      payers_.clear();
    if (requested_through_ <= reviewed_at_)
      requested_through_ = {};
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
      raise_catalog_problem(t, why);
      return t;
    });
  }

  std::shared_ptr<block_ledger> ledger_;
  deal_policy policy_;
  journal_moment last_epoch_; ///< the end of the epoch before the last tick, which dates the changes made in it
  epoch ticked_at_ = no_epoch;
  epoch renewed_until_ = no_epoch; ///< the last end of a deal that renews data
  bool has_read_renewals_ = false, has_bucket_data_ = false;
  revision requested_through_; ///< 0, or the head at a request to write that has no marker yet
  revision wanted_through_;    ///< 0, or a revision that a run needs in a part
  std::set<owner_id> payers_;  ///< of the piece for `wanted_through_`
  revision marked_through_;    ///< the part of the newest marker has at least this one
  bool is_on_ = false, has_pending_changes_ = false;
  revision reviewed_at_, carried_through_;
  epoch complete_at_ = no_epoch;                   ///< when the catalog last had every change, or got a new part
  revision withdrawn_at_, withdrawals_read_until_; ///< the last transaction that took access away
  epoch withdrawal_due_ = no_epoch;                ///< when it gets a marker, unless a part has it
  epoch next_withdrawal_marker_at_ = no_epoch;     ///< any user can revoke keys, so such markers are a day apart
  std::string reported_;
  std::set<content_id> held_markers_;
};

} // namespace

std::shared_ptr<service> make_catalog_service(std::shared_ptr<block_ledger> ledger, const deal_policy& policy) {
  return std::make_shared<catalog_service>(std::move(ledger), policy);
}

} // namespace weir::recovery
