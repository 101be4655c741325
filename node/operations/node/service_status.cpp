// What the services and the pool of this node are doing.
#include "node/operations/node/info.hpp"

namespace weir::api {

namespace service_status_ops {

struct service_view : service_status {
  bool leader_only = false;
  void describe(schema::builder& f) {
    f.named("ServiceStatus");
    f("name", name);
    f("leaderOnly", leader_only, "In a cluster it runs only on the leader.");
    f("running", running);
    f("openRequests", open_requests);
    f("answeredRequests", answered_requests, "Since the service started.");
    f("queued", queued, "Items that wait for a pass or are in one.");
    f("scheduled", scheduled, "Items that have a due time.");
    f("failing", failing, "Items whose last pass failed. They are retried with back-off.");
    f("lastError", last_error, "Of a pass, with the item's key. It stays after a later success.");
    f("lastErrorAt", last_error_time, "0 is never.");
  }
};

struct lane_view {
  std::string name;
  std::uint64_t running = 0, max_running = 0, waiting = 0, max_waiting = 0;
  void describe(schema::builder& f) {
    f.named("PoolLane");
    f("name", name);
    f("running", running);
    f("maxRunning", max_running);
    f("waiting", waiting);
    f("maxWaiting", max_waiting);
  }
};

struct services_view {
  std::vector<service_view> services;
  std::vector<lane_view> lanes;
  void describe(schema::builder& f) {
    f.named("Services");
    f("services", services,
      "In the order in which they start. Actors that are not services come first. They count no requests or due times, "
      "and their `failing` covers the last hour.");
    f("lanes", lanes, "The lanes of the pool that runs blocking work.");
  }
};

result<services_view> list(const context& c, const no_request&) {
  services_view view;
  for (const auto& one : c.node->actors.directory->statuses())
    view.services.push_back({one, one.placement == actor_placement::leader_only});
  for (const auto& lane : c.node->actors.pool->load())
    view.lanes.push_back({std::string{lane.name}, lane.running, lane.max_running, lane.waiting, lane.max_waiting});
  return view;
}

} // namespace service_status_ops

operation service_status_operation() {
  return define<service_status_ops::list>("debug.services", "GET /debug/services", allow::admin,
                                          "List the queue and last error of each service, and the load of the pool.");
}

} // namespace weir::api
