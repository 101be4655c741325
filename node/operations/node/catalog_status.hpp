#pragma once
// What the seed words would bring back if the node were lost now.
#include "node/operations/core/operation.hpp"

namespace weir::api {

struct recovery_check {
  std::string name, status, detail, fix;
  void describe(schema::builder& f);
};

struct catalog_view {
  bool enabled = false;
  std::optional<unix_ms> recoverable_as_of;
  bool up_to_date = false;
  epoch_delta interval = 0;
  std::vector<cid> pieces;
  std::vector<recovery_check> checks;
  std::optional<unix_ms> kept_until;
  revision through;
  void describe(schema::builder& f);
};

/// Any member answers from its own records.
task<catalog_view> read_catalog_status(const context& c, const no_request& = {});

operation catalog_status_operation();
operation catalog_write_operation();
operation catalog_check_operation();

} // namespace weir::api
