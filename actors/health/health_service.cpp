#include "actors/health/health_service.hpp"

#include "actors/health/condition_monitor.hpp"
#include "actors/health/conditions/refused_configs.hpp"
#include "actors/health/signals.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::health {

namespace {

result<condition> find_condition(const std::vector<condition>& all, const std::string& name) {
  if (const auto exact = std::ranges::find(all, name, &condition::id); exact != all.end())
    return *exact;
  const auto matches = std::ranges::count(all, name, &condition::code);
  if (matches == 1)
    return *std::ranges::find(all, name, &condition::code);
  return matches == 0 ? fail(errc::not_found, "There is no such condition. `weir status` lists them.", name)
                      : fail(errc::invalid_argument,
                             "Several conditions have this code. Give the whole id that `weir status` shows.", name);
}

/// The flow is only shown, so a journal that cannot be read must not stop the node.
status load_tally(tally& to, records::record_store& from, unix_ms now) {
  const auto loaded = to.load_with_flow(from, now);
  if (loaded)
    return {};
  spdlog::error("The summary starts without the last day's flow: {}. Run `weir store check`.",
                to_string(loaded.error()));
  auto plain = to.load(*from.snapshot());
  if (plain || plain.error().code != errc::corrupt)
    return plain;
  return fail(errc::corrupt,
              plain.error().message + " Run `weir store check --data DIR --repair` to rebuild it from the journal.",
              plain.error().value);
}

node_totals totals_of_tally(const tally& from) {
  node_totals totals{from.contents_by_state(), from.event_counts(), {}, from.running_jobs()};
  for (const auto cause : {risk_cause::renewal, risk_cause::retrieval, risk_cause::unread})
    totals.pieces_by_risk.emplace_back(to_string(cause), from.risks().pieces_with(cause));
  return totals;
}

class health_service final : public service {
public:
  health_service(health_parts parts, health_options options, const ffs::ffs_options& ffs,
                 std::weak_ptr<piece_shelf> shelf)
      : service{{.contents = content_events::per_set, .follows_transactions = true}}, parts_{std::move(parts)},
        options_{std::move(options)}, shelf_{std::move(shelf)}, configs_{
                                                                    std::make_shared<refused_configs>(ffs.schedulers)} {
    serve(&health_service::on_read);
    serve(&health_service::on_totals);
    serve(&health_service::on_flow);
    serve(&health_service::on_mute);
    serve(&health_service::on_unmute);
    serve(&health_service::on_test_alerts);
    serve(&health_service::on_upload);
    serve(&health_service::on_prepare_stop);
  }

private:
  status start(const records::reader& /* state */) override {
    loaded_ = load_tally(tally_, env().records(), now());
    WEIR_CHECK(loaded_);
    publish_totals();
    monitor_.emplace(*this, health_node{env(), options_, shelf_, now(), configs_}, tally_);
    signals_.emplace(*this, parts_, options_, *monitor_);
    monitor_->start(*signals_);
    return {};
  }

  void on_transaction(const committed& t) override {
    if (!monitor_)
      return;
    tally_.apply(t);
    if (!tally_.failed_read() && !std::exchange(is_recount_due_, true))
      mark("totals");
    publish_totals();
    monitor_->on_transaction(t);
  }

  /// Counts again after a failed read. While that keeps failing, so does this service, which is a condition.
  task<nothing> reconcile(const std::string& /* key */) override {
    WEIR_CHECK(load_tally(tally_, env().records(), now()));
    WEIR_CHECK(tally_.failed_read());
    is_recount_due_ = false;
    publish_totals();
    return nothing{};
  }

  void publish_totals() const {
    parts_.totals->blocks = tally_.local_blocks();
    parts_.totals->piece_bytes = tally_.local_piece_bytes();
  }

  task<condition_report> on_read(const request_context& c, const read_conditions& q) {
    WEIR_CO_CHECK(loaded_);
    WEIR_AWAIT(auto report, monitor_->read(c.who, q.test));
    publish_totals();
    if (c.who.admin) {
      report.totals = totals_of_tally(tally_);
      report.signals = signals_->checks();
    }
    co_return report;
  }

  task<summary_view> on_totals(const request_context& c, const read_totals& /* q */) {
    WEIR_CHECK(loaded_);
    tally_.reach(current_epoch());
    publish_totals();
    return tally_.summary(c.who);
  }

  task<flow_view> on_flow(const request_context& c, const flow_request& q) {
    WEIR_CHECK(loaded_);
    tally_.reach(current_epoch());
    return tally_.recent_flow(c.who, now(), q.window);
  }

  task<attention_item> on_mute(const request_context& c, const mute_request& q) {
    return set_mute(c.who, q.condition, q.duration);
  }

  task<attention_item> on_unmute(const request_context& c, const unmute_request& q) {
    return set_mute(c.who, q.condition, std::nullopt);
  }

  /// Without a duration it ends the mute.
  task<attention_item> set_mute(caller who, std::string name, std::optional<std::int64_t> duration) {
    WEIR_CO_CHECK(loaded_);
    WEIR_AWAIT(const auto before, monitor_->read(who, disk_test::none));
    WEIR_CO_TRY(const auto found, find_condition(before.conditions, name));
    duration ? monitor_->mute(found.id, *duration) : monitor_->unmute(found.id);
    WEIR_AWAIT(const auto after, monitor_->read(who, disk_test::none));
    WEIR_CO_TRY(attention_item shown, find_condition(after.conditions, found.id));
    co_return shown;
  }

  task<alert_test_report> on_test_alerts(const request_context& /* c */, const test_alerts& /* q */) {
    WEIR_CHECK(loaded_);
    return signals_->test();
  }

  task<nothing> on_upload(const request_context& /* c */, const collections::note_upload& q) {
    if (monitor_)
      monitor_->on_upload(q);
    return nothing{};
  }

  task<nothing> on_prepare_stop(const request_context& /* c */, const prepare_stop& /* q */) {
    WEIR_CHECK(loaded_);
    signals_->stop();
    monitor_->stop();
    tally_.prepare_stop();
    return nothing{};
  }

  health_parts parts_;
  health_options options_;
  std::weak_ptr<piece_shelf> shelf_;
  std::shared_ptr<refused_configs> configs_;
  tally tally_;
  bool is_recount_due_ = false;
  status loaded_; ///< the two below exist once this is no error
  std::optional<condition_monitor> monitor_;
  std::optional<signals> signals_;
};

} // namespace

std::shared_ptr<service> make_health_service(health_parts parts, health_options options, const ffs::ffs_options& ffs,
                                             std::weak_ptr<piece_shelf> shelf) {
  return std::make_shared<health_service>(std::move(parts), std::move(options), ffs, std::move(shelf));
}

} // namespace weir::health
