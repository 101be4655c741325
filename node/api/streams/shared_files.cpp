#include "node/api/streams/shared_files.hpp"

#include "actors/accounts/credentials/lookup.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/api/streams/bytes.hpp"
#include "storage/hash/digest.hpp"

namespace weir::api {

namespace shared_file_ops {

struct download_request {
  std::string token;
  void describe(schema::builder& f) { f("token", token, "The last part of the link."); }
};

bool is_from_browser(const http::request& r) {
  return r.header("accept").value_or("").find("text/html") != std::string_view::npos;
}

/// The page is fixed text, and does not say why the link has ended.
http::response refusal_page(int code) {
  const std::string text = code < 500 ? "<h1>This link does not work</h1><p>It is incomplete, has expired or was "
                                        "revoked, or its file was deleted. Ask the sender for a new link.</p>"
                                      : "<h1>The file cannot be read now</h1><p>Try again later.</p>";
  auto page = http::response::html(code, "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\">"
                                         "<meta name=\"viewport\" content=\"width=device-width\">"
                                         "<meta name=\"color-scheme\" content=\"light dark\"><title>Shared file</title>"
                                         "<style>main{font:16px/1.5 system-ui,sans-serif;max-width:30em;"
                                         "margin:15vh auto;padding:0 16px}</style><main>"
                                             + text + "</main></html>");
  page.fields.add("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
  return page;
}

/// A person who opens the link in a browser gets a page, and a program gets JSON.
void refuse(const http_call& c, const error& why) {
  is_from_browser(c.x->request()) ? c.respond(refusal_page(http::response::problem(why).status)) : c.fail(why);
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
      return refuse(c, fail(errc::unsupported, "Only a file can be shared."));
    const auto version = cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(link.hash)));
    send_bytes(c, *opened, link.path.substr(link.path.rfind('/') + 1), version);
  });
  return {};
}

} // namespace shared_file_ops

http::handler with_share_links_for_browsers(http::handler next) {
  return [next = std::move(next)](const http::exchange_ptr& x) {
    constexpr std::string_view prefix = "/api/v1/shared/";
    auto& sent = x->request();
    if (!(sent.raw_path + "/").starts_with(prefix) || !shared_file_ops::is_from_browser(sent))
      return next(x);
    if (sent.raw_path.size() <= prefix.size() || sent.raw_path.find('/', prefix.size()) != std::string::npos)
      return x->respond(shared_file_ops::refusal_page(404));
    sent.params = {};
    next(x);
  };
}

operations shared_file_operations() {
  return {define<shared_file_ops::download>("shares.download", "GET /shared/{token}", allow::anyone,
                                            "Download the file of a share link.",
                                            {.description = "Supports Range.", .produces = "*/*"})};
}

} // namespace weir::api
