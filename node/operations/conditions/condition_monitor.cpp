#include "node/operations/conditions/condition_monitor.hpp"

#include "actors/maintenance/commit_probe.hpp"
#include "actors/support/chain_view.hpp"
#include "messages/support/log.hpp"
#include "node/operations/conditions/data_conditions.hpp"
#include "node/operations/summary/tally.hpp"

#include <sys/utsname.h>

namespace weir::api {

namespace monitor_rules {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds review_interval = 5s, idle_review_interval = 1min;

std::string host_name() {
  utsname machine{};
  ::uname(&machine);
  return machine.nodename;
}

/// A short heartbeat interval also speeds up the alerts.
std::chrono::milliseconds pace_of(const node_options& options) {
  return std::min(review_interval, std::chrono::milliseconds{options.heartbeat_interval_ms});
}

} // namespace monitor_rules

void show_causes(const std::vector<condition>& causes, summary_view& summary) {
  constexpr std::size_t max_items = 100;
  summary.needs = causes.size();
  summary.attention.assign(causes.begin(),
                           causes.begin() + static_cast<std::ptrdiff_t>(std::min(causes.size(), max_items)));
}

task<condition_report> read_conditions(const context& c, disk_test test) {
  if (!c.node->conditions)
    return fail(errc::shutting_down, "The node is stopping.");
  return c.node->conditions->read(c.who, test);
}

condition_monitor::condition_monitor(services& node)
    : node_{node}, timer_{node.http_client->loop()}, store_{own_context()}, state_{store_.load()} {
  state_.running.restart();
  auto& loop = node.http_client->loop();
  stored_reading_ = std::make_shared<shared_reading>(loop, [this] { return read_stored(); });
  disk_test_ = std::make_shared<shared_reading>(loop, [this] { return test_disks(); });
}

void condition_monitor::start() {
  using namespace monitor_rules;
  if (!node_.options.alert_url.empty()) {
    alerts_ = std::make_shared<alert_sender>(node_, [this] { store_.save(state_to_save()); });
    for (auto& body : std::exchange(state_.alerts, {}))
      alerts_->add(std::move(body));
  }
  if (!node_.options.heartbeat.empty()) {
    heartbeat_ = std::make_shared<api::heartbeat>(node_, [this] {
      return read(local_operator, disk_test::awaited).map([](const condition_report& report) {
        return report.conditions;
      });
    });
    heartbeat_->start();
  }
  timer_.start(
      0ms, [this] { review(); }, alerts_ ? pace_of(node_.options) : idle_review_interval);
}

void condition_monitor::stop() {
  advance_time();
  store_.save_now(state_to_save());
  is_stopped_ = true;
  timer_.stop();
  heartbeat_.reset();
  alerts_.reset();
}

void condition_monitor::review() {
  overdue_revision_ = std::exchange(head_at_last_review_, node_.commits.records->head());
  // The list reports its changes. A disk whose state would reach no one is left to sleep.
  read(local_operator, alerts_ ? disk_test::started : disk_test::none).then([](const result<condition_report>&) {});
}

monitor_state& condition_monitor::state_to_save() {
  state_.alerts = alerts_ ? alerts_->queued() : std::vector<std::string>{};
  return state_;
}

/// A devnet's epochs count as running time if they pass faster than the clock.
history_time condition_monitor::advance_time() {
  const auto& chain = node_.world.chain;
  const auto head = chain ? chain->evidence().head : no_epoch;
  const auto epochs = chain ? chain->simulated_epochs() : 0;
  const std::int64_t uptime = (std::chrono::steady_clock::now() - started_) / std::chrono::milliseconds{1};
  state_.running.advance(std::max(uptime - std::exchange(counted_uptime_ms_, uptime),
                                  (epochs - std::exchange(counted_epochs_, epochs)) * epoch_seconds * 1000),
                         head);
  return {node_.world.wall(), head, state_.running.total_ms(), uptime};
}

history_delays condition_monitor::delays() const {
  const std::int64_t max_settle_ms = node_.has_network() ? 120'000 : 10'000;
  const auto grace = node_.world.chain ? node_.world.chain->grace_period().count() : 0;
  return {monitor_rules::pace_of(node_.options).count() / 2, std::min(grace, max_settle_ms), grace};
}

task<nothing> condition_monitor::read_stored() {
  const auto c = own_context();
  const auto now = advance_time();
  node_.tally->reach(c.current_epoch());
  const auto& pieces = node_.tally->pieces();
  const stored_query query{
      {pieces.waiting(state_.running.horizon()), now.head, state_.running.horizon()}, pieces.seeds(), now.wall};
  const task_promise<nothing> done;
  c.run_blocking(pool_lane::read, [node = &node_, query] {
     return read_stored_conditions(*node, query);
   }).then([weak = weak_from_this(), done](const result<std::vector<condition>>& found) {
    if (const auto self = weak.lock())
      self->stored_ = found ? std::optional{*found} : std::nullopt;
    done(nothing{});
  });
  return done.get_task();
}

/// A cluster's applier retries a failed commit by itself.
task<nothing> condition_monitor::test_disks() {
  const auto c = own_context();
  const task_promise<nothing> done;
  c.run_blocking(pool_lane::file, [node = &node_] {
     return std::optional{probe_disks(*node)};
   }).then([weak = weak_from_this(), c, done](const result<std::optional<status>>& probe) {
    const auto self = weak.lock();
    if (self)
      self->probe_ = probe.value_or(std::nullopt);
    if (!self || !self->probe_ || !*self->probe_ || c.node->cluster || c.node->commits.records->last_commit())
      return done(nothing{});
    probe_commit(c.self, ask_time, c.node->commits).then([done](const result<committed_ptr>&) { done(nothing{}); });
  });
  return done.get_task();
}

task<condition_report> condition_monitor::read(const caller& who, disk_test test) {
  const task_promise<condition_report> done;
  const auto weak = weak_from_this();
  const auto last_step = [weak, who, done](const result<cluster_survey>& cluster) {
    const auto self = weak.lock();
    self ? done(self->make_report(who, cluster.value_or({})))
         : done(fail(errc::shutting_down, "The node is stopping."));
  };
  // The readings belong to this object, and call nothing after its end.
  const auto after_disk = [this, last_step] {
    stored_reading_->refresh({}, [this, last_step] { survey_cluster(own_context()).then(last_step); });
  };
  const auto pace = monitor_rules::pace_of(node_.options);
  if (who.admin && test == disk_test::started)
    disk_test_->refresh(2 * pace, [] {});
  if (who.admin && test == disk_test::awaited)
    disk_test_->refresh(pace / 10, after_disk);
  else
    after_disk();
  return done.get_task();
}

std::vector<condition> condition_monitor::list(const caller& who, summary_view& summary,
                                               const cluster_survey& cluster) const {
  auto found = take_data_conditions(summary);
  if (!node_.has_network()) // a node without a chain makes no copies by choice
    for (auto& each : found)
      each.ageing = ageing::none;
  for (const auto& each : stored_.value_or(std::vector<condition>{})) {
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
  if (!who.admin)
    return found;
  const status probe = disk_test_->is_stuck() ? fail(errc::timeout, "A test write has not ended for five minutes.")
                                              : probe_.value_or(status{});
  std::ranges::move(present_conditions(node_, summary, probe), std::back_inserter(found));
  std::ranges::move(cluster_conditions(node_, cluster), std::back_inserter(found));
  if (heartbeat_ && !probe_)
    found.push_back(unknown_state("disk", "No test write has ended yet."));
  if (!stored_ || stored_reading_->is_stuck() || summary.at < overdue_revision_)
    found.push_back(unknown_state("records", "The node has not read its newest records yet."));
  for (auto failure : {heartbeat_ ? heartbeat_->failure() : std::nullopt, alerts_ ? alerts_->failure() : std::nullopt})
    if (failure)
      found.push_back(*std::move(failure));
  return found;
}

condition_report condition_monitor::make_report(const caller& who, cluster_survey cluster) {
  const auto now = advance_time();
  const auto evidence = evidence_of(node_.world);
  node_.tally->reach(own_context().current_epoch());
  condition_report report{node_.tally->summary(who, evidence), {}, std::move(cluster)};
  auto causes = list(who, report.summary, report.cluster);
  sort_conditions(causes);
  const bool is_review = who.admin && !is_stopped_;
  const auto changes = is_review ? state_.history.update(merge_causes(causes), now, delays(), stored_.has_value())
                                 : std::vector<condition_change>{};
  state_.history.annotate(causes, who.admin, now, delays());
  std::ranges::for_each(causes, &condition::complete_remedy);
  sort_conditions(causes);
  show_causes(causes, report.summary);
  report.conditions = merge_causes(causes);
  for (const auto& change : changes)
    announce(change, static_cast<std::size_t>(std::ranges::count_if(report.conditions, &condition::is_alarm)));
  if (is_review)
    store_.save(state_to_save());
  return report;
}

void condition_monitor::announce(const condition_change& change, std::size_t serious) {
  const bool has_ended = std::string_view{change.event} == "ended";
  spdlog::log(has_ended ? spdlog::level::info : spdlog::level::warn,
              "The condition {} {}. `weir status` lists them all.", kind_of(change.type).name, change.event);
  if (alerts_ && change.type != condition_code::alerts_failing)
    alerts_->add(alert_body(change, monitor_rules::host_name(), serious));
}

void condition_monitor::mute(const std::string& id, std::int64_t duration_s) {
  state_.history.mute(id, duration_s == 0 ? unix_ms{} : unix_ms{node_.world.wall().value + duration_s * 1000});
}

void condition_monitor::unmute(const std::string& id) {
  state_.history.unmute(id);
}

} // namespace weir::api
