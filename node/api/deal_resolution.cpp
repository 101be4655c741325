// The operator settles a deal whose fate is unknown.
#include "messages/actors/deal_resolution.hpp"

#include "node/api/endpoints.hpp"
#include "node/api/lists.hpp"

namespace weir::api {

namespace {

void resolve_unknown_deal(call c) {
  with_body(std::move(c), [](const call& ready, const json::value& body) {
    auto id = body["dealId"].u64().value_or(0);
    if (body["replace"].boolean() ? body.has("dealId") : id == 0)
      return ready.fail(
          fail(errc::invalid_argument,
               "Give either `dealId`, the deal's id on chain, or `replace`: true if it is not on chain."));
    deal_uuid uuid{ready.capture("uuid")};
    auto resolver = caf::actor_cast<deal_resolver_actor>(ready.node->tracker);
    ask(ready, resolver, resolve_deal{uuid, deal_id{id}}, [ready, uuid](nothing) {
      auto resolved = ready.node->newest()->get<deal>(uuid);
      if (good(ready, resolved))
        ready.json(200, json::to_json(resolved->value));
    });
  });
}

} // namespace

endpoints deal_resolution_endpoints() {
  return {{"POST", "/deals/{uuid}/resolve", access::admin,
           "Settles a deal whose fate is unknown: names its id on chain, or fails it so that it is replaced.", "",
           "dealId replace", 200, "Deal", resolve_unknown_deal}};
}

} // namespace weir::api
