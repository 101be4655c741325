#include "actors/health/condition_monitor.hpp"

#include "actors/health/commit_probe.hpp"
#include "actors/health/conditions/data_conditions.hpp"
#include "actors/health/outcome/backup_outcomes.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/subscription.hpp"

#include <caf/scheduled_actor.hpp>

#include <algorithm>

namespace weir::health {

namespace {

constexpr std::chrono::milliseconds review_interval = std::chrono::seconds{5};
constexpr std::chrono::milliseconds idle_review_interval = std::chrono::minutes{1};

} // namespace

condition_monitor::condition_monitor(service& owner, health_node node, tally& totals)
    : owner_{owner}, node_{std::make_shared<const health_node>(std::move(node))}, tally_{totals},
      stored_reading_{owner, [this] { return read_stored(); }},
      disk_test_{owner, [this] { return test_disks(); }}, watchdog_{owner}, store_{owner}, state_{store_.load()},
      arrivals_{store_.load_arrivals()}, started_{owner.self()->clock().now()} {
  state_.running.restart();
  if (const auto& chain = node_->env.world.chain) // this service may have been restarted
    counted_epochs_ = chain->simulated_epochs();
  if (node_->env.cluster)
    arrivals_.add_missed_writes(node_->env.records());
}

void condition_monitor::start(condition_listener& listener) {
  listener_ = &listener;
  watchdog_.start();
  review();
}

void condition_monitor::stop() {
  advance_time();
  store_.save_now(state_, arrivals_.take_changes());
  is_stopped_ = true;
}

void condition_monitor::save() {
  if (!is_stopped_)
    store_.save(state_, arrivals_.take_changes());
}

/// A short heartbeat interval also speeds up the alerts.
std::chrono::milliseconds condition_monitor::pace() const {
  return std::min(review_interval, node_->options.heartbeat_interval);
}

void condition_monitor::review() {
  if (is_stopped_)
    return;
  const bool is_prompt = listener_->wants_prompt_reviews();
  overdue_revision_ = std::exchange(head_at_last_review_, node_->env.records().head());
  // The list reports its changes. A disk whose state would reach no one is left to sleep.
  read(local_operator, is_prompt ? disk_test::started : disk_test::none).then([](const result<condition_report>&) {});
  owner_.delay(is_prompt ? pace() : idle_review_interval).then([this](const result<nothing>&) { review(); });
}

/// The head of an earlier run would make the time for which the node was off count again when the next one arrives.
calendar_time condition_monitor::calendar_now() const {
  const auto& chain = node_->env.world.chain;
  return {owner_.now(), chain && chain->is_receiving_heads() ? chain->evidence().head : no_epoch};
}

unix_ms condition_monitor::chain_or_wall_time() const {
  const auto& chain = node_->env.world.chain;
  return chain && chain->is_receiving_heads() ? chain->evidence().head_time : owner_.now();
}

/// A devnet's epochs count as running time if they pass faster than the clock.
history_time condition_monitor::advance_time() {
  const auto& chain = node_->env.world.chain;
  const auto epochs = chain ? chain->simulated_epochs() : 0;
  const std::int64_t uptime = (owner_.self()->clock().now() - started_) / std::chrono::milliseconds{1};
  const auto elapsed_ms = std::max(uptime - std::exchange(counted_uptime_ms_, uptime),
                                   (epochs - std::exchange(counted_epochs_, epochs)) * epoch_seconds * 1000);
  state_.running.advance(elapsed_ms, evidence_of(node_->env.world).head);
  for (const auto day : state_.days.advance(elapsed_ms, chain_or_wall_time())) {
    arrivals_.count_day(day);
    stored_reading_.mark_outdated();
  }
  if (chain)
    state_.chain.follow(*chain, owner_.now());
  return {calendar_now(), state_.running.total_ms(), uptime};
}

history_delays condition_monitor::delays() const {
  const std::int64_t max_settle_ms = node_->options.has_network ? 120'000 : 10'000;
  const auto& chain = node_->env.world.chain;
  const auto grace = chain ? chain->grace_period().count() : 0;
  return {pace().count() / 2, std::min(grace, max_settle_ms), grace};
}

/// A failure ages by the chain only from the first review that lists it, so that follows at once. Likewise a backup
/// advances on the day of the review that sees it.
void condition_monitor::on_transaction(const committed& t) {
  const auto needs_review = [this](const event& e) {
    if (e.kind == event_kind::payments_paused || e.kind == event_kind::payments_resumed)
      stored_reading_.mark_outdated();
    if (e.kind != event_kind::collection_changed)
      return e.kind == event_kind::queue_failed;
    const auto state = fact_of(e, "state");
    const auto known = arrivals_.all().find(source_key(collection_source, e.subject));
    const bool is_backup = known != arrivals_.all().end() && known->second.outcome.is_followed;
    const bool is_outcome =
        !fact_of(e, "sparedRun").empty()
        || (is_backup && (state == "complete" || state == "partial" || !fact_of(e, "recoverableRun").empty()));
    if (is_outcome)
      stored_reading_.mark_outdated();
    return is_outcome || state == "failed";
  };
  if (!is_stopped_ && std::ranges::any_of(t.events, needs_review))
    read(local_operator, disk_test::none).then([](const result<condition_report>&) {});
  if (arrivals_.on_transaction(t, [this] { return calendar_now(); }))
    save();
}

void condition_monitor::on_upload(const collections::note_upload& upload) {
  if (arrivals_.on_upload(*node_->newest(), upload, calendar_now()))
    save();
}

task<nothing> condition_monitor::read_stored() {
  const auto now = advance_time();
  tally_.reach(owner_.current_epoch());
  arrivals_.set_missing_heads(now);
  const auto& pieces = tally_.pieces();
  const auto horizon = state_.running.horizon();
  const auto read = [node = node_,
                     query = stored_query{{pieces.waiting(horizon), evidence_of(node_->env.world).head, horizon},
                                          pieces.seeds(),
                                          now,
                                          tally_.has_unsound_copies(),
                                          arrivals_.all()}] { return read_stored_conditions(*node, query); };
  WEIR_AWAIT_RESULT(auto found, owner_.run_blocking(pool_lane::read, read));
  stored_ = found ? std::optional{*std::move(found)} : std::nullopt;
  if (stored_)
    arrivals_.update(stored_->sources, calendar_now());
  if (stored_ && stored_->backups)
    arrivals_.follow_backups(*stored_->backups, day_number(chain_or_wall_time()));
  co_return nothing{};
}

/// A cluster's applier retries a failed commit by itself.
task<nothing> condition_monitor::test_disks() {
  constexpr std::chrono::seconds commit_timeout{60};
  const auto test = [node = node_] { return std::optional{probe_disks(*node)}; };
  WEIR_AWAIT_RESULT(const auto probe, owner_.run_blocking(pool_lane::file, test));
  probe_ = probe.value_or(std::nullopt);
  const auto& env = node_->env;
  if (probe_ && *probe_ && !env.cluster && !env.records().last_commit()) {
    WEIR_AWAIT_RESULT(std::ignore, probe_commit(owner_.self(), commit_timeout, env.commits));
  }
  co_return nothing{};
}

task<condition_report> condition_monitor::read(caller who, disk_test test) {
  if (who.admin && test == disk_test::started)
    disk_test_.refresh(2 * pace()).then([](const result<nothing>&) {});
  if (who.admin && test == disk_test::awaited) {
    WEIR_AWAIT_CHECK(disk_test_.refresh(pace() / 10));
  }
  advance_time(); // a further day outdates the last reading
  WEIR_AWAIT_CHECK(stored_reading_.refresh({}));
  WEIR_AWAIT(auto cluster, survey_cluster(owner_));
  co_return make_report(who, std::move(cluster));
}

void condition_monitor::add_stored(const caller& who, std::vector<condition>& found) const {
  if (!stored_)
    return;
  for (const auto& each : stored_->conditions) {
    const auto same = std::ranges::find(found, each.id, &condition::id);
    const bool adds_detail =
        each.type == condition_code::seed_unreadable || each.type == condition_code::warm_sets_unread;
    if (adds_detail && same != found.end()) {
      same->severity = each.severity;
      if (who.admin)
        same->problem = each.problem;
    } else if (who.sees(each.owner)) {
      found.push_back(each);
    }
  }
}

std::vector<condition> condition_monitor::list(const caller& who, summary_view& summary,
                                               const cluster_survey& cluster) const {
  auto found = take_data_conditions(summary, who, stored_ ? stored_->outages : std::nullopt);
  const auto state = owner_.newest();
  const auto is_in_vaults = needs_vault(*state);
  const bool needs_no_chain = is_in_vaults && *is_in_vaults;
  if (!node_->options.has_network && !needs_no_chain) // it makes no copies by choice
    for (auto& each : found)
      each.ageing = ageing::none;
  if (const auto first = state->list<deal>(1);
      needs_no_chain || (!node_->options.has_network && first && first->empty()))
    std::erase_if(found, [](const condition& c) { return c.type == condition_code::deals_not_followed; });
  add_stored(who, found);
  if (!who.admin)
    return found;
  const status probe = disk_test_.is_stuck() ? fail(errc::timeout, "A test write has not ended for five minutes.")
                                             : probe_.value_or(status{});
  for (auto more : {present_conditions(*node_, summary, probe), cluster_conditions(*node_, cluster),
                    watchdog_.conditions(), listener_->failures()})
    std::ranges::move(more, std::back_inserter(found));
  if (!node_->options.heartbeat_url.empty() && !probe_)
    found.push_back(unknown_state("disk", "No test write has ended yet."));
  if (!stored_ || stored_reading_.is_stuck() || summary.at < overdue_revision_)
    found.push_back(unknown_state("records", "The node has not read its newest records yet."));
  return found;
}

condition_report condition_monitor::make_report(const caller& who, cluster_survey cluster) {
  const auto now = advance_time();
  auto evidence = evidence_of(node_->env.world);
  if (const auto is_in_vaults = needs_vault(*owner_.newest()); is_in_vaults && *is_in_vaults)
    evidence.lapse = chain_lapse::none; // their copies need no chain
  tally_.reach(owner_.current_epoch());
  condition_report report{tally_.summary(who, evidence), {}, std::move(cluster)};
  auto causes = list(who, report.summary, report.cluster);
  if (const auto& chain = node_->env.world.chain) {
    state_.chain.excuse_first_day(*chain, now.wall, causes);
    if (auto wrong = state_.chain.wrong_clock(*chain, now.wall); wrong && who.admin)
      causes.push_back(*std::move(wrong));
  }
  name_known_causes(causes);
  sort_conditions(causes);
  const bool is_review = who.admin && !is_stopped_;
  const auto changes =
      is_review ? state_.history.update(causes, now, delays(), stored_.has_value()) : std::vector<condition_change>{};
  state_.history.annotate(causes, who.admin, now, delays());
  if (std::ranges::any_of(causes, awaits_outage_survey)) // the totals can be newer than a slow reading
    stored_reading_.mark_outdated();
  std::ranges::for_each(causes, &condition::complete_remedy);
  show_causes(causes, report.summary);
  report.conditions = merge_causes(causes);
  if (is_review) {
    listener_->on_review(report.conditions, changes, now);
    save();
  }
  return report;
}

void condition_monitor::mute(const std::string& id, std::int64_t duration_s) {
  state_.history.mute(id, duration_s == 0 ? unix_ms{} : unix_ms{owner_.now().value + duration_s * 1000});
}

void condition_monitor::unmute(const std::string& id) {
  state_.history.unmute(id);
}

} // namespace weir::health
