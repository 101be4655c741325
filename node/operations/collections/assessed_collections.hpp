#pragma once
// Collections with their verdicts. A verdict reads every entry of its collection, so these run in the background.
#include "actors/content/verdict_fields.hpp"
#include "node/operations/collections/collections.hpp"

namespace weir::api {

struct assessed_collection : collection_view {
  assessment safety{};
  void describe(schema::builder& f);
};

task<assessed_collection> get_assessed_collection(const context& c, const collection_request& q);
task<page<assessed_collection>> list_assessed_collections(const context& c, const collection_ops::list_request& q);

/// Returns the view of a file with the verdict of its content.
result<collection_entry_view> assessed_entry(const records::reader& state, const collection_entry& entry);

} // namespace weir::api
