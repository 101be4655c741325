// The service that ends the deals of warm copies which are no longer needed. An item is a piece.
#include "actors/filecoin/deals/rollup.hpp"
#include "actors/filecoin/warm/current_sets.hpp"
#include "actors/filecoin/warm/local_piece.hpp"
#include "actors/filecoin/warm/retention.hpp"
#include "actors/filecoin/warm/warm_service_base.hpp"
#include "actors/filecoin/warm/warm_services.hpp"
#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/member_copies/release_check.hpp"
#include "actors/support/held_releases.hpp"
#include "actors/support/service/gate_wakeups.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::warm {

namespace {

class warm_retention_service : public service_base {
public:
  warm_retention_service(std::shared_ptr<piece_shelf> shelf, car_supplier_actor supplier)
      : service_base{with_gate_wakeups({.events = {event_kind::deal_activated, event_kind::deletion_released,
                                                   event_kind::content_removed, event_kind::content_changed,
                                                   event_kind::content_wanted, event_kind::content_active,
                                                   event_kind::content_restored, event_kind::piece_offloaded,
                                                   event_kind::piece_restored, event_kind::bucket_complete},
                                        .parallel = 4,
                                        .contents = content_events::per_set}),
                     {}},
        shelf_{std::move(shelf)}, supplier_{std::move(supplier)} {}

private:
  status start(const records::reader& state) override {
    return !has_sets(state) ? status{} : state.each<deal>([this](const stored<deal>& d) {
      if (d.value.is_warm() && is_good(d.value.state))
        mark_piece(d.value.piece);
    });
  }

  static bool has_sets(const records::reader& state) {
    const auto first = state.list<set_record>(1);
    return !first || !first->empty();
  }

  /// A mark for epoch 0 waits for the first tick.
  void mark_piece(const cid& id) { mark_at(id.text(), epoch{0}); }

  void on_event(const event& e) override {
    const auto state = newest();
    has_sets_ = has_sets_ || has_sets(*state);
    if (!has_sets_)
      return;
    using enum event_kind;
    if (e.kind == archive_changed && !fact_of(e, "holders").empty())
      return report_outcome("marking all warm pieces", start(*state));
    if (e.kind == deletion_released)
      return mark_piece(cid_of(fact_of(e, "piece")));
    if (e.kind == content_removed || e.kind == content_changed || e.kind == content_wanted)
      mark_pieces_of(*state, e.subject);
    else if (e.kind == deal_activated || e.kind == deal_active || e.kind == deal_checked || e.kind == piece_retired)
      mark_piece(piece_of_event(e));
    if (e.kind != content_removed && e.kind != content_wanted) // a changed content may have left its old piece
      wake(piece_of_event(e));
  }

  void mark_pieces_of(const records::reader& state, const std::string& subject) {
    const auto pieces = pieces_of_subject(state, subject);
    if (!pieces || !*pieces)
      return report_outcome("marking all warm pieces", start(state));
    for (const auto& id : **pieces)
      mark_piece(id);
  }

  void on_notification(const notification& change) override { wake(change.piece); }

  void wake(const cid& changed) {
    if (waiting_pieces_.erase(changed) != 0)
      mark_piece(changed);
    if (!waiting_pieces_.empty() && concerns_all_pieces(*newest(), changed))
      for (const auto& id : std::exchange(waiting_pieces_, {}))
        mark_piece(id);
  }

  task<nothing> reconcile(const std::string& key) override { return review_piece(cid_of(key)); }

  /// The rollup lowers a piece's target without an event.
  task<nothing> follow_target(cid id, std::uint32_t copies) {
    const reconcile_key request{id.text()};
    WEIR_AWAIT_CHECK(env().directory->ask(self(), service_ids::rollup, {}, request));
    WEIR_CO_TRY(const auto p, newest()->get<piece>(id));
    if (p.value.copies != copies)
      mark_piece(id);
    co_return nothing{};
  }

  /// Finds out whether a recovery needs the part of the catalog that the piece carries. It does until other parts that
  /// reach as far are retrievable, so a failed check of its own chain does not make it surplus.
  task<warm_evidence> examine_catalog(const piece& p) const {
    WEIR_TRY(const auto settings, effective_archive_settings(*newest(), env().archive.get()));
    if (!p.catalog.exists() || !settings.catalog)
      return warm_evidence{};
    if (p.state != weir::piece_state::retired) // it may be retired before the commit
      return warm_evidence{.carries_catalog = true};
    const auto read = [state = newest(), archive = env().archive, id = p.cid,
                       own = p.catalog]() -> result<warm_evidence> {
      WEIR_TRY(const auto survey, recovery::survey_catalog(*state, *archive));
      const auto chain = recovery::retrievable_chain(survey);
      if (std::ranges::any_of(chain, [&id](const recovery::known_part& part) { return part.piece == id; }))
        return warm_evidence{.carries_catalog = true};
      warm_evidence found;
      for (const auto& next : chain) {
        found.catalog_replacements.push_back(next.piece);
        if (std::tie(next.part.generation, next.part.through) >= std::tie(own.generation, own.through))
          return found;
      }
      return warm_evidence{.carries_catalog = true};
    };
    return run_blocking(pool_lane::read, read);
  }

  /// Reads the piece from this node's file, from the members that hold it, or from its source.
  task<local_copy> read_local_copy(piece p) const {
    const auto as_file = [](const nothing&) { return local_copy::file; };
    if (p.local && shelf_->has_whole(p)) {
      const auto read = [p, shelf = shelf_, d = env()]() -> status {
        WEIR_TRY(const bool intact, is_file_intact(d, *shelf, p));
        return intact ? status{} : fail(errc::corrupt, "The piece's file is damaged.");
      };
      return run_blocking(pool_lane::transfer, read).map(as_file);
    }
    if (p.local && env().cluster) {
      WEIR_TRY(const auto object, newest()->get<cluster::replicated_object>(cluster::piece_object(p.cid)));
      if (!object.value.allocations.empty())
        return cluster::verify_copies(self(), *env().cluster, object.value, object.value.allocations).map(as_file);
    }
    WEIR_TRY(const bool has_source, datasets::has_car_source(*newest(), p.cid));
    if (!has_source)
      return fail(errc::not_found, "The piece has no local copy and no source.");
    const auto origin_of = [file = shelf_->path_for(p).string()](const supplied_car& car) {
      return car.path == file ? local_copy::file : local_copy::source;
    };
    return ask(supply_timeout, supplier_, supply_car{.piece = p.cid, .regenerate = true}).map(origin_of);
  }

  /// A read that has failed is repeated once a day, because it can take long.
  task<local_copy> find_intact_copy(piece p) {
    if (const auto last = failed_reads_.find(p.cid);
        last != failed_reads_.end() && current_epoch() - last->second < epochs_per_day)
      co_return local_copy::none;
    WEIR_AWAIT_RESULT(const auto read, read_local_copy(p));
    if (read)
      failed_reads_.erase(p.cid);
    else
      failed_reads_[p.cid] = current_epoch();
    co_return read.value_or(local_copy::none);
  }

  task<nothing> review_piece(cid id) {
    WEIR_CO_TRY(const auto deals, deals_of_piece(*newest(), id));
    WEIR_CO_TRY(const auto p, newest()->find<piece>(id));
    if (!p || std::ranges::none_of(deals, [](const deal& d) { return d.is_warm() && is_good(d.state); })) {
      failed_reads_.erase(id);
      waiting_pieces_.erase(id);
      if (env().held)
        env().held->set({"warm-copy", id.text(), {}});
      co_return nothing{};
    }
    waiting_pieces_.insert(id); // so that a change during the pass marks it again
    surplus_copies outcome{.is_waiting = true};
    if (!is_paused()) {
      WEIR_AWAIT(auto evidence, examine_catalog(p->value));
      const auto build = [&](const records::reader& state) {
        return release_copies(env(), state, id, evidence, outcome);
      };
      WEIR_CO_CHECK(to_status(build(*newest())));
      if (outcome.needs_local_copy) {
        WEIR_AWAIT(evidence.intact, find_intact_copy(p->value));
      }
      if (evidence.intact != local_copy::none || !outcome.permits.empty()) {
        WEIR_AWAIT_CHECK(await_current_sets(*this, deals));
        WEIR_AWAIT_CHECK(commit(build));
      }
    }
    if (!outcome.permits.empty())
      crash_point("warm.released");
    mark_at(id.text(), current_epoch() + epochs_per_day); // a source that can be read again sends no event
    if (!outcome.is_waiting)
      waiting_pieces_.erase(id);
    else if (!is_paused())
      WEIR_AWAIT_CHECK(follow_target(id, p->value.copies));
    co_return nothing{};
  }

  std::shared_ptr<piece_shelf> shelf_;
  car_supplier_actor supplier_;
  std::map<cid, epoch> failed_reads_;
  std::set<cid> waiting_pieces_;
  bool has_sets_ = false;
};

} // namespace

task<nothing> await_current_sets(const service& caller, std::vector<deal> deals) {
  for (const auto& d : deals) {
    if (!d.is_warm() || d.state != deal_state::active)
      continue;
    const reconcile_key request{d.warm.set};
    WEIR_AWAIT_CHECK(caller.env().directory->ask(caller.self(), service_ids::warm_sets, {}, request));
  }
  co_return nothing{};
}

std::shared_ptr<service> make_retention_service(std::shared_ptr<piece_shelf> shelf, car_supplier_actor supplier) {
  return std::make_shared<warm_retention_service>(std::move(shelf), std::move(supplier));
}

} // namespace weir::warm
