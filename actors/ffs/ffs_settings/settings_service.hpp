#pragma once
// The service `ffs_settings`. Its requests are in requests.hpp.
#include "actors/ffs/instances/eraser.hpp"
#include "actors/model/ffs/options.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/ffs.hpp"

namespace weir::ffs {

struct settings_parts {
  manager_actor manager; ///< null in a role without FFS
  eraser_actor eraser;
};

std::shared_ptr<service> make_settings_service(settings_parts parts, ffs_options options);

} // namespace weir::ffs
