#pragma once
// What the retention and lifecycle rules of all collections would remove now, also on a node that is paused.
#include "actors/collections/requests.hpp"

namespace weir::collections {

struct due_removal {
  collection_id collection;
  std::string name;
  owner_id owner;
  std::uint64_t versions = 0, size = 0, expired = 0, held = 0;
  void describe(schema::builder& f) {
    f.named("DueRemoval");
    f("collection", collection);
    f("name", name);
    f("owner", owner);
    f("versions", versions, "The number of old versions and delete markers that its rules remove.");
    f("size", size, "The sum of their sizes.");
    f("expired", expired, "The number of current files that its lifecycle rules delete.");
    f("held", held, "The number of further versions that are due, and wait for evidence such as a retrieval check.");
  }
};

struct due_removals {
  std::vector<due_removal> items;
  void describe(schema::builder& f) {
    f.named("DueRemovals");
    f("items", items, "One for each collection from which something is removed.");
  }
};

struct due_removals_request {
  static constexpr auto service = service_ids::collections;
  using response = due_removals;
  static void describe(schema::builder& /* f */) {}
};

} // namespace weir::collections
