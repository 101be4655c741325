#include "actors/health/risks/risk_service.hpp"

#include "actors/datasets/repair_scan.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/verdict/risk_survey.hpp"
#include "actors/model/verdict/unread_copies.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::risks {

namespace {

// The other keys are piece CIDs.
constexpr const char* chain_key = "chain";
constexpr const char* warm_key = "warm";
constexpr const char* proofs_key = "proofs";
constexpr const char* sources_key = "sources";

constexpr std::size_t max_failed_reads = 10'000;
/// A check that fails later than this is not attributed to the read.
constexpr std::int64_t failed_read_lifetime_ms = 3'600'000;
constexpr epoch_delta source_retry = epochs_per_day / 24;
/// Between two reads of a working source, while the copies of its CAR are unpaid.
constexpr epoch_delta unpaid_source_interval = 3 * epochs_per_day;

std::vector<event_kind> risk_events() {
  using enum event_kind;
  return {deal_intended,    deal_rejected,    deal_activated, deal_active,     deal_failed,      deal_slashed,
          deal_expired,     deal_reverted,    deal_checked,   deal_unhealthy,  piece_problem,    piece_retired,
          piece_placed,     piece_degraded,   content_wanted, content_problem, content_changed,  content_removed,
          content_active,   content_packed,   content_lost,   content_failed,  retrieval_failed, warm_account_changed,
          warm_set_changed, dataset_completed};
}

result<bool> has_active_deal(const records::reader& state) {
  bool found = false;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    found = d.value.state == deal_state::active;
    return !found;
  }));
  return found;
}

result<std::set<cid>> warm_pieces(const records::reader& state) {
  std::set<cid> found;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    if (d.value.is_warm() && is_good(d.value.state))
      found.insert(d.value.piece);
  }));
  return found;
}

/// Whether only its source can still give the CAR, after its deals have ended or a read of the source has failed. Or
/// whether it soon will, because the copies are unpaid: they are fetched back unless the source works.
result<bool> depends_on_source(const records::reader& state, const cid& piece_id, epoch now) {
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  if (p && p->value.state != piece_state::retired && datasets::is_damaged_for_good(state, piece_id))
    return is_with_nobody(state, piece_id);
  if (!p || p->value.local || p->value.state == piece_state::retired)
    return false;
  const bool has_failed = state.get<datasets::source_failure>(piece_id).ok();
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  if (!has_failed && repair::count_copies(deals, now).ends_unpaid())
    return datasets::has_car_source(state, piece_id);
  if (!has_failed && p->value.state != piece_state::degraded)
    return false;
  WEIR_TRY(const bool has_no_deal, is_with_nobody(state, piece_id));
  return has_no_deal ? datasets::has_car_source(state, piece_id) : false;
}

class risk_service final : public service {
public:
  explicit risk_service(car_supplier_actor supplier)
      : service{{.events = risk_events(), .parallel = 4, .contents = content_events::per_set}}, supplier_{std::move(
                                                                                                    supplier)} {}

private:
  chain_view& chain() const { return *env().world.chain; }

  status start(const records::reader& state) override {
    read_due_ = chain().evidence().read_due;
    grace_end_ = unix_ms{now().value + chain().grace_period().count()};
    mark(chain_key);
    mark(warm_key);
    mark(proofs_key);
    WEIR_CHECK(state.each<piece_risk>([this](const stored<piece_risk>& r) { mark(r.value.piece.text()); }));
    WEIR_CHECK(state.each<datasets::source_failure>(
        [this](const stored<datasets::source_failure>& failure) { mark(failure.value.piece.text()); }));
    return state.each<deal>([this](const stored<deal>& d) {
      if (is_good(d.value.state) || d.value.sector_start != no_epoch || d.value.is_warm())
        mark(d.value.piece.text());
    });
  }

  void on_tick(epoch /* now */) override {
    if (is_chain_reported_ && chain().is_current())
      mark(chain_key);
    if (std::exchange(lacked_head_, false))
      std::ignore = start(*newest());
  }

  void on_event(const event& e) override {
    const auto group = to_string(e.kind).substr(0, to_string(e.kind).find('.'));
    const std::string named{group == "piece" ? std::string_view{e.subject} : fact_of(e, "piece")};
    if (e.kind == event_kind::dataset_completed) { // it may have found moved files, or held a repair scan up
      for (auto& [piece_id, last] : source_reads_) {
        last = std::min(last, current_epoch() - source_retry);
        mark(piece_id.text());
      }
      return;
    }
    if (e.kind == event_kind::warm_account_changed)
      return mark(warm_key);
    if (e.kind == event_kind::warm_set_changed)
      return mark(proofs_key);
    if (e.kind == event_kind::piece_problem && !fact_of(e, "member").empty()) { // a follower could not read the source
      doubted_sources_.insert(cid_of(named));
      unread_sources_.insert(cid_of(named));
      mark(sources_key);
    }
    if (e.kind == event_kind::retrieval_failed)
      note_failed_read(named);
    if (group != "content")
      return mark_with_related(named);
    if (watched_.empty() && e.kind != event_kind::content_wanted)
      return;
    const auto pieces = pieces_of_subject(*newest(), e.subject);
    report_outcome("reading the pieces of a content", to_status(pieces));
    if (!pieces || !*pieces) {
      for (const auto& key : std::set{watched_})
        mark(key);
      return;
    }
    for (const auto& id : **pieces)
      if (const auto key = id.text(); e.kind == event_kind::content_wanted || watched_.contains(key))
        mark(key);
  }

  void mark_with_related(const std::string& key) {
    mark(key);
    if (const auto found = dependents_.extract(key))
      for (const auto& other : found.mapped())
        mark(other);
  }

  void note_failed_read(const std::string& key) {
    if (failed_reads_.size() >= max_failed_reads)
      failed_reads_.erase(std::ranges::min_element(failed_reads_, {}, [](const auto& read) { return read.second; }));
    failed_reads_[key] = now();
  }

  /// A node that was started without its chain ticks with the wall clock, which does not move the head.
  void mark_when_due(const std::string& key, epoch due) {
    if (due != no_epoch && (due > current_epoch() || due <= chain().evidence().head))
      mark_at(key, due);
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == chain_key)
      return check_chain();
    if (key == proofs_key)
      return check_proof_ages();
    if (key == sources_key)
      return read_next_source();
    return key == warm_key ? check_warm_funds() : check_piece(key);
  }

  task<nothing> check_piece(std::string key) {
    const auto evidence = chain().evidence();
    if (evidence.head == no_epoch) {
      lacked_head_ = env().has_chain();
      co_return nothing{};
    }
    const auto read = failed_reads_.find(key);
    const bool after_failed_read =
        read != failed_reads_.end() && now().value - read->second.value < failed_read_lifetime_ms;
    const auto piece_id = cid_of(key);
    const auto survey_now = [state = newest(), piece_id, evidence, after_failed_read, due = read_due_] {
      return survey_piece(*state, piece_id, evidence.head, after_failed_read, due);
    };
    WEIR_AWAIT(const auto survey, run_blocking(pool_lane::read, survey_now));
    if (survey.read_contents)
      watched_.insert(key);
    else
      watched_.erase(key);
    for (const auto& other : survey.related)
      dependents_[other.text()].insert(key);
    const auto build = [survey, evidence](const records::reader& state) {
      return record_survey(state, survey, evidence);
    };
    WEIR_AWAIT_CHECK(commit(build));
    mark_when_due(key, survey.next_change);
    WEIR_CO_CHECK(plan_source_read(piece_id));
    if (source_reads_.contains(piece_id))
      WEIR_AWAIT_CHECK(store_other_files(piece_id));
    co_return nothing{};
  }

  /// Starts a repair scan for a wanted CAR that lacks a file. One scan serves all failures that were recorded before
  /// it, and a data set gets at most one an hour. `plan_source_read` marks the piece again that often.
  task<nothing> store_other_files(cid piece_id) {
    const auto failure = newest()->get<datasets::source_failure>(piece_id);
    if (!failure || failure->value.problem.code != errc::not_found)
      co_return nothing{};
    WEIR_CO_TRY(const auto cars, datasets::sources_of_piece(*newest(), piece_id));
    for (const auto& car : cars) {
      const auto last = repair_scans_.find(car.dataset);
      const bool is_due =
          last == repair_scans_.end()
          || (last->second.first < failure->rev && current_epoch() - last->second.second >= source_retry);
      WEIR_CO_TRY(const auto set, newest()->find<dataset>(car.dataset));
      WEIR_CO_TRY(const auto c, newest()->find<content>(car.content));
      if (!is_due || !set || (c && c->value.copies == 0))
        continue;
      const std::pair begun{newest()->at(), current_epoch()};
      WEIR_AWAIT_RESULT(const auto has_begun, ask(datasets::start_repair_scan{car.dataset}));
      if (has_begun.value_or(false))
        repair_scans_[car.dataset] = begun;
      else if (!has_begun)
        spdlog::warn("data set {}: cannot start a repair scan: {}", car.dataset, to_string(has_begun.error()));
    }
    co_return nothing{};
  }

  /// The deal maker reads a source only when it has a provider for the CAR. A source that works is read once,
  /// or regularly while unpaid copies could still be fetched back.
  status plan_source_read(const cid& piece_id) {
    WEIR_TRY(const bool depends, depends_on_source(*newest(), piece_id, current_epoch()));
    if (!depends || !supplier_) {
      source_reads_.erase(piece_id);
      return {};
    }
    const auto [last, is_first] = source_reads_.try_emplace(piece_id, current_epoch());
    WEIR_TRY(const bool works, datasets::has_working_source(*newest(), piece_id));
    const bool has_failed = !works;
    WEIR_TRY(const auto deals, deals_of_piece(*newest(), piece_id));
    const bool repeats = has_failed || repair::count_copies(deals, current_epoch()).ends_unpaid();
    const auto interval = has_failed ? source_retry : unpaid_source_interval;
    if (is_first || (repeats && current_epoch() - last->second >= interval)) {
      last->second = current_epoch();
      unread_sources_.insert(piece_id);
      mark(sources_key);
    }
    if (repeats)
      mark_at(piece_id.text(), last->second + interval);
    return {};
  }

  /// The supplier records the outcome.
  task<nothing> read_next_source() {
    if (unread_sources_.empty())
      co_return nothing{};
    const auto piece_id = unread_sources_.extract(unread_sources_.begin()).value();
    mark(sources_key);
    WEIR_CO_TRY(const bool depends, depends_on_source(*newest(), piece_id, current_epoch()));
    if (doubted_sources_.erase(piece_id) != 0 || depends) {
      const supply_car request{.piece = piece_id, .regenerate = true};
      WEIR_AWAIT_RESULT(std::ignore, ask(supply_timeout, supplier_, request));
    }
    co_return nothing{};
  }

  task<nothing> check_warm_funds() {
    WEIR_CO_TRY(const auto deadline, warm_funds_deadline(*newest()));
    const bool lacks_funds = deadline != no_epoch && deadline <= chain().evidence().head;
    if (!lacks_funds)
      mark_when_due(warm_key, deadline);
    if (lacks_funds == lacks_warm_funds_)
      co_return nothing{};
    WEIR_AWAIT_CHECK(mark_warm_pieces());
    lacks_warm_funds_ = lacks_funds;
    co_return nothing{};
  }

  task<nothing> check_proof_ages() {
    read_due_ = chain().evidence().read_due;
    WEIR_CO_TRY(const auto proofs, proofs_of_sound_sets(*newest()));
    std::set<std::string> unread;
    for (const auto& [set, proven_at] : proofs) {
      if (warm::is_proof_expired(proven_at, read_due_))
        unread.insert(set);
      else if (warm::is_proof_expired(proven_at, chain().evidence().head)) // its grace period ends without an event
        mark_at(proofs_key, unix_ms{now().value + chain().grace_period().count() / 10});
      else
        mark_when_due(proofs_key, proven_at + warm::max_proof_age + 1);
    }
    if (unread != unread_sets_) {
      WEIR_AWAIT_CHECK(mark_warm_pieces());
    }
    unread_sets_ = std::move(unread);
    co_return nothing{};
  }

  task<nothing> mark_warm_pieces() {
    const auto read = [state = newest()] { return warm_pieces(*state); };
    WEIR_AWAIT(const auto pieces, run_blocking(pool_lane::read, read));
    for (const auto& id : pieces)
      mark_with_related(id.text());
    co_return nothing{};
  }

  task<nothing> check_chain() {
    const auto evidence = chain().evidence();
    if (evidence.lapse != chain_lapse::old_head && !evidence.is_provisional) {
      mark_at(chain_key, chain().stale_at());
      if (std::exchange(is_chain_reported_, false)) {
        event cleared{event_kind::risk_cleared, chain_key, {}, {}};
        cleared.fields.emplace_back("cause", chain_key);
        WEIR_AWAIT_CHECK(emit(cleared));
      }
      co_return nothing{};
    }
    if (now() < grace_end_) {
      mark_at(chain_key, grace_end_);
      co_return nothing{};
    }
    if (is_chain_reported_)
      co_return nothing{};
    const auto read = [state = newest()] { return has_active_deal(*state); };
    WEIR_AWAIT(const bool relies_on_deals, run_blocking(pool_lane::read, read));
    if (!relies_on_deals) {
      mark_at(chain_key, unix_ms{now().value + chain_view::max_age.count()});
      co_return nothing{};
    }
    event alert{event_kind::risk_raised, chain_key, {}, {}};
    alert.fields.emplace_back("cause", chain_key);
    alert.fields.emplace_back("message", lapse_problem(chain_lapse::old_head).message);
    WEIR_AWAIT_CHECK(emit(alert));
    is_chain_reported_ = true;
    mark(chain_key); // a head may have arrived meanwhile
    co_return nothing{};
  }

  task<nothing> emit(const event& e) const {
    return commit([e, is_sent = std::make_shared<bool>(false)](const records::reader&) -> result<transaction_builder> {
      transaction_builder t;
      if (!std::exchange(*is_sent, true))
        t.say(e);
      return t;
    });
  }

  car_supplier_actor supplier_;
  unix_ms grace_end_;
  epoch read_due_ = no_epoch; ///< at which `unread_sets_` were found, and the pieces are surveyed
  std::set<std::string> unread_sets_;
  bool is_chain_reported_ = false, lacks_warm_funds_ = false;
  bool lacked_head_ = false;                                ///< pieces were skipped, because no head was known yet
  std::set<std::string> watched_;                           ///< the pieces whose risks depend on their contents
  std::map<std::string, std::set<std::string>> dependents_; ///< the pieces whose risks depend on another one's deals
  std::map<std::string, unix_ms> failed_reads_;
  std::map<cid, epoch> source_reads_; ///< the last one, of each piece that depends on its source
  std::map<std::string, std::pair<revision, epoch>> repair_scans_; ///< the start of each data set's last one
  std::set<cid> unread_sources_;
  std::set<cid> doubted_sources_; ///< those of them that a follower has failed to read
};

} // namespace

std::shared_ptr<service> make_risk_service(car_supplier_actor supplier) {
  return std::make_shared<risk_service>(std::move(supplier));
}

} // namespace weir::risks
