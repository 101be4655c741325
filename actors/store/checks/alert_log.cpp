#include "actors/store/checks/alert_log.hpp"

#include "actors/support/prepare.hpp"
#include "messages/support/log.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace {

void log_alert(const event& e) {
  if (e.kind == event_kind::content_lost)
    spdlog::warn("Content {} ({}) is lost: neither this node nor a provider has a copy. Add it again from its source.",
                 e.subject, fact_of(e, "cid"));
  else if (e.kind == event_kind::risk_raised)
    spdlog::warn("Data is at risk ({}): {}", e.subject, fact_of(e, "message"));
  else if (e.kind == event_kind::deal_unhealthy)
    spdlog::warn("Deal {} of piece {}: {}", fact_of(e, "dealId"), fact_of(e, "piece"), fact_of(e, "message"));
  else
    spdlog::warn("FFS job {} for {} failed: {}", e.subject, fact_of(e, "cid"), fact_of(e, "message"));
}

alert_log_actor::behavior_type alert_log(alert_log_actor::pointer self, const domain& d, revision seen) {
  prepare(self);
  const std::vector kinds{event_kind::content_lost, event_kind::deal_unhealthy, event_kind::job_failed,
                          event_kind::risk_raised};
  follow_log(self, d, seen, kinds);
  return {log_handler(self, d, kinds, log_alert)};
}

} // namespace

alert_log_actor spawn_alert_log(caf::actor_system& system, domain d) {
  auto seen = d.look()->at(); // before the actors that are started later can commit
  return system.spawn(alert_log, std::move(d), seen);
}

} // namespace weir
