#include "actors/support/schema/shown_records.hpp"
#include "actors/model/cluster/tables.hpp"
#include "actors/model/replicas/tables.hpp"

namespace weir {

shown_records shown_cluster_records() {
  using cluster::replicated_object;
  auto owns_object = [](const record_viewer& v, const cluster::object_id& id, const replicated_object* object) {
    return object != nullptr ? v.who.sees(object->owner) : v.sees_event(event_kind::allocation_removed, id.value);
  };
  return {
      show_fields<cluster::member>({"id name addresses api core tags draining urls software joined"}),
      show_fields<cluster::leader>({"id term since"}),
      show_fields<cluster::member_health>({"member silent failed"}),
      show_fields<replicated_object>({"id owner root size minCopies maxCopies preferred allocations master reason "
                                      "created pin"},
                                     allow::account_reader, owns_object),
      show_fields<cluster::replica>(
          {"object member state recursive problem attempts changed retryAt", "held failed releasing"},
          allow::account_reader, shown::to_owner_of<replicated_object>),
  };
}

} // namespace weir
