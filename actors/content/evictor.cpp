#include "actors/content/evictor.hpp"

#include "actors/content/block_release.hpp"
#include "actors/content/local_copy_changes.hpp"
#include "actors/content/piece_eviction.hpp"
#include "actors/member_copies/cluster_waits.hpp"
#include "actors/member_copies/held_contents.hpp"
#include "actors/member_copies/piece_copies.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/pieces/borrowed.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/support/commit_steps.hpp"
#include "actors/support/piece_throttle.hpp"
#include "actors/support/types.hpp"
#include "messages/support/log.hpp"

namespace weir {

namespace eviction {

// The items other than pieces, whose keys are their CIDs
constexpr const char *all_sets = "all contents", *changed_sets = "changed contents", *all_pieces = "all pieces",
                     *own_packs = "compaction", *borrowed_sets = "borrowed contents", *lost_blocks = "lost blocks";

/// Beyond this many changed or held sets, all sets are examined instead.
constexpr std::size_t max_listed_sets = 65'536;
/// Piece files get lost together, so one search for lost blocks serves the losses of this long.
constexpr std::chrono::seconds loss_delay{10};

/// The steps that are due for a piece, as bits.
enum step : std::uint8_t { shelve = 1, drop = 2, drop_sparse = 4, check_holders = 8 };

struct wake_request {
  using response = nothing;
  cid piece;
};

std::vector<event_kind> watched_events() {
  using enum event_kind;
  return {content_offloaded, content_removed, content_failed, content_restored, content_requeued, content_active,
          piece_built,       piece_restored,  piece_retired,  piece_placed,     deal_activated,   deal_active,
          deal_failed,       deal_rejected,   deal_slashed,   deal_expired,     deal_checked,     job_done,
          job_failed,        job_cancelled,   member_removed, replica_stored};
}

class evictor final : public service {
public:
  evictor(std::shared_ptr<piece_shelf> shelf, restorer_actor restorer, deal_policy policy)
      : service{{.events = watched_events(), .contents = content_events::per_set}}, shelf_{std::move(shelf)},
        restorer_{std::move(restorer)}, policy_{policy} {
    serve(&evictor::wake);
  }

private:
  using piece_pass = std::shared_ptr<piece_eviction>;

  status start(const records::reader& /* state */) override {
    cluster::when_caught_up(self(), env(), [this] {
      is_ready_ = true;
      mark_everything();
      mark(borrowed_sets);
    });
    return {};
  }

  void mark_everything() {
    mark(all_sets);
    mark_all_pieces(shelve | drop_sparse);
  }

  void mark_all_pieces(unsigned steps) {
    due_for_all_ |= steps;
    mark(all_pieces);
  }

  void mark_piece(const cid& id, unsigned steps) {
    if (id.empty())
      return;
    due_[id] |= steps;
    mark(id.text());
  }

  void mark_set(const std::string& key) {
    if (changed_.size() < max_listed_sets)
      changed_.insert(key);
    mark(changed_.size() < max_listed_sets ? changed_sets : all_sets);
  }

  /// A piece that was retrieved to restore one content stays, although it is sparse, for the restores that follow.
  task<nothing> wake(const request_context& /* c */, const wake_request& request) {
    if (is_ready_)
      request.piece.empty() ? mark(own_packs) : mark_piece(request.piece, shelve | drop);
    return nothing{};
  }

  void on_event(const event& e) override {
    using enum event_kind;
    if (!is_ready_)
      return;
    if (e.kind == deal_checked || e.kind == piece_retired || e.kind == replica_stored)
      ++evidence_events_;
    if (env().cluster
        && (e.kind == piece_retired
            || (e.kind == replica_stored
                && cluster::kind_of(cluster::object_id{e.subject}) == cluster::object_kind::piece)))
      retry_retired_pieces();
    if (e.kind == content_offloaded || e.kind == content_removed || e.kind == content_failed)
      on_dropped(e.subject, !fact_of(e, "forced").empty());
    else if (e.kind == content_restored)
      mark_set(e.subject);
    else if (e.kind == content_active)
      mark(borrowed_sets);
    else if (e.kind == content_requeued)
      on_requeued(e.subject);
    else if (e.kind == piece_built || e.kind == piece_restored)
      mark_piece(cid_of(e.subject), shelve);
    else if (e.kind == piece_retired || e.kind == piece_placed)
      mark_piece(cid_of(e.subject), drop_sparse);
    else if (e.kind == member_removed)
      mark_all_pieces(check_holders);
    else if (e.kind == job_done || e.kind == job_failed || e.kind == job_cancelled)
      on_job_ended(cid_of(fact_of(e, "cid")));
    else if (const auto id = cid_of(fact_of(e, "piece")); e.kind != deal_checked || held_pieces_.contains(id))
      mark_piece(id, drop_sparse);
  }

  /// They may be waiting for copies of the piece that has replaced them.
  void retry_retired_pieces() {
    const auto state = newest();
    for (const auto& id : held_pieces_)
      if (const auto p = state->get<piece>(id); p && p->value.state == piece_state::retired)
        mark_piece(id, drop);
  }

  void on_dropped(const std::string& key, bool is_forced) {
    const auto pieces = pieces_of_subject(*newest(), key);
    if (!pieces || !*pieces)
      return mark_everything();
    mark_set(key);
    for (const auto& id : **pieces) {
      if (is_forced)
        forced_pieces_.insert(id);
      // A large piece is offloaded in several transactions. Its last contents must not be copied out in between.
      const bool is_group = !records::group_of_key(key).value.empty();
      if (is_group)
        mark_piece(id, drop);
      if (!is_group || newest()->get<piece>(id).value_or({}).value.contents > records::max_contents_per_transaction)
        throttle_.request(self(), env(), id, [this, id] { mark_piece(id, drop_sparse); });
      else
        mark_piece(id, drop_sparse);
    }
  }

  void on_requeued(const std::string& key) {
    if (!records::group_of_key(key).value.empty())
      mark(lost_blocks);
    else if (restorer_)
      caf::anon_send(restorer_, restore_content{{}, content_id{key}});
  }

  /// The job wants no more deals for its contents, which are always loose.
  void on_job_ended(const cid& root) {
    const auto visit = [this](const stored<content>& c) {
      if (!c.value.local && c.value.group.value.empty())
        on_dropped(c.value.id.value, false);
      return true;
    };
    if (!root.empty() && !each_with_cid(*newest(), root, visit))
      mark_everything();
  }

  /// The first retry comes as soon as the view of the chain is current.
  void on_tick(epoch now) override {
    if (!env().is_chain_current()) {
      next_retry_ = no_epoch;
    } else if (next_retry_ == no_epoch || now >= next_retry_) {
      next_retry_ = now + epochs_per_day / 24;
      retry_held();
    }
  }

  void retry_held() {
    if (!held_sets_.empty())
      mark(all_sets); // the member that stood for a group may have left it
    for (const auto& id : std::exchange(held_sets_, {}))
      mark_set(id.value);
    for (const auto& id : held_pieces_)
      mark_piece(id, shelve | drop);
  }

  task<nothing> reconcile(const std::string& key) override {
    const bool was_current = env().is_chain_current();
    WEIR_AWAIT_CHECK(run_pass(key));
    if (!was_current && env().is_chain_current()) // the tick may have come before this pass listed what it holds
      retry_held();
    co_return nothing{};
  }

  task<nothing> run_pass(const std::string& key) {
    if (key == all_sets || key == changed_sets)
      return release_sets(key == all_sets);
    if (key == all_pieces)
      return survey_pieces();
    if (key == borrowed_sets)
      return return_borrowed();
    if (key == own_packs)
      return run_blocking(pool_lane::transfer, [d = env(), shelf = shelf_]() -> status {
        auto released = shelf->ledger().release_after_reads();
        WEIR_CHECK(shelf->ledger().compact([&d] { return check_running(d); }));
        return released;
      });
    if (key == lost_blocks)
      return run_blocking(pool_lane::transfer, [d = env(), shelf = shelf_, restorer = restorer_] {
        return restorer ? request_lost_blocks(d, shelf->ledger(), restorer) : status{};
      });
    return pass_over_piece(cid_of(key));
  }

  task<nothing> release_sets(bool all) {
    auto release = [d = env(), shelf = shelf_, all, keys = std::exchange(changed_, {})]() -> result<held_contents> {
      held_contents held;
      for (const auto& key : keys)
        WEIR_CHECK(release_dropped_blocks(d, *shelf, key, held));
      if (all)
        return release_all_dropped_blocks(d, *shelf);
      return held;
    };
    WEIR_AWAIT_RESULT(auto held, run_blocking(pool_lane::transfer, std::move(release)));
    if (!held) {
      if (!all)
        mark(all_sets);
      co_return held.error();
    }
    while (!held->empty() && held_sets_.size() < max_listed_sets)
      held_sets_.insert(held->extract(held->begin()));
    co_return nothing{};
  }

  task<nothing> survey_pieces() {
    WEIR_AWAIT(const auto pieces, run_blocking(pool_lane::file, [state = newest(), shelf = shelf_] {
                 return list_pieces_and_files(*state, *shelf);
               }));
    if (const auto steps = std::exchange(due_for_all_, 0); steps != 0)
      for (const auto& id : pieces)
        mark_piece(id, steps);
    mark(own_packs);
    co_return nothing{};
  }

  task<nothing> pass_over_piece(cid id) {
    const auto steps = due_[id];
    due_.erase(id);
    const auto retry = [to = caf::actor_cast<caf::weak_actor_ptr>(self()->address()), id] { wake_evictor(to, id); };
    const auto pass = std::make_shared<piece_eviction>(piece_eviction{env(),
                                                                      shelf_,
                                                                      {env().commits.records, shelf_, env().cluster},
                                                                      policy_,
                                                                      id,
                                                                      forced_pieces_.contains(id),
                                                                      retry,
                                                                      held_pieces_.contains(id)});
    const auto events_before = evidence_events_;
    WEIR_AWAIT_RESULT(const auto outcome, run_steps(pass, steps));
    if (!pass->is_held)
      held_pieces_.erase(id);
    else if (held_pieces_.insert(id).second && evidence_events_ != events_before)
      mark_piece(id, drop | (steps & drop_sparse)); // those events did not find it listed yet
    if (!outcome)
      due_[id] |= steps;
    co_return outcome;
  }

  /// A file that cannot be shelved may still be deleted.
  task<nothing> run_steps(piece_pass pass, unsigned steps) {
    result<bool> is_present = true;
    if ((steps & shelve) != 0) {
      WEIR_AWAIT_RESULT(is_present, run_blocking(pool_lane::transfer, [pass] { return pass->shelve(); }));
    }
    if (!is_present.value_or(true) || ((steps & check_holders) != 0 && has_no_file_anywhere(pass->id))) {
      WEIR_AWAIT_CHECK(record_loss(pass));
      steps |= drop;
    }
    if ((steps & (drop | drop_sparse)) != 0) {
      const bool if_sparse = (steps & drop_sparse) != 0;
      WEIR_AWAIT_CHECK(commit_all(
          [pass, if_sparse](const records::reader& state, bool&) { return pass->mark_offloaded(state, if_sparse); }));
      WEIR_AWAIT_CHECK(delete_or_regain(pass));
    }
    if (!is_present)
      co_return is_present.error();
    co_return nothing{};
  }

  bool has_no_file_anywhere(const cid& id) const {
    const auto state = newest();
    const auto p = state->get<piece>(id);
    return p && p->value.local && !shelf_->has_whole(p->value)
           && cluster::has_no_holder(*state, cluster::piece_object(id));
  }

  /// Pins and unpacked contents may have relied on blocks of the lost file.
  task<nothing> record_loss(piece_pass pass) {
    spdlog::error("piece {}: its file is missing or truncated: {}", pass->id.text(),
                  shelf_->path_of(pass->id).string());
    WEIR_AWAIT_CHECK(commit_all(
        [pass](const records::reader& state, bool& more) { return pass->losses.lose(state, pass->id, more); }));
    if (!std::exchange(is_search_due_, true))
      run_after(self(), env().commits.timer, loss_delay, [this] {
        is_search_due_ = false;
        mark(lost_blocks);
      });
    co_return nothing{};
  }

  task<nothing> delete_or_regain(piece_pass pass) {
    const auto id = pass->id;
    if (pass->is_back()) {
      WEIR_AWAIT_CHECK(commit_all(
          [pass, id](const records::reader& state, bool& more) { return pass->losses.regain(state, id, more); }));
      co_return to_result(pass->losses.forget(id));
    }
    WEIR_AWAIT(const bool is_deleted, run_blocking(pool_lane::transfer, [pass] { return pass->delete_file(); }));
    if (!shelf_->has_file(id))
      forced_pieces_.erase(id);
    if (pass->is_spare)
      cluster::release_spare_piece(self(), env(), shelf_, id);
    if (env().cluster && is_deleted)
      unregistered_.insert(id);
    if (unregistered_.contains(id))
      WEIR_AWAIT_CHECK(commit_all([this, id](const records::reader& state, bool& more) {
        return cluster::register_held_contents(env(), shelf_->ledger(), state, id, more);
      }));
    unregistered_.erase(id);
    co_return nothing{};
  }

  /// A note of a content that is not local is stale only after a start. Otherwise its repacking is about to begin.
  task<nothing> return_borrowed() {
    const auto all = all_borrowed(env().records());
    for (std::span rest{all}; !rest.empty();) {
      const auto page = rest.first(std::min(rest.size(), max_rewritten_contents));
      rest = rest.subspan(page.size());
      std::vector<content_id> returned;
      WEIR_AWAIT_CHECK(commit_all([&](const records::reader& state, bool&) {
        return offload_borrowed(state, env().records(), page, !has_returned_, returned);
      }));
      WEIR_CO_CHECK(forget_borrowed(env().records(), returned));
    }
    has_returned_ = true;
    co_return nothing{};
  }

  /// It fails on a full disk instead of waiting, because the other passes are what frees space.
  task<nothing> commit_all(build_step next) {
    for (bool more = true; more;)
      WEIR_AWAIT_CHECK(
          commit([&](const records::reader& state) { return next(state, more = false); }, {.patient = false}));
    co_return nothing{};
  }

  std::shared_ptr<piece_shelf> shelf_;
  restorer_actor restorer_;
  deal_policy policy_;
  piece_throttle throttle_;
  std::map<cid, unsigned> due_;
  unsigned due_for_all_ = 0;
  std::set<std::string> changed_;
  held_contents held_sets_;
  std::set<cid> held_pieces_;
  std::set<cid> forced_pieces_; ///< of forced offloads, until their files are gone
  std::set<cid> unregistered_;  ///< deleted files whose remaining contents the cluster does not replicate yet
  /// Counts the events that retry only the pieces in `held_pieces_`.
  std::uint64_t evidence_events_ = 0;
  epoch next_retry_ = no_epoch;
  bool is_ready_ = false; ///< this member has caught up with its cluster
  bool is_search_due_ = false, has_returned_ = false;
};

} // namespace eviction

std::shared_ptr<service> make_evictor(std::shared_ptr<piece_shelf> shelf, restorer_actor restorer, deal_policy policy) {
  return std::make_shared<eviction::evictor>(std::move(shelf), std::move(restorer), policy);
}

void wake_evictor(const caf::weak_actor_ptr& evictor, const cid& piece) {
  if (const auto alive = evictor.lock())
    caf::anon_send(caf::actor_cast<service_actor>(alive), service_request{{}, eviction::wake_request{piece}});
}

} // namespace weir
