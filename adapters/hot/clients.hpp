#pragma once
// The clients that the hot layers are built on.
#include "adapters/clients/car_feed.hpp"
#include "adapters/clients/delays.hpp"
#include "adapters/clients/peer.hpp"

namespace weir::hot {

using namespace clients;

} // namespace weir::hot
