#pragma once
// The listeners that [deal_preparation_service] and [replication_service] turn on. Each serves the routes of its
// service, under the access rules of the API listener.

#include "adapters/http/router.hpp"

namespace weir::api {

struct services;

http::router preparation_routes(services& node);
http::router replication_routes(services& node);
http::handler preparation_handler(services& node);
http::handler replication_handler(services& node);

} // namespace weir::api
