#include "node/operations/node/devnet.hpp"

#include "adapters/http/client.hpp"
#include "node/support/problem.hpp"

namespace weir::api {

/// Advancing the clock by weeks is answered when it is done.
constexpr std::chrono::minutes devnet_timeout{15};

devnet_control_actor::behavior_type devnet_control(devnet_control_actor::pointer self, http::client* client,
                                                   const std::string& url) {
  return {[self, client, url](const std::string& verb, const std::string& path, const std::string& body) {
    auto promise = self->make_response_promise<std::string>();
    http::client_request request{.verb = verb, .url = url + "/devnet/" + http::percent_encode(path, true)};
    request.stall_timeout = devnet_timeout;
    if (!body.empty()) {
      request.fields.add("Content-Type", "application/json");
      request.body = http::owned_bytes{body};
    }
    client->fetch(std::move(request), [promise](result<http::client_response> response) mutable {
      if (response && response->status / 100 == 2)
        promise.deliver(std::move(response->body));
      else
        promise.deliver(to_caf(response ? json::read_problem(response->status, response->body) : response.error()));
    });
    return promise;
  }};
}

task<json::value> call_devnet(const context& c, const std::string& path, const std::optional<std::string>& body) {
  if (!c.node->devnet)
    return fail(errc::precondition, "This node runs no devnet. Start it with --devnet, or reach a standalone devnet "
                                    "with `weir devnet … --control URL`.");
  return c.ask(devnet_timeout + ask_time, c.node->devnet, std::string{body ? "POST" : "GET"}, path, body.value_or(""))
      .map([](const std::string& text) { return json::parse(text); });
}

namespace devnet_ops {

struct read_request {
  std::string path;
  void describe(schema::builder& f) { f("word", path, "The control endpoint, such as `providers` or `advance`."); }
};

struct write_request : read_request {
  json::value body;
  void describe(schema::builder& f) {
    read_request::describe(f);
    f("body", body, "The endpoint's arguments.").whole_body();
  }
};

task<json::value> show(const context& c, const no_request&) {
  return call_devnet(c, "status", {});
}

task<json::value> read(const context& c, const read_request& q) {
  return call_devnet(c, q.path, {});
}

task<json::value> write(const context& c, const write_request& q) {
  return call_devnet(c, q.path, q.body.dump());
}

operations table() {
  return {
      define<show>("devnet.status", "GET /devnet", allow::admin, "Show the epoch and clock of the embedded devnet."),
      define<read>("devnet.read", "GET /devnet/{word*}", allow::admin, "Read a control endpoint of the devnet."),
      define<write>("devnet.control", "POST /devnet/{word*}", allow::admin, "Control the devnet.",
                    {.description = "Endpoints: advance, clock, providers, fund, datacap, slash, reorg, rpc-outage, "
                                    "out-of-sync, gateway and warm."})
          .local(),
  };
}

} // namespace devnet_ops

} // namespace weir::api
