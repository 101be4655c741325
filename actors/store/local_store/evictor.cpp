#include "actors/store/local_store/evictor.hpp"

#include "actors/model/contents/same_cid.hpp"
#include "actors/model/pieces/borrowed.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/content/local_copy_changes.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/store/member_copies/held_contents.hpp"
#include "actors/store/member_copies/piece_copies.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/types.hpp"
#include "messages/support/log.hpp"

namespace weir::local_store {

namespace {

// The items other than pieces, whose keys are their CIDs
constexpr const char *all_sets = "all contents", *changed_sets = "changed contents", *all_pieces = "all pieces",
                     *own_packs = "compaction", *borrowed_sets = "borrowed contents", *lost_blocks = "lost blocks";

/// Beyond this many changed or held sets, all sets are examined instead.
constexpr std::size_t max_listed_sets = 65'536;
/// Piece files get lost together, so one search for lost blocks serves the losses of this long.
constexpr std::chrono::seconds loss_delay{10};

/// The steps that are due for a piece, as bits.
enum step : std::uint8_t { shelve = 1, drop = 2, drop_sparse = 4, check_holders = 8 };

} // namespace

std::vector<event_kind> evictor::watched_events() {
  using enum event_kind;
  return {content_offloaded, content_removed, content_failed, content_restored, content_requeued, content_active,
          content_changed,   piece_built,     piece_restored, piece_retired,    piece_placed,     deal_activated,
          deal_active,       deal_failed,     deal_rejected,  deal_slashed,     deal_expired,     deal_checked,
          job_done,          job_failed,      job_cancelled,  member_removed,   replica_stored,   warm_set_changed,
          piece_offloaded,   vault_changed,   vault_piece};
}

void evictor::start() {
  is_ready_ = true;
  mark_everything();
  mark(borrowed_sets);
}

void evictor::find_missing_files() {
  mark_all_pieces(shelve);
  mark(lost_blocks);
}

void evictor::mark_everything() {
  mark(all_sets);
  mark_all_pieces(shelve | drop_sparse);
}

void evictor::mark_all_pieces(unsigned steps) {
  due_for_all_ |= steps;
  mark(all_pieces);
}

void evictor::mark_piece(const cid& id, unsigned steps) {
  if (id.empty())
    return;
  due_[id] |= steps;
  mark(id.text());
}

void evictor::mark_set(const std::string& key) {
  if (changed_.size() < max_listed_sets)
    changed_.insert(key);
  mark(changed_.size() < max_listed_sets ? changed_sets : all_sets);
}

/// A piece that was retrieved to restore one content stays, although it is sparse, for the restores that follow.
void evictor::wake(const cid& piece_id) {
  if (is_ready_)
    piece_id.empty() ? mark(own_packs) : mark_piece(piece_id, shelve | drop);
}

task<bool> evictor::release(release_downloaded_car request) {
  if (!is_ready_)
    co_return false;
  source_reads_.insert_or_assign(request.piece, request.source_read);
  mark_piece(request.piece, drop);
  WEIR_AWAIT_CHECK(parts_.owner.await_pass(request.piece.text()));
  co_return !parts_.shelf->has_file(request.piece);
}

void evictor::on_event(const event& e) {
  using enum event_kind;
  if (!is_ready_)
    return;
  if (e.kind == deal_checked || e.kind == piece_retired || e.kind == replica_stored || e.kind == warm_set_changed
      || e.kind == vault_changed)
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
  else if (e.kind == content_active || e.kind == content_changed) // a move can end with either
    mark(borrowed_sets);
  else if (e.kind == content_requeued)
    on_requeued(e.subject);
  else if (e.kind == piece_built || e.kind == piece_restored)
    mark_piece(cid_of(e.subject), shelve);
  else if (e.kind == piece_retired || e.kind == piece_placed)
    mark_piece(cid_of(e.subject), drop_sparse);
  else if (e.kind == piece_offloaded || e.kind == vault_piece) // by another member, or carried to that vault
    mark_piece(cid_of(e.subject), drop);
  else if (e.kind == warm_set_changed || e.kind == vault_changed) // it may have a new proof, or be back
    retry_held();
  else if (e.kind == member_removed)
    mark_all_pieces(check_holders);
  else if (e.kind == job_done || e.kind == job_failed || e.kind == job_cancelled)
    on_job_ended(cid_of(fact_of(e, "cid")));
  else if (const auto id = cid_of(fact_of(e, "piece")); e.kind != deal_checked || held_pieces_.contains(id))
    mark_piece(id, drop_sparse);
}

void evictor::on_check_passed(const cid& piece_id) {
  ++evidence_events_;
  if (held_pieces_.contains(piece_id))
    mark_piece(piece_id, drop_sparse);
  if (const auto waiting = awaited_checks_.extract(piece_id))
    for (const auto& key : waiting.mapped())
      mark_set(key);
}

/// They may be waiting for copies of the piece that has replaced them.
void evictor::retry_retired_pieces() {
  const auto state = parts_.newest();
  for (const auto& id : held_pieces_)
    if (const auto p = state->get<piece>(id); p && p->value.state == piece_state::retired)
      mark_piece(id, drop);
}

void evictor::on_dropped(const std::string& key, bool is_forced) {
  const auto pieces = pieces_of_subject(*parts_.newest(), key);
  if (!pieces || !*pieces)
    return mark_everything();
  if (is_forced && forced_sets_.size() < max_listed_sets)
    forced_sets_.insert(key);
  mark_set(key);
  for (const auto& id : **pieces) {
    if (is_forced)
      forced_pieces_.insert(id);
    // A large piece is offloaded in several transactions. Its last contents must not be copied out in between.
    const bool is_group = !records::group_of_key(key).value.empty();
    if (is_group)
      mark_piece(id, drop);
    const auto p = parts_.newest()->get<piece>(id);
    if (!is_group || !p || p->value.contents > records::max_contents_per_transaction)
      throttle_.request(parts_.owner.self(), env(), id, [this, id] { mark_piece(id, drop_sparse); });
    else
      mark_piece(id, drop_sparse);
  }
}

void evictor::on_requeued(const std::string& key) {
  if (!records::group_of_key(key).value.empty())
    mark(lost_blocks);
  else
    env().directory->notify(restore_local_content{{{}, content_id{key}}});
}

/// The job wants no more deals for its contents, which are always loose.
void evictor::on_job_ended(const cid& root) {
  const auto visit = [this](const stored<content>& c) {
    if (!c.value.local && c.value.group.value.empty())
      on_dropped(c.value.id.value, false);
    return true;
  };
  if (!root.empty() && !each_with_cid(*parts_.newest(), root, visit))
    mark_everything();
}

/// The first retry comes as soon as the view of the chain is current.
void evictor::on_tick(epoch now) {
  if (!env().is_chain_current()) {
    next_retry_ = no_epoch;
  } else if (next_retry_ == no_epoch || now >= next_retry_) {
    next_retry_ = now + epochs_per_day / 24;
    retry_held();
  }
}

void evictor::on_twins_read(const cid& subject) {
  if (!subject.empty())
    return mark_piece(subject, drop_sparse);
  mark(all_sets);
}

void evictor::retry_held() {
  twins_.forget_failures();
  downloads_.clear();
  awaited_checks_.clear();
  if (!held_sets_.empty())
    mark(all_sets); // the member that stood for a group may have left it
  for (const auto& id : std::exchange(held_sets_, {}))
    mark_set(id.value);
  for (const auto& id : held_pieces_)
    mark_piece(id, shelve | drop);
}

task<nothing> evictor::reconcile(const std::string& key) {
  const bool was_current = env().is_chain_current();
  WEIR_AWAIT_CHECK(run_pass(key));
  if (!was_current && env().is_chain_current()) // the tick may have come before this pass listed what it holds
    retry_held();
  co_return nothing{};
}

task<nothing> evictor::run_pass(const std::string& key) {
  if (key == all_sets || key == changed_sets)
    return release_sets(key == all_sets);
  if (key == all_pieces)
    return survey_pieces();
  if (key == borrowed_sets)
    return return_borrowed();
  if (key == own_packs)
    return parts_.owner.run_blocking(pool_lane::transfer, [d = env(), shelf = parts_.shelf]() -> status {
      auto released = shelf->ledger().release_after_reads();
      WEIR_CHECK(shelf->ledger().compact([&d] { return check_running(d); }));
      return released;
    });
  if (key == lost_blocks)
    return parts_.owner.run_blocking(
        pool_lane::transfer, [d = env(), shelf = parts_.shelf] { return request_lost_blocks(d, shelf->ledger()); });
  return pass_over_piece(cid_of(key));
}

task<nothing> evictor::release_sets(bool all) {
  const auto pass = std::make_shared<block_release_pass>();
  pass->twins = twins_.take_evidence({});
  pass->forced = std::exchange(forced_sets_, {});
  all = all || !pass->twins.read.empty(); // the evidence serves only this pass
  auto release = [d = env(), shelf = parts_.shelf, all, pass, keys = std::exchange(changed_, {})]() -> status {
    for (const auto& key : keys)
      WEIR_CHECK(release_dropped_blocks(d, *shelf, key, *pass));
    return all ? release_all_dropped_blocks(d, *shelf, *pass) : status{};
  };
  const auto events_before = evidence_events_;
  WEIR_AWAIT_RESULT(const auto released, parts_.owner.run_blocking(pool_lane::transfer, std::move(release)));
  if (!released) {
    if (!all)
      mark(all_sets);
    co_return released.error();
  }
  while (!pass->held.empty() && held_sets_.size() < max_listed_sets)
    held_sets_.insert(pass->held.extract(pass->held.begin()));
  for (auto& [id, keys] : pass->awaited_checks) {
    if (evidence_events_ != events_before) // the check may have ended during the pass
      std::ranges::for_each(keys, [this](const std::string& key) { mark_set(key); });
    awaited_checks_[id].merge(keys);
  }
  twins_.request({}, std::move(pass->twins.unread));
  co_return nothing{};
}

task<nothing> evictor::survey_pieces() {
  WEIR_AWAIT(const auto pieces,
             parts_.owner.run_blocking(pool_lane::file, [state = parts_.newest(), shelf = parts_.shelf] {
               return list_pieces_and_files(*state, *shelf);
             }));
  if (const auto steps = std::exchange(due_for_all_, 0); steps != 0)
    for (const auto& id : pieces)
      mark_piece(id, steps);
  mark(own_packs);
  co_return nothing{};
}

task<nothing> evictor::pass_over_piece(cid id) {
  const auto steps = due_[id];
  due_.erase(id);
  // `--force` skips the check of that moment. A file that outlasts the offload's own pass needs evidence again.
  const bool is_forced = (steps & drop_sparse) != 0 ? forced_pieces_.erase(id) != 0 : forced_pieces_.contains(id);
  const auto retry = [to = caf::actor_cast<caf::weak_actor_ptr>(parts_.owner.self()->address()), id] {
    send_if_alive(to, release_request{id});
  };
  auto policy = policy_;
  policy.renew_before = std::max(policy.renew_before, parts_.shelf->ledger().disk().renewal_lead());
  const auto pass =
      std::make_shared<piece_eviction>(piece_eviction{env(),
                                                      parts_.shelf,
                                                      {env().commits.records, parts_.shelf, env().cluster},
                                                      policy,
                                                      id,
                                                      is_forced,
                                                      retry,
                                                      held_pieces_.contains(id)});
  const auto events_before = evidence_events_;
  pass->twins = twins_.take_evidence(id);
  if (const auto read = source_reads_.find(id); read != source_reads_.end()) {
    pass->source_read = read->second;
    if (read->second.ok())
      source_reads_.erase(read);
  }
  WEIR_AWAIT_RESULT(const auto outcome, run_steps(pass, steps));
  if (!parts_.shelf->has_file(id))
    source_reads_.erase(id);
  twins_.request(id, std::move(pass->twins.unread));
  const auto p = parts_.newest()->get<piece>(id);
  if (!pass->twins.read.empty() && parts_.shelf->has_file(id) && (pass->needs_check || !p || !p->value.local))
    twins_.keep_evidence(id, std::move(pass->twins.read));  // the check or a reader delays the deletion
  if (pass->needs_download && downloads_.insert(id).second) // the end of a download causes another pass
    env().directory->notify(restore_piece{id});
  if (!pass->is_held)
    held_pieces_.erase(id);
  else if (held_pieces_.insert(id).second && evidence_events_ != events_before)
    mark_piece(id, drop | (steps & drop_sparse)); // those events did not find it listed yet
  if (!outcome)
    due_[id] |= steps;
  co_return outcome;
}

/// A file that cannot be shelved may still be deleted.
task<nothing> evictor::run_steps(piece_pass pass, unsigned steps) {
  result<bool> is_present = true;
  if ((steps & shelve) != 0) {
    WEIR_AWAIT_RESULT(is_present, parts_.owner.run_blocking(pool_lane::transfer, [pass] { return pass->shelve(); }));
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

bool evictor::has_no_file_anywhere(const cid& id) const {
  const auto state = parts_.newest();
  const auto p = state->get<piece>(id);
  return p && p->value.local && !parts_.shelf->has_whole(p->value)
         && cluster::has_no_holder(*state, cluster::piece_object(id));
}

/// Pins and unpacked contents may have relied on blocks of the lost file.
task<nothing> evictor::record_loss(piece_pass pass) {
  spdlog::error("piece {}: its file is missing or truncated: {}", pass->id.text(),
                parts_.shelf->path_of(pass->id).string());
  WEIR_AWAIT_CHECK(commit_all(
      [pass](const records::reader& state, bool& more) { return pass->losses.lose(state, pass->id, more); }));
  if (!std::exchange(is_search_due_, true))
    run_after(parts_.owner.self(), env().commits.timer, loss_delay, [this] {
      is_search_due_ = false;
      mark(lost_blocks);
    });
  co_return nothing{};
}

task<nothing> evictor::delete_or_regain(piece_pass pass) {
  const auto id = pass->id;
  if (pass->is_back()) {
    WEIR_AWAIT_CHECK(commit_all(
        [pass, id](const records::reader& state, bool& more) { return pass->losses.regain(state, id, more); }));
    co_return to_result(pass->losses.forget(id));
  }
  WEIR_AWAIT(const bool is_deleted,
             parts_.owner.run_blocking(pool_lane::transfer, [pass] { return pass->delete_file(); }));
  if (!parts_.shelf->has_file(id))
    forced_pieces_.erase(id);
  if (pass->is_spare)
    cluster::release_spare_piece(parts_.owner.self(), env(), parts_.shelf, id);
  if (env().cluster && is_deleted)
    unregistered_.insert(id);
  if (unregistered_.contains(id))
    WEIR_AWAIT_CHECK(commit_all([this, id](const records::reader& state, bool& more) {
      return cluster::register_held_contents(env(), parts_.shelf->ledger(), state, id, more);
    }));
  unregistered_.erase(id);
  co_return nothing{};
}

/// A note of a content that is not local is stale only after a start. Otherwise its repacking is about to begin.
task<nothing> evictor::return_borrowed() {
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
task<nothing> evictor::commit_all(build_step next) {
  return parts_.commit_all(std::move(next), {.patient = false});
}

} // namespace weir::local_store
