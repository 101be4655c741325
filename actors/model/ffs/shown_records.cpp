#include "actors/support/schema/shown_records.hpp"

namespace weir {

shown_records shown_ffs_records() {
  // Jobs and log lines have watches of their own.
  auto to_tenant = [](const record_viewer& v, const auto& key, const auto*) {
    return v.who.sees(ffs::owner_of(shown::first_of(key)));
  };
  return {
      show_record<ffs::instance>(allow::reader, to_tenant),  show_record<ffs::cid_entry>(allow::reader, to_tenant),
      show_record<ffs::retrieval>(allow::reader, to_tenant), show_record<ffs::webhook>(allow::tenant_admin, to_tenant),
      show_fields<ffs::node_defaults>({"defaults"}),
  };
}

} // namespace weir
