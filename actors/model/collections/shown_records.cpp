#include "actors/support/schema/shown_records.hpp"
#include "actors/model/collections/tables.hpp"

namespace weir {

shown_records shown_collection_records() {
  auto owns_collection = [](const record_viewer& v, const collection_id& id, const collection* c) {
    return c != nullptr ? v.who.sees(c->owner) : v.sees_event(event_kind::collection_removed, id.value);
  };
  return {
      show_fields<collection>({"id owner name description created entries size cid committed encryption storage"},
                              allow::reader, owns_collection),
      show_fields<collection_entry>({"collection path content cid size etag modified ownsContent headers"},
                                    allow::reader, shown::to_owner_of<collection>),
      show_fields<share_link>({.names = "owner collection path content created expires", .has_secret_key = true},
                              allow::account_reader, shown::to_key_owner),
  };
}

} // namespace weir
