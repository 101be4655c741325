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

status download(const http_call& c, const download_request& q) {
  WEIR_TRY(const auto link, credentials::find_share(*c.newest(), q.token, c.node->clock()));
  requests_of(*c.node).add(c.x);
  requests_of(*c.node).set_caller(c.x->request(), credentials::visitor_of(link));
  const open_read read{link.owner, link.content, {}, read_from::local_or_provider, {}};
  c.ask(slow_ask_time, c.node->actors.retriever, read).then([c, read, link](result<read_ticket> opened) {
    if (!opened) // its message or value could name the CID
      return c.fail(fail(opened.error().code, "The shared file is no longer available, or cannot be read now."));
    auto& ticket = *opened;
    if (ticket.entry.type != directory_entry::kind::file) {
      const open_ticket closed{*c.node, ticket};
      return c.fail(fail(errc::unsupported, "Only a file can be shared."));
    }
    ticket.entry.cid = cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(link.hash))); // becomes the ETag
    send_bytes(c, read, ticket, link.path.substr(link.path.rfind('/') + 1), true);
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
