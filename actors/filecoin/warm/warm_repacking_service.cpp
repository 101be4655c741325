// The service that moves the live contents out of mostly dead warm pieces. An item is the review of a piece, the
// measurement of split contents, or the decision on all sparse pieces.
#include "actors/filecoin/warm/part_sizes.hpp"
#include "actors/filecoin/warm/repacking.hpp"
#include "actors/filecoin/warm/sparse_pieces.hpp"
#include "actors/filecoin/warm/warm_service_base.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/model/pieces/borrowed.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/pieces/leaving_contents.hpp"
#include "actors/store/pieces/part_mover.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::warm {

namespace {

constexpr const char* sparse_item = "sparse";
constexpr const char* measure_item = "measure";
constexpr const char* prune_item = "prune";
/// One move holds the files of pieces up to this size, and its old pieces need up to eight requests for removal.
constexpr std::uint64_t max_bytes_per_move = 8ULL << 30;
constexpr std::size_t max_pieces_per_move = 8 * max_pieces_per_removal;
/// Offloaded contents stay on the disk until their new copies count. With this much, no further piece is retrieved.
constexpr std::uint64_t max_borrowed_bytes = 4ULL << 30;
/// Prices change without an event of the piece.
constexpr epoch_delta repacking_review_interval = 30 * epochs_per_day;

result<bool> has_room_to_borrow(const domain& env) {
  constexpr std::uint64_t min_size_on_disk = 16 << 10;
  const auto state = env.look();
  std::uint64_t size = 0;
  for (const auto& id : all_borrowed(env.records())) {
    WEIR_TRY(const auto c, state->find<content>(id));
    if (c && c->value.local)
      size += std::max(c->value.dag_size, min_size_on_disk);
  }
  WEIR_CHECK(state->each<piece>([&](const stored<piece>& p) { // a piece of moved parts has no bucket
    if (p.value.local && p.value.state == weir::piece_state::built && !state->get<bucket>(p.value.bucket))
      size += p.value.file_size();
  }));
  return size < max_borrowed_bytes;
}

struct held_piece {
  cid piece;
  std::set<content_id> contents;
  std::shared_ptr<const void> claim, move{};
};

struct repacking_move {
  std::vector<held_piece> held;
  std::vector<sparse_piece> pieces;
  std::set<content_id> contents;
  bool is_full = false; ///< other pieces did not fit
};

class warm_repacking_service : public service_base {
public:
  warm_repacking_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher, piece_options options)
      : service_base{{.events = {event_kind::content_removed, event_kind::piece_placed},
                      .contents = content_events::per_set},
                     {}},
        shelf_{std::move(shelf)}, fetcher_{std::move(fetcher)}, options_{options} {
    serve(&warm_repacking_service::on_prune);
  }

private:
  status start(const records::reader& state) override {
    return state.each<piece>([this](const stored<piece>& p) {
      if (!is_rented(p.value))
        return;
      unreviewed_.insert(p.value.cid.text());
      mark_at(p.value.cid.text(), epoch{0}); // waits for the first tick
    });
  }

  bool is_in_vaults() const {
    const auto is_needed = needs_vault(*newest());
    return is_needed && *is_needed;
  }

  /// Whether its dead bytes cost rent, or room in a vault.
  bool is_rented(const piece& p) const {
    return p.state != weir::piece_state::retired && (p.providers.is_warm() || is_in_vaults());
  }

  void on_event(const event& e) override {
    const auto due = current_epoch() + repacking_delay;
    if (e.kind == event_kind::piece_placed)
      return mark_at(e.subject, due);
    const auto places = places_of(*newest(), content_id{e.subject});
    report_outcome("reading the pieces of a removed content", to_status(places));
    if (!places)
      return;
    for (const auto& at : places->parts)
      mark_at(at.piece.text(), due);
  }

  /// Both pieces are rented until the move ends, so none begins while new copies may be refused.
  bool can_make_copies() const {
    if (is_in_vaults()) {
      const auto has_vault = vaults::has_attached_vault(*newest());
      return !is_paused() && has_vault && *has_vault;
    }
    const auto account = newest()->get<account_record>(account_record::key);
    return !is_paused() && env().is_chain_current() && account && !account->value.is_in_debt(current_epoch());
  }

  task<piece_review> read_review(const cid& id) const {
    return run_blocking(pool_lane::read,
                        [d = env(), id, is_pruning = is_pruning_] { return review_piece(d, id, is_pruning); });
  }

  task<bool> is_worth_moving(const std::vector<sparse_piece>& pieces, bool may_wait) const {
    return run_blocking(pool_lane::read,
                        [d = env(), pieces, may_wait] { return should_repack(d, *d.look(), pieces, may_wait); });
  }

  task<bool> hold(const std::set<content_id>& contents) const {
    return run_blocking(pool_lane::transfer,
                        [d = env(), shelf = shelf_, contents] { return hold_for_repacking(d, *shelf, contents); });
  }

  task<nothing> release(const std::set<content_id>& contents) const {
    return run_blocking(pool_lane::transfer, [d = env(), shelf = shelf_, contents] {
      cancel_repacking(d, *shelf, contents);
      return status{};
    });
  }

  /// Makes the contents reference their blocks. It retrieves the piece if they are not here.
  task<held_piece> hold_piece(cid id, std::set<content_id> contents) {
    if (contents.empty())
      co_return held_piece{id, {}, {}};
    held_piece held{id, std::move(contents), shelf_->claim(id)};
    const auto begin = [shelf = shelf_, id]() -> result<std::shared_ptr<const void>> { return shelf->begin_move(id); };
    WEIR_AWAIT(held.move, run_blocking(pool_lane::transfer, begin));
    WEIR_AWAIT(bool is_held, hold(held.contents));
    if (!is_held) {
      WEIR_AWAIT_CHECK(ask(restore_piece{id}));
      WEIR_AWAIT(is_held, hold(held.contents));
    }
    if (!is_held)
      co_return fail(errc::not_found, "A content of the piece cannot be read.");
    co_return held;
  }

  part_mover& mover() { return mover_ ? *mover_ : mover_.emplace(*this, shelf_, fetcher_, options_); }

  /// Retrieves the piece if the blocks are not here. Its file can go again as soon as the new piece is written.
  task<nothing> move_parts(cid id, std::set<content_id> contents) {
    const auto take_claim = [shelf = shelf_, id]() -> result<std::shared_ptr<const void>> { return shelf->claim(id); };
    WEIR_AWAIT(const auto claim, run_blocking(pool_lane::transfer, take_claim));
    const auto may_move = [](const records::reader& state, const content& c, const placement&) {
      return can_repack(state, c);
    };
    const part_move_order order{id, std::move(contents), may_move};
    WEIR_AWAIT_RESULT(auto moved, mover().move(order));
    if (!moved && (moved.error().code == errc::not_found || moved.error().code == errc::corrupt)) {
      WEIR_AWAIT_CHECK(ask(restore_piece{id}));
      WEIR_AWAIT_RESULT(moved, mover().move(order));
    }
    WEIR_CO_CHECK(moved);
    if (*moved == 0)
      co_return fail(errc::changed, "The contents of the piece have changed meanwhile.");
    spdlog::info("repacking the parts that {} contents have in piece {}", *moved, id.text());
    co_return nothing{};
  }

  /// Each try can download the piece, so the usual retries would be too frequent.
  void postpone(const cid& id, const error& why) {
    auto& wait = retry_waits_[id];
    wait = std::clamp(2 * wait, epochs_per_day, repacking_review_interval);
    spdlog::warn("piece {} cannot be repacked, will retry in {} days: {}", id.text(), wait / epochs_per_day,
                 to_string(why));
    sparse_.erase(id);
    mark_at(id.text(), current_epoch() + wait);
  }

  /// Holds as many of the pieces as one move takes, those with the most dead bytes first.
  task<repacking_move> gather(std::vector<sparse_piece> pieces) {
    std::ranges::sort(pieces, std::greater{}, [](const sparse_piece& p) { return std::pair{p.is_under_way, p.dead}; });
    WEIR_AWAIT(const bool may_borrow, run_blocking(pool_lane::read, [d = env()] { return has_room_to_borrow(d); }));
    repacking_move move;
    std::uint64_t size = 0;
    for (const auto& known : pieces) {
      WEIR_AWAIT_RESULT(auto review, read_review(known.piece));
      if (!review || !review->sparse || review->sparse->target != known.target) {
        sparse_.erase(known.piece);
        mark_at(known.piece.text(), current_epoch() + repacking_delay);
        continue;
      }
      if (review->has_offloaded && !may_borrow && !review->sparse->is_under_way)
        continue;
      move.is_full = size >= max_bytes_per_move || move.held.size() == max_pieces_per_move
                     || move.contents.size() + review->contents.size() > contents_per_move;
      if (move.is_full)
        break;
      WEIR_AWAIT_RESULT(auto held, hold_piece(known.piece, std::move(review->contents)));
      if (!held) {
        postpone(known.piece, held.error());
        continue;
      }
      size += known.live + known.dead;
      move.contents.insert(held->contents.begin(), held->contents.end());
      move.pieces.push_back(*review->sparse);
      move.held.push_back(*std::move(held));
    }
    co_return move;
  }

  /// One transaction moves all contents, so that they reach the same bucket.
  task<nothing> commit_move(const repacking_move* move, bool shares_fees) {
    WEIR_AWAIT(const bool is_worth_it, is_worth_moving(move->pieces, false));
    if (!is_worth_it && !shares_fees)
      co_return fail(errc::precondition, "The pieces that could be read do not pay the fees.");
    crash_point("repacking.held");
    const auto build = [move](const records::reader& state) -> result<transaction_builder> {
      for (const auto& held : move->held)
        WEIR_CHECK(check_movable(state, held.piece, held.contents));
      return requeue_contents(state, move->contents);
    };
    WEIR_AWAIT_CHECK(commit(build));
    crash_point("repacking.started");
    co_return nothing{};
  }

  /// Repacks pieces of one target. Those that do not fit into one move follow at once, to share the fee of the
  /// addition.
  task<nothing> repack(std::vector<sparse_piece> pieces) {
    for (bool is_first = true; !pieces.empty() && can_make_copies(); is_first = false) {
      WEIR_AWAIT(const auto move, gather(pieces));
      if (move.held.empty())
        break;
      WEIR_AWAIT_RESULT(const auto committed, commit_move(&move, move.is_full || !is_first));
      if (!committed) {
        for (const auto& p : move.pieces)
          postpone(p.piece, committed.error());
        WEIR_AWAIT_CHECK(release(move.contents));
        break;
      }
      if (!move.contents.empty())
        spdlog::info("repacking {} contents of {} pieces, most of which are no longer needed", move.contents.size(),
                     move.pieces.size());
      for (std::size_t i = 0; i < move.held.size(); ++i) {
        const auto& held = move.held[i];
        if (!move.pieces[i].split.empty()) {
          WEIR_AWAIT_RESULT(const auto moved, move_parts(held.piece, move.pieces[i].split));
          if (!moved) {
            postpone(held.piece, moved.error());
            continue;
          }
        }
        retry_waits_.erase(held.piece);
        sparse_.erase(held.piece);
        if (held.contents.size() == contents_per_move) // it may have more
          unfinished_[held.piece] = held.claim;
        mark(held.piece.text());
      }
      std::erase_if(pieces, [&](const sparse_piece& p) { return !move.is_full || !sparse_.contains(p.piece); });
    }
    co_return nothing{};
  }

  task<nothing> decide() {
    const auto claims = std::exchange(unfinished_, {});
    if (!sparse_.empty())
      mark_at(sparse_item, current_epoch() + (can_make_copies() ? epochs_per_day : one_hour));
    std::vector<std::vector<sparse_piece>> by_target;
    for (const auto& entry : sparse_) {
      const auto same =
          std::ranges::find_if(by_target, [&entry](const auto& of) { return of[0].target == entry.second.target; });
      (same == by_target.end() ? by_target.emplace_back() : *same).push_back(entry.second);
    }
    for (auto& pieces : by_target) {
      drop_overlapping(pieces);
      WEIR_AWAIT(const bool is_worth_it, is_worth_moving(pieces, true));
      if (is_worth_it) {
        WEIR_AWAIT_CHECK(repack(pieces));
      }
    }
    co_return nothing{};
  }

  task<nothing> update_review(cid id) {
    const auto key = id.text();
    sparse_.erase(id);
    mark(sparse_item); // also when a piece has gone that the others were waiting for
    WEIR_CO_TRY(const auto p, newest()->find<piece>(id));
    if (!p || !is_rented(p->value)) {
      retry_waits_.erase(id);
      co_return to_result(forget_part_size(env(), id));
    }
    if (unreviewed_.erase(key) != 0) { // a start must not read every content
      const auto estimate = [state = newest(), record = p->value] { return seems_mostly_live(*state, record); };
      WEIR_AWAIT(const bool can_wait, run_blocking(pool_lane::read, estimate));
      if (can_wait) { // a fixed epoch, so that restarts do not put the review off
        mark_at(key, epoch{(current_epoch().value / repacking_review_interval + 1) * repacking_review_interval});
        co_return nothing{};
      }
    }
    WEIR_AWAIT(const auto found, read_review(id));
    if (found.sparse)
      sparse_[id] = *found.sparse;
    if (found.needs_measure && unmeasured_.insert(id).second)
      mark(measure_item);
    mark_at(key, current_epoch() + (found.may_change_soon ? repacking_delay : repacking_review_interval));
    co_return nothing{};
  }

  /// It reads from providers, so it waits while the node may be offline. The pieces' next reviews ask again.
  task<nothing> measure() {
    if (!can_make_copies())
      unmeasured_.clear();
    std::set<cid> pieces;
    while (!unmeasured_.empty() && pieces.size() < max_measured_pieces)
      pieces.insert(unmeasured_.extract(unmeasured_.begin()));
    if (!unmeasured_.empty())
      mark(measure_item);
    WEIR_AWAIT_CHECK(measure_parts(*this, mover().locator(), pieces));
    for (const auto& id : pieces)
      mark(id.text());
    co_return nothing{};
  }

  /// Reviews every piece as a prune does, and returns the sparse ones.
  task<std::vector<sparse_piece>> review_all() {
    WEIR_CO_TRY(const auto all, newest()->list<piece>());
    std::vector<sparse_piece> found;
    for (const auto& p : all) {
      const auto review = [d = env(), id = p.value.cid] { return review_piece(d, id, true); };
      WEIR_AWAIT(auto seen,
                 is_rented(p.value) ? run_blocking(pool_lane::read, review) : task<piece_review>{piece_review{}});
      if (seen.needs_measure) {
        const std::set<cid> one{p.value.cid};
        WEIR_AWAIT_CHECK(measure_parts(*this, mover().locator(), one));
        WEIR_AWAIT(seen, run_blocking(pool_lane::read, review));
      }
      if (seen.sparse)
        found.push_back(*std::move(seen.sparse));
    }
    co_return found;
  }

  task<repacking_outlook> on_prune(const request_context& /* c */, const repack_for_room& q) {
    repacking_outlook outlook;
    if (!is_in_vaults() || !can_make_copies())
      co_return outlook;
    WEIR_AWAIT(to_prune_, review_all());
    for (const auto& each : to_prune_)
      outlook = {outlook.pieces + 1, outlook.dead + each.dead};
    if (!q.is_dry_run)
      WEIR_AWAIT_CHECK(await_pass(prune_item));
    co_return outlook;
  }

  task<nothing> prune() {
    for (auto& each : std::exchange(to_prune_, {}))
      sparse_[each.piece] = std::move(each);
    is_pruning_ = true;
    WEIR_AWAIT_RESULT(const auto done, decide());
    is_pruning_ = false;
    co_return done;
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == prune_item)
      return prune();
    if (key == measure_item)
      return measure();
    return key == sparse_item ? decide() : update_review(cid_of(key));
  }

  std::shared_ptr<piece_shelf> shelf_;
  fetcher_actor fetcher_;
  piece_options options_;
  std::optional<part_mover> mover_; ///< made on its first use, when the actor runs
  std::vector<sparse_piece> to_prune_;
  bool is_pruning_ = false;
  std::set<cid> unmeasured_;
  std::set<std::string> unreviewed_;   ///< since the start
  std::map<cid, sparse_piece> sparse_; ///< as of their last reviews
  std::map<cid, epoch_delta> retry_waits_;
  std::map<cid, std::shared_ptr<const void>> unfinished_; ///< keeps retrieved files until the next decision
};

} // namespace

std::shared_ptr<service> make_repacking_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher,
                                                piece_options options) {
  return std::make_shared<warm_repacking_service>(std::move(shelf), std::move(fetcher), options);
}

} // namespace weir::warm
