#pragma once
// The service that owns the cluster's pins. Its requests are in pin_requests.hpp.
#include "actors/support/service/service.hpp"

namespace weir {
class block_store;
}

namespace weir::cluster {

std::shared_ptr<service> make_cluster_pin_service(std::shared_ptr<block_store> blocks);

} // namespace weir::cluster
