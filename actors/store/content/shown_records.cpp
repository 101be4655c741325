#include "actors/support/schema/shown_records.hpp"

namespace weir {

shown_records shown_content_records() {
  auto sees_bucket = [](const record_viewer& v, const bucket_id&, const bucket* b) {
    return b != nullptr && v.who.sees(*b);
  };
  return {
      show_record<content>(allow::reader, shown::to_owner),
      show_record<bucket>(allow::reader, sees_bucket),
      show_record<piece>(),
      show_record<placement>(),
  };
}

} // namespace weir
