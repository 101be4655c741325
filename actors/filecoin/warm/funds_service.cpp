#include "actors/filecoin/warm/funds_service.hpp"

#include "actors/model/policy/policy.hpp"
#include "actors/model/warm/automatic_moves.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "actors/model/warm/leaving.hpp"
#include "actors/support/service/service.hpp"

namespace weir::warm {

namespace {

class warm_funds_service : public service {
public:
  warm_funds_service()
      : service{{.events = {event_kind::warm_account_changed, event_kind::archive_changed, event_kind::content_stored,
                            event_kind::payments_resumed, event_kind::message_landed, event_kind::message_failed},
                 .parallel = 2,
                 .contents = content_events::per_set}} {
    serve(&warm_funds_service::on_end_rent);
  }

private:
  static constexpr const char* move_item = "move";
  static constexpr const char* new_data_item = "new-data";

  status start(const records::reader& /* state */) override {
    mark(new_data_item);
    mark_at(move_item, epoch{0});
    return {};
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::archive_changed || (is_ended_ && e.kind == event_kind::content_stored))
      mark(new_data_item);
    if (e.kind != event_kind::content_stored)
      mark_at(move_item, epoch{0});
  }

  task<nothing> reconcile(const std::string& key) override {
    return key == move_item ? make_due_move() : resume_for_new_data();
  }

  task<nothing> on_end_rent(const request_context& c, const end_rent& q) {
    WEIR_AWAIT_CHECK(c.run_blocking(pool_lane::read, [state = newest()] { return check_rent_can_end(*state); }));
    if (q.is_dry_run)
      co_return nothing{};
    WEIR_AWAIT_CHECK(
        c.commit([](const records::reader& state) { return set_rent_ended(state, true); }, {.patient = false}));
    co_return nothing{};
  }

  /// New data needs the catalog again. This also covers data that arrived while the rent was being ended.
  task<nothing> resume_for_new_data() {
    WEIR_CO_TRY(const auto settings, effective_archive_settings(*newest(), env().archive.get()));
    is_ended_ = settings.is_rent_ended && !settings.has_left_network;
    if (!is_ended_)
      co_return nothing{};
    WEIR_AWAIT(const bool is_needed, run_blocking(pool_lane::read, [state = newest()] { return has_data(*state); }));
    if (is_needed) {
      WEIR_AWAIT_CHECK(commit([](const records::reader& state) { return set_rent_ended(state, false); }));
    }
    co_return nothing{};
  }

  task<automatic_move> find_move() const {
    return run_blocking(pool_lane::read, [state = newest(), archive = env().archive]() -> result<automatic_move> {
      WEIR_TRY(const auto known, state->find<account_record>(account_record::key));
      if (!known)
        return automatic_move{};
      return next_automatic_move(*state, known->value, cluster::is_auto_deposit_on(*state, archive.get()));
    });
  }

  task<nothing> make_due_move() {
    WEIR_AWAIT(auto next, find_move());
    if (!next.request)
      co_return nothing{};
    if (next.not_before > current_epoch()) {
      mark_at(move_item, next.not_before);
      co_return nothing{};
    }
    const read_account fresh{.from_chain = true}; // the stored one may be older than the last message
    WEIR_AWAIT_CHECK(ask(fresh));
    WEIR_AWAIT(next, find_move());
    if (!next.request)
      co_return nothing{};
    WEIR_AWAIT_RESULT(const auto sent, ask(*next.request));
    const auto record = [&](const records::reader& state) {
      return record_move_outcome(state, to_status(sent), current_epoch());
    };
    WEIR_CO_TRY(const auto before, newest()->get<account_record>(account_record::key));
    WEIR_AWAIT_CHECK(commit(record));
    WEIR_CO_TRY(const auto after, newest()->get<account_record>(account_record::key));
    if (after.value.refusal.count == before.value.refusal.count)
      co_return to_result(to_status(sent));
    WEIR_AWAIT_CHECK(ask(fresh)); // the forecast depends on it
    co_return nothing{};
  }

  bool is_ended_ = false;
};

} // namespace

std::shared_ptr<service> make_funds_service() {
  return std::make_shared<warm_funds_service>();
}

} // namespace weir::warm
