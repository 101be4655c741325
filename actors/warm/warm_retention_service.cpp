// The service that ends the deals of warm copies which are no longer needed. An item is a piece.
#include "actors/encryption/archive_records.hpp"
#include "actors/recovery/catalog/part_chain.hpp"
#include "actors/warm/records/service_ids.hpp"
#include "actors/warm/retention.hpp"
#include "actors/warm/warm_service_base.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::warm {

namespace {

class warm_retention_service : public service_base {
public:
  warm_retention_service()
      : service_base{{.events = {event_kind::deal_activated, event_kind::deal_active, event_kind::deal_checked,
                                 event_kind::piece_retired, event_kind::content_removed, event_kind::content_changed,
                                 event_kind::content_wanted, event_kind::content_active, event_kind::payments_resumed,
                                 event_kind::archive_changed},
                      .parallel = 4},
                     {}} {}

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
    if (to_string(e.kind).starts_with("deal.")) {
      mark_piece(cid_of(fact_of(e, "piece")));
    } else if (e.kind == event_kind::piece_retired) {
      mark_piece(cid_of(e.subject));
    } else if (to_string(e.kind).starts_with("content.") && e.kind != event_kind::content_active) {
      (void)state->each<placement>([this](const stored<placement>& at) { mark_piece(at.value.piece); },
                                   {records::encode_prefix(content_id{e.subject}), {}});
    } else {
      for (const auto& id : std::exchange(waiting_pieces_, {}))
        mark_piece(id);
    }
  }

  task<nothing> reconcile(const std::string& key) override { return review_piece(cid_of(key)); }

  /// Whether a recovery needs the part of the catalog that the piece carries. It does until other parts that reach as
  /// far are retrievable, so a failed check of its own chain does not make it surplus.
  task<bool> is_needed_for_recovery(const piece& p) const {
    WEIR_TRY(const auto settings, effective_archive_settings(*newest(), env().archive.get()));
    if (!p.catalog.exists() || !settings.catalog)
      return false;
    if (p.state != weir::piece_state::retired) // it may be retired before the commit
      return true;
    return run_blocking(
        pool_lane::read, [state = newest(), archive = env().archive, id = p.cid, own = p.catalog]() -> result<bool> {
          WEIR_TRY(const auto survey, recovery::survey_catalog(*state, *archive));
          const auto chain = recovery::retrievable_chain(survey);
          if (chain.empty()
              || std::tie(chain.back().part.generation, chain.back().part.through)
                     < std::tie(own.generation, own.through))
            return true;
          return std::ranges::any_of(chain, [&id](const recovery::known_part& part) { return part.piece == id; });
        });
  }

  /// After a start, and above all after a restore, the records may count a copy that the chain no longer has. A pass of
  /// the set service succeeds only once the set's pieces have been read.
  task<nothing> await_current_sets(std::vector<deal> deals) const {
    for (const auto& d : deals) {
      if (!d.is_warm() || d.state != deal_state::active)
        continue;
      const reconcile_key request{d.warm.set};
      WEIR_AWAIT_CHECK(env().directory->ask(self(), service_ids::warm_sets, {}, request));
    }
    co_return nothing{};
  }

  task<nothing> review_piece(cid id) {
    WEIR_CO_TRY(const auto deals, deals_of_piece(*newest(), id));
    WEIR_CO_TRY(const auto p, newest()->find<piece>(id));
    if (!p || std::ranges::none_of(deals, [](const deal& d) { return d.is_warm() && is_good(d.state); }))
      co_return nothing{};
    release_outcome outcome{.is_waiting = true};
    if (!is_paused()) {
      WEIR_AWAIT(const bool carries_catalog, is_needed_for_recovery(p->value));
      const auto build = [&](const records::reader& state) {
        return release_copies(state, id, carries_catalog, {current_epoch(), now()}, outcome);
      };
      WEIR_CO_TRY(const auto planned, build(*newest()));
      if (!planned.empty()) {
        WEIR_AWAIT_CHECK(await_current_sets(deals));
        WEIR_AWAIT_CHECK(commit(build));
      }
    }
    if (outcome.released)
      crash_point("warm.released");
    if (outcome.is_waiting)
      waiting_pieces_.insert(id);
    mark_at(id.text(), current_epoch() + (outcome.is_waiting ? one_hour : epochs_per_day));
    co_return nothing{};
  }

  std::set<cid> waiting_pieces_;
  bool has_sets_ = false;
};

} // namespace

std::shared_ptr<service> make_retention_service() {
  return std::make_shared<warm_retention_service>();
}

} // namespace weir::warm
