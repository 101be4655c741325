#include "adapters/deals/transfer_params.hpp"

#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"

namespace weir::deals {

bytes encode_http_transfer(const http_transfer& t) {
  json::writer out;
  out.begin_object().member("URL", t.url);
  out.key("Headers").raw(t.fields.empty() ? "null" : json::object_of(t.fields).dump());
  return to_bytes(as_bytes(out.end_object().text()));
}

} // namespace weir::deals
