#include "node/operations/node/heartbeat.hpp"

#include "actors/model/queue/job_records.hpp"
#include "actors/model/replicas/allocation.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/support/chain_view.hpp"
#include "messages/support/log.hpp"
#include "node/operations/cluster/condition.hpp"
#include "node/operations/summary/tally.hpp"

#include <algorithm>

namespace weir::api {

namespace {

/// Lets the deals and the verdicts follow the first head after a start or a reconnection.
constexpr loop::milliseconds heartbeat_settle_time{5'000};
constexpr loop::milliseconds heartbeat_timeout{20'000};
constexpr const char* heartbeat_fix = "Check the URL in `heartbeat`, and that the monitor is active and reachable.";

/// Empty if the monitor has counted the request. The client's messages can contain the URL, so only codes are shown.
std::string monitor_refusal(const result<http::client_response>& response) {
  if (!response)
    return "The request failed: " + std::string{to_string(response.error().code)} + ".";
  if (response->status / 100 != 2)
    return "The monitor answered " + std::to_string(response->status) + ".";
  // Healthchecks answers 200 to these too.
  if (response->body.starts_with("OK (not found)"))
    return "The monitor does not know this check.";
  if (response->body.starts_with("OK (rate limited)"))
    return "The monitor ignores requests at this rate.";
  return {};
}

bool has_failed_member(const services& node) {
  return node.cluster
         && std::ranges::any_of(read_roster(*node.cluster, *node.newest()).value_or({}), &cluster::candidate::failed);
}

} // namespace

heartbeat::heartbeat(services& node) : node_{node}, timer_{node.http_client->loop()} {}

void heartbeat::start() {
  schedule(loop::milliseconds{0});
}

void heartbeat::schedule(loop::milliseconds delay) {
  const loop::milliseconds interval{node_.options.heartbeat_interval_ms};
  timer_.start(std::min(delay, interval), [this] { beat(); });
}

std::string heartbeat::why_unknown(const summary_view& summary) const {
  if (node_.cluster && !(node_.cluster->caught_up && hears_majority(*node_.cluster)))
    return "This member is not in touch with a majority of its cluster.";
  const bool has_deals = std::ranges::any_of(summary.deals, [](const auto& entry) { return entry.second > 0; });
  if (has_deals && !(node_.world.chain && node_.world.chain->is_current()))
    return "The node has not seen a current head of the chain.";
  if (summary.at < head_at_last_beat_)
    return "The summary is behind the records.";
  return {};
}

void heartbeat::beat() {
  const context c{local_operator, &node_, node_.self};
  node_.tally->reach(c.current_epoch());
  const auto summary = node_.tally->summary(local_operator);
  auto unknown = why_unknown(summary);
  head_at_last_beat_ = node_.commits.records->head();
  const bool was_known = std::exchange(was_known_, unknown.empty());
  const bool is_first = !std::exchange(has_started_, true);
  if (is_first || (was_known_ && !was_known))
    return schedule(heartbeat_settle_time);
  if (!was_known_)
    return finish(outcome::withheld, std::move(unknown));
  if (summary.verdict == data_verdict::lost || summary.verdict == data_verdict::at_risk)
    return finish(outcome::withheld, summary.verdict == data_verdict::lost ? "Data is lost." : "Data is at risk.");
  // A user's job must not silence the operator's monitor.
  if (const auto runs = queue::lasting_failures(*node_.newest(), queue::node_owner).value_or({}); !runs.empty())
    return finish(outcome::withheld, "The job " + runs.front().job + " keeps failing.");
  has_failed_member(node_) ? send_unless_copies_are_lost() : send();
}

/// Counting the copies of a cluster reads all its objects, so it is done only while a member has failed.
void heartbeat::send_unless_copies_are_lost() {
  read_condition({local_operator, &node_, node_.self})
      .then([weak = weak_from_this()](const result<cluster_condition>& condition) {
        const auto self = weak.lock();
        if (self && (!condition || condition->objects.lost > 0))
          self->finish(outcome::withheld, "Some data has no copy on any member of the cluster.");
        else if (self)
          self->send();
      });
}

void heartbeat::send() {
  http::client_request request;
  request.url = node_.options.heartbeat;
  request.max_body = 1U << 20;
  request.timeout = heartbeat_timeout;
  node_.http_client->fetch(std::move(request),
                           [weak = weak_from_this()](const result<http::client_response>& response) {
                             if (const auto self = weak.lock()) {
                               const auto why = monitor_refusal(response);
                               self->finish(why.empty() ? outcome::sent : outcome::failed, why);
                             }
                           });
}

void heartbeat::finish(outcome how, std::string why) {
  const bool has_changed = how != last_ || why != why_;
  last_ = how;
  why_ = std::move(why);
  if (has_changed)
    spdlog::log(how == outcome::sent ? spdlog::level::info : spdlog::level::warn, "heartbeat: {}", check().detail);
  schedule(was_known_ ? loop::milliseconds::max() : heartbeat_settle_time);
}

setup_check heartbeat::check() const {
  constexpr std::string_view name = "heartbeat";
  switch (last_) {
  case outcome::sent:
    return {name, check_status::ok, "The monitor accepted the last heartbeat."};
  case outcome::failed:
    return {name, check_status::failed, "The heartbeat does not reach its monitor. " + why_, heartbeat_fix};
  case outcome::withheld:
    return {name, check_status::warning, "The heartbeat is withheld. " + why_, "Run `weir status` for the cause."};
  case outcome::starting:
    break;
  }
  return {name, check_status::warning, "No heartbeat was sent since the start.", "Check again in a minute."};
}

void heartbeat::add_attention(summary_view& summary) const {
  constexpr std::size_t max_items = 100;
  if (last_ != outcome::failed)
    return;
  attention_item item;
  item.kind = "node";
  item.subject = item.name = "heartbeat";
  item.problem = {errc::unreachable, check().detail + " " + heartbeat_fix};
  item.action = "weir doctor";
  item.count = 1;
  if (summary.attention.size() < max_items)
    summary.attention.push_back(std::move(item));
  ++summary.needs;
}

} // namespace weir::api
