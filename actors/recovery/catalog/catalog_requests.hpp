#pragma once
// The requests of the catalog's services.
#include "actors/support/schema/records.hpp"
#include "actors/support/service/service_id.hpp"

#include <set>

namespace weir::service_ids {
inline constexpr service_id catalog{"catalog", actor_placement::leader_only};
inline constexpr service_id catalog_monitor{"catalog_monitor", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::recovery {

struct catalog_write {
  bool is_pending = false;
  weir::problem problem{};
  void describe(schema::builder& f) {
    f.named("CatalogWrite");
    f("pending", is_pending, "A part is on its way to the providers. False if they have every change.");
    f("problem", problem, "What keeps a part from its deals, such as the budget or an approval.");
  }
};

/// Gives the changes that no piece has carried a piece of their own now.
struct write_catalog_request {
  static constexpr service_id service = service_ids::catalog;
  using response = catalog_write;
  void describe(schema::builder& /* f */) {}
};

/// Gives the catalog a piece of its own now, unless a part has this revision or no payer's budget has room for its
/// fees. It overrules no other history.
struct carry_revision_request {
  static constexpr service_id service = service_ids::catalog;
  using response = nothing;
  revision through;
  std::set<owner_id> payers;
};

struct catalog_reading {
  std::uint64_t parts = 0, unreadable = 0;
  void describe(schema::builder& f) {
    f.named("CatalogReading");
    f("parts", parts, "The number of parts that were requested from providers.");
    f("unreadable", unreadable, "Those that no provider returned intact.");
  }
};

/// Reads the catalog back and looks for foreign parts now.
struct check_catalog_request {
  static constexpr service_id service = service_ids::catalog_monitor;
  using response = catalog_reading;
  void describe(schema::builder& /* f */) {}
};

} // namespace weir::recovery
