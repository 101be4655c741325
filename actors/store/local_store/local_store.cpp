#include "actors/store/local_store/local_store.hpp"

#include "actors/store/holdings/pieces/scrub_schedule.hpp"
#include "actors/store/local_store/content_restorer.hpp"
#include "actors/store/local_store/evictor.hpp"
#include "actors/store/local_store/scrub.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"

namespace weir {

namespace local_store {

class store_service final : public service {
public:
  store_service(std::shared_ptr<piece_shelf> shelf, car_supplier_actor car_supplier, fetcher_actor fetcher,
                deal_policy policy, scrub_options scrubs, piece_options pieces)
      : service{{.events = watched_events(),
                 .contents = content_events::per_set,
                 .notifications = {notification::kind::room_returned, notification::kind::check_passed}}},
        parts_{*this, std::move(shelf), std::move(car_supplier), std::move(fetcher), pieces}, evictor_{parts_, policy},
        scrubs_{scrubs} {
    serve(&store_service::on_restore_piece);
    serve(&store_service::on_restore_content);
    serve(&store_service::on_damaged_block);
    serve(&store_service::on_damaged_piece);
    serve(&store_service::on_release);
    serve(&store_service::on_downloaded_car);
  }

private:
  static std::vector<event_kind> watched_events() {
    auto kinds = evictor::watched_events();
    kinds.push_back(event_kind::content_stored);
    return kinds;
  }

  task<nothing> on_restore_piece(const request_context& /* c */, const restore_piece& request) {
    return pieces_.restore(request);
  }

  task<content> on_restore_content(const request_context& /* c */, const restore_local_content& request) {
    return contents_.restore(request.wanted);
  }

  task<nothing> on_damaged_block(const request_context& /* c */, const report_damaged_block& report) {
    blocks_.report(report.block, report.intact);
    return nothing{};
  }

  task<nothing> on_damaged_piece(const request_context& /* c */, const report_damaged_piece& report) {
    run_detached("piece " + report.piece.text() + ": its file could not be repaired",
                 scrub_.repair_piece(report.piece));
    return nothing{};
  }

  task<nothing> on_release(const request_context& /* c */, const release_request& request) {
    evictor_.wake(request.piece);
    if (request.piece.empty())
      blocks_.on_blocks_changed();
    return nothing{};
  }

  task<bool> on_downloaded_car(const request_context& /* c */, const release_downloaded_car& request) {
    return evictor_.release(request);
  }

  status start(const records::reader& /* state */) override {
    mark(block_repairer::load_key);
    cluster::when_caught_up(self(), env(), [this] {
      evictor_.start();
      if (env().cluster)
        mark(block_repairer::members_key);
    });
    if (!env().cluster && scrubs_.interval_s != 0) // a member's pin tracker scrubs its copies
      run_detached("scrub", scrub_regularly(self(), env(), scrubs_.interval_s, [this](std::string cursor) {
                     evictor_.find_missing_files();
                     return scrub_.run(std::move(cursor), scrubs_.bytes_per_second);
                   }));
    return {};
  }

  void on_event(const event& e) override {
    using enum event_kind;
    if (e.kind == member_removed)
      mark(block_repairer::members_key);
    if (e.kind == content_stored || e.kind == piece_restored || e.kind == piece_retired)
      blocks_.on_blocks_changed();
    if (e.kind != content_stored)
      evictor_.on_event(e);
  }

  void on_notification(const notification& change) override {
    if (change.what == notification::kind::check_passed)
      evictor_.on_check_passed(change.piece);
    else
      pieces_.queue().wake();
  }

  void on_tick(epoch now) override {
    pieces_.queue().wake(); // whether a fetched piece counts as blocked depends on the epoch
    evictor_.on_tick(now);
    if (now >= next_pruning_) {
      next_pruning_ = now + epochs_per_day;
      pieces_.queue().prune_downloads();
    }
  }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_AWAIT_RESULT(auto outcome, block_repairer::takes(key) ? blocks_.reconcile(key) : evictor_.reconcile(key));
    pieces_.queue().wake(); // the pass may have deleted a file
    parts_.shelf->ledger().disk().note_freed();
    co_return outcome;
  }

  store_parts parts_;
  piece_restorer pieces_{parts_};
  block_repairer blocks_{parts_, pieces_};
  content_restorer contents_{parts_, blocks_, pieces_};
  evictor evictor_;
  scrub scrub_{parts_, blocks_, pieces_};
  scrub_options scrubs_;
  epoch next_pruning_ = no_epoch;
};

} // namespace local_store

std::shared_ptr<service> make_local_store(std::shared_ptr<piece_shelf> shelf, car_supplier_actor car_supplier,
                                          fetcher_actor fetcher, deal_policy policy, scrub_options scrubs,
                                          piece_options pieces) {
  return std::make_shared<local_store::store_service>(std::move(shelf), std::move(car_supplier), std::move(fetcher),
                                                      policy, scrubs, pieces);
}

void connect_local_store(piece_shelf& shelf, const caf::weak_actor_ptr& to) {
  using local_store::release_request;
  using local_store::send_if_alive;
  shelf.blocks().on_damage(
      [to](const cid& block, const std::string&) { send_if_alive(to, report_damaged_block{block}); });
  shelf.ledger().on_release([to] { send_if_alive(to, release_request{}); });
  shelf.on_unclaimed([to](const cid& piece_id) { send_if_alive(to, release_request{piece_id}); });
}

} // namespace weir
