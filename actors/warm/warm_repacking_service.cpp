// The service that moves the live contents out of mostly dead warm pieces. An item is a piece.
#include "actors/holdings/local_store_requests.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/model/pieces/borrowed.hpp"
#include "actors/pieces/leaving_contents.hpp"
#include "actors/warm/repacking.hpp"
#include "actors/warm/warm_service_base.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::warm {

namespace {

/// Offloaded contents stay on the disk until their new copies count. With this much, no further piece is retrieved.
constexpr std::uint64_t max_borrowed_bytes = 4ULL << 30;
/// Prices and the catalog's chain change without an event of the piece.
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
  return size < max_borrowed_bytes;
}

class warm_repacking_service : public service_base {
public:
  explicit warm_repacking_service(std::shared_ptr<piece_shelf> shelf)
      : service_base{{.events = {event_kind::content_removed, event_kind::piece_placed},
                      .contents = content_events::per_set},
                     {}},
        shelf_{std::move(shelf)} {}

private:
  status start(const records::reader& state) override {
    return state.each<piece>([this](const stored<piece>& p) {
      if (!is_rented(p.value))
        return;
      unreviewed_.insert(p.value.cid.text());
      mark_at(p.value.cid.text(), epoch{0}); // waits for the first tick
    });
  }

  static bool is_rented(const piece& p) { return p.providers.is_warm() && p.state != weir::piece_state::retired; }

  void on_event(const event& e) override {
    const auto due = current_epoch() + repacking_delay;
    if (e.kind == event_kind::piece_placed)
      return mark_at(e.subject, due);
    const auto places = places_of(*newest(), content_id{e.subject}).value_or({});
    for (const auto& at : places.parts)
      mark_at(at.piece.text(), due);
  }

  /// Both pieces are rented until the move ends, so none begins while new copies may be refused.
  bool can_make_copies() const {
    const auto account = newest()->get<account_record>(account_record::key);
    return !is_paused() && env().is_chain_current() && account && !account->value.is_in_debt(current_epoch());
  }

  task<repacking_plan> plan_for(const cid& id) const {
    return run_blocking(pool_lane::read, [d = env(), id]() -> result<repacking_plan> {
      WEIR_TRY(auto plan, plan_repacking(d, *d.look(), id));
      if (plan.contents.empty() || !plan.has_offloaded || plan.is_under_way)
        return plan;
      WEIR_TRY(const bool has_room, has_room_to_borrow(d));
      if (!has_room)
        return repacking_plan{.may_change_soon = true};
      return plan;
    });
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

  task<nothing> move_out(cid id, repacking_plan plan) {
    const auto begin = [shelf = shelf_, id]() -> result<std::shared_ptr<const void>> { return shelf->begin_move(id); };
    WEIR_AWAIT(const auto move, run_blocking(pool_lane::transfer, begin));
    WEIR_AWAIT(bool is_held, hold(plan.contents));
    if (!is_held) {
      WEIR_AWAIT_CHECK(ask(restore_piece{id}));
      WEIR_AWAIT(is_held, hold(plan.contents));
    }
    if (!is_held)
      co_return fail(errc::not_found, "A content of the piece cannot be read.");
    crash_point("repacking.held");
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto current, plan_repacking(env(), state, id));
      if (current.contents != plan.contents)
        return fail(errc::changed, "Its contents have changed meanwhile.");
      return requeue_contents(state, plan.contents);
    };
    WEIR_AWAIT_RESULT(const auto committed, commit(build));
    if (!committed) {
      WEIR_AWAIT_CHECK(release(plan.contents));
      co_return committed.error();
    }
    crash_point("repacking.started");
    spdlog::info("repacking {} contents of piece {}, most of which is no longer needed", plan.contents.size(),
                 id.text());
    co_return nothing{};
  }

  task<nothing> reconcile(const std::string& key) override {
    const auto id = cid_of(key);
    WEIR_CO_TRY(const auto p, newest()->find<piece>(id));
    if (!p || !is_rented(p->value))
      co_return nothing{};
    if (unreviewed_.erase(key) != 0) { // a start must not read every content
      const auto estimate = [state = newest(), record = p->value] { return seems_mostly_live(*state, record); };
      WEIR_AWAIT(const bool can_wait, run_blocking(pool_lane::read, estimate));
      if (can_wait) { // a fixed epoch, so that restarts do not put the review off
        mark_at(key, epoch{(current_epoch().value / repacking_review_interval + 1) * repacking_review_interval});
        co_return nothing{};
      }
    }
    std::shared_ptr<const void> claim; // keeps a retrieved file between the steps
    while (can_make_copies()) {
      WEIR_AWAIT(const auto plan, plan_for(id));
      if (plan.contents.empty()) {
        mark_at(key, current_epoch() + (plan.may_change_soon ? repacking_delay : repacking_review_interval));
        co_return nothing{};
      }
      claim = shelf_->claim(id);
      WEIR_AWAIT_RESULT(const auto moved, move_out(id, plan));
      if (!moved) { // each try can download the piece, so the usual retries would be too frequent
        spdlog::warn("piece {} cannot be repacked, will retry in a day: {}", key, to_string(moved.error()));
        mark_at(key, current_epoch() + epochs_per_day);
        co_return nothing{};
      }
    }
    mark_at(key, current_epoch() + one_hour);
    co_return nothing{};
  }

  std::shared_ptr<piece_shelf> shelf_;
  std::set<std::string> unreviewed_; ///< since the start
};

} // namespace

std::shared_ptr<service> make_repacking_service(std::shared_ptr<piece_shelf> shelf) {
  return std::make_shared<warm_repacking_service>(std::move(shelf));
}

} // namespace weir::warm
