#include "actors/support/schema/shown_records.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/model/ipfs/tables.hpp"

namespace weir {

shown_records shown_ipfs_records() {
  auto owns_root = [](const record_viewer& v, const auto& key, const public_root*) {
    public_root root;
    root.owner = std::get<owner_id>(key);
    return v.who.sees(user_of(root));
  };
  return {
      show_fields<dag_fetch>({"id owner cid name origins recursive public asContent state blocks bytes problem "
                              "created finished",
                              "queued fetching done failed"},
                             allow::reader, shown::to_key_owner),
      show_fields<public_root>({"cid owner content recursive created"}, allow::reader, owns_root),
      show_fields<service_pin>({"id owner created cid name origins meta"}, allow::reader, shown::to_key_owner),
      show_fields<ipns_key>({"label name created"}),
      show_fields<ipns_record>({"name value sequence expires ttl"}),
  };
}

} // namespace weir
