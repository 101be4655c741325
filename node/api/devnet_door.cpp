// Passes /devnet on to the control endpoints of the devnet that the node runs.
#include "adapters/http/url.hpp"
#include "node/api/endpoints.hpp"
#include "node/operations/node/devnet_control.hpp"

namespace weir::api {

namespace {

bool has_devnet(const call& c) {
  if (!c.node->devnet)
    c.fail(fail(errc::precondition, "This node runs no devnet: start it with --devnet. One that runs alone is "
                                    "reached with `weir devnet … --control URL`."));
  return c.node->devnet != nullptr;
}

void pass(const call& c, std::string verb, const std::string& path, const std::string& body) {
  c.node->devnet->send(std::move(verb), path, body, [c](result<http::client_response> got) {
    if (!good(c, got))
      return;
    http::response answer;
    answer.status = got->status;
    answer.fields.set("Content-Type", std::string{got->fields.get("content-type").value_or("application/json")});
    answer.body = http::owned_bytes{std::move(got->body)};
    c.reply(std::move(answer));
  });
}

void look(call c) {
  if (has_devnet(c))
    pass(c, "GET", "/status", {});
}

void read(call c) {
  if (has_devnet(c))
    pass(c, "GET", "/" + http::percent_encode(c.capture("word"), true), {});
}

void act_on_devnet(call c) {
  with_body(c, [](const call& ready, const json::value& body) {
    if (has_devnet(ready))
      pass(ready, "POST", "/" + http::percent_encode(ready.capture("word"), true), body.dump());
  });
}

} // namespace

endpoints devnet_endpoints() {
  return {
      {"GET", "/devnet", access::admin, "The devnet: epoch, clock.", "", "", 200, "any", look},
      {"GET", "/devnet/{word*}", access::admin, "What the devnet's control says, as in /devnet/providers.", "", "", 200,
       "any", read},
      {"POST", "/devnet/{word*}", access::admin,
       "The devnet's control: advance, clock, providers, fund, datacap, slash, reorg, rpc-outage, out-of-sync.", "",
       "*", 200, "any", act_on_devnet},
  };
}

} // namespace weir::api
