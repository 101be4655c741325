#include "node/api/streams/bytes.hpp"

#include "node/api/streams/downloads.hpp"

#include "adapters/http/content.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/http/url.hpp"

namespace weir::api {

namespace {

http::headers safety(const std::string& name) {
  http::headers h;
  h.add("X-Content-Type-Options", "nosniff");
  h.add("Content-Security-Policy", "sandbox; default-src 'none'");
  h.add("Cross-Origin-Resource-Policy", "same-origin");
  h.add("Content-Disposition", "attachment; filename*=UTF-8''" + http::percent_encode(name));
  return h;
}

} // namespace

void send_bytes(const http_call& c, const opened_download& file, const std::string& name, const cid& version) {
  auto fields = safety(name);
  fields.add("Weir-Source", file.local ? "local" : "provider");
  const auto etag = http::entity_tag((version.empty() ? file.entry.cid : version).text());
  auto plan = http::plan_content(c.x->request(), file.entry.size, http::mime_type(name), etag, std::move(fields));
  auto range = std::make_shared<file_read>(*c.node, c.x, file.blocks, file.entry.cid, plan.offset, plan.length);
  http::send_download(c.x, std::move(plan), {.read = parts_from(std::move(range)), .on_error = errors_to(c)});
}

task<nothing> send_file_or_tar(http_call c, open_read wanted, std::string name) {
  WEIR_AWAIT(const auto opened, open_download(c, wanted));
  if (opened.entry.type == directory_entry::kind::directory) {
    WEIR_AWAIT(const auto ticket, c.ask(slow_ask_time, c.node->actors.retriever, wanted));
    send_tar(c, wanted, ticket, name);
  } else {
    send_bytes(c, opened, name);
  }
  co_return nothing{};
}

} // namespace weir::api
