#include "node/api/streams/shared_files.hpp"

#include "actors/credentials/lookup.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/api/streams/bytes.hpp"
#include "storage/hash/digest.hpp"

namespace weir::api {

namespace shared_file_ops {

struct download_request {
  std::string token;
  void describe(schema::builder& f) { f("token", token, "The last part of the link."); }
};

/// A person who opens the link in a browser gets a page. It is fixed text, and does not say why the link has ended.
void refuse(const http_call& c, const error& why) {
  if (c.x->request().header("accept").value_or("").find("text/html") == std::string_view::npos)
    return c.fail(why);
  const int code = http::response::problem(why).status;
  const std::string text = code < 500 ? "<h1>This link does not work</h1><p>It is incomplete, has expired or was "
                                        "revoked, or its file was deleted. Ask the sender for a new link.</p>"
                                      : "<h1>The file cannot be read now</h1><p>Try again later.</p>";
  auto page = http::response::html(code, "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\">"
                                         "<meta name=\"viewport\" content=\"width=device-width\">"
                                         "<title>Shared file</title><main>"
                                             + text + "</main></html>");
  page.fields.add("Content-Security-Policy", "default-src 'none'");
  c.respond(std::move(page));
}

status download(const http_call& c, const download_request& q) {
  const auto found = credentials::find_share(*c.newest(), q.token, c.node->clock());
  if (!found) {
    refuse(c, found.error());
    return {};
  }
  const auto& link = *found;
  requests_of(*c.node).add(c.x);
  requests_of(*c.node).set_caller(c.x->request(), credentials::visitor_of(link));
  const open_read read{link.owner, link.content, {}, read_from::local_or_provider, {}};
  open_download(c, read).then([c, link](const result<opened_download>& opened) {
    if (!opened) // its message or value could name the CID
      return refuse(c, fail(opened.error().code, "The shared file is no longer available, or cannot be read now."));
    if (opened->entry.type != directory_entry::kind::file)
      return c.fail(fail(errc::unsupported, "Only a file can be shared."));
    const auto version = cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(link.hash)));
    send_bytes(c, *opened, link.path.substr(link.path.rfind('/') + 1), version);
  });
  return {};
}

} // namespace shared_file_ops

operations shared_file_operations() {
  return {define<shared_file_ops::download>("shares.download", "GET /shared/{token}", allow::anyone,
                                            "Download the file of a share link.",
                                            {.description = "Supports Range.", .produces = "*/*"})};
}

} // namespace weir::api
