#include "node/api/streams/bytes.hpp"

#include "node/api/streams/file_read.hpp"

#include "adapters/http/content.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/http/url.hpp"

namespace weir::api {

namespace {

http::headers safety(const std::string& name, bool as_attachment) {
  http::headers h;
  h.add("X-Content-Type-Options", "nosniff");
  h.add("Content-Security-Policy", "sandbox; default-src 'none'");
  h.add("Cross-Origin-Resource-Policy", "same-origin");
  if (as_attachment)
    h.add("Content-Disposition", "attachment; filename*=UTF-8''" + http::percent_encode(name));
  return h;
}

} // namespace

void send_bytes(const http_call& c, const open_read& wanted, const read_ticket& ticket, std::string name,
                bool as_attachment) {
  const open_ticket closes{*c.node, ticket};
  const auto& entry = ticket.entry;
  auto fields = safety(name, as_attachment);
  fields.add("Weir-Source", ticket.local ? "local" : "provider");
  auto plan = http::plan_content(c.x->request(), entry.size, http::mime_type(name), http::entity_tag(entry.cid.text()),
                                 std::move(fields));
  auto file = std::make_shared<file_read>(*c.node, c.x, reader_for(c, wanted), entry.cid, plan.offset, plan.length);
  http::send_download(c.x, std::move(plan), {.read = parts_from(std::move(file)), .on_error = errors_to(c)});
}

} // namespace weir::api
