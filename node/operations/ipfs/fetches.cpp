// The pin queue: DAGs that are fetched from the IPFS network and kept as pins or contents.
#include "node/operations/ipfs/pinning.hpp"
#include "node/operations/ipfs/requests.hpp"

namespace weir::api {

void create_fetch_request::describe(schema::builder& f) {
  f("cid", cid, "The root of the DAG.").required();
  f("name", name, "A label for the pin.");
  f("mode", mode, "Pin the whole DAG (the default), or only this block. Direct is for the operator only.")
      .one_of("recursive direct");
  f("origins", origins, "Where to ask first: multiaddrs that end in /p2p/ID, or URLs of trustless gateways.")
      .at_most(max_origins);
  f("public", is_public, "Serve the DAG to every peer once it is complete.");
  f("content", content, "Keep the DAG as a content that gets deals, instead of as a pin.");
}

namespace fetch_ops {

using ipfs::fetch_view;

task<fetch_view> create(const context& c, const create_fetch_request& q) {
  WEIR_TRY(auto fetch, new_fetch(c, q.cid, q.origins));
  fetch.name = q.name;
  fetch.recursive = q.mode != "direct";
  fetch.is_public = q.is_public;
  if (q.content) {
    WEIR_TRY(const auto settings, prepare_upload(c, *q.content));
    fetch.as_content = true;
    fetch.owner = settings.owner;
    fetch.name = settings.name;
    fetch.copies = settings.copies;
    fetch.bucket_name = settings.bucket_name;
    fetch.providers = settings.providers;
    fetch.may_be_dropped = settings.may_be_dropped;
    fetch.allow_padding = settings.allow_padding;
    fetch.encryption = settings.encryption;
    if (!q.is_public && fetch.providers.ipfs_indexing)
      return fail(errc::invalid_argument,
                  "Only a public content can be announced to IPFS. Set `public`, or leave out `ipfsIndexing`.");
    if (q.is_public && fetch.encryption == encryption_choice::on)
      return fail(errc::invalid_argument, "A public content is not encrypted. Leave out `public` or `encryption`.");
  }
  return c.ask(ipfs::queue_fetch_request{std::move(fetch)});
}

/// The cursor is ID@OWNER.
result<page<fetch_view>> read_fetches(const context& c, const list_fetches_request& q) {
  WEIR_CHECK(q.check_present());
  records::scan_range range{c.who.admin ? "" : records::encode_prefix(c.who.owner), {}};
  if (!q.after.empty()) {
    const auto separator = q.after.find('@');
    if (separator == std::string::npos)
      return invalid_cursor(q.after);
    range.after = records::encode_key(std::tuple{q.after.substr(separator + 1), q.after.substr(0, separator)});
  }
  page<fetch_view> found;
  auto take = [&](const dag_fetch& fetch) {
    found.items.push_back(fetch_view::of(fetch));
    return status{};
  };
  auto cursor = [](const dag_fetch& fetch) { return fetch.id + "@" + fetch.owner.value; };
  WEIR_CHECK(scan_page<dag_fetch>(*c.newest(), range, q.limit, found, take, cursor));
  return found;
}

result<fetch_view> get(const context& c, const get_fetch_request& q) {
  WEIR_TRY(const auto found, q.find(c.who, *c.newest()));
  return fetch_view::of(found.value);
}

result<ipfs::pin_object_view> get_object(const context& c, const get_pin_object_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto found, find_service_pin(*state, c.who.owner, q.request_id));
  WEIR_TRY(const auto current, status_of(*state, found.value));
  return ipfs::pin_object_view::of(found.value, current);
}

operations table() {
  return {
      define<create>(
          "fetches.create", "POST /fetches", allow::writer,
          "Fetch a DAG from the IPFS network, and keep it as a pin or a content.",
          {.status = 201, .description = "The fetch is queued. Follow it with GET /watch?kind=fetch&subject=ID."}),
      define<read_fetches>("fetches.list", "GET /fetches", allow::reader,
                           "List your queued, running and recent fetches. The operator sees all."),
      define<get>("fetches.get", "GET /fetches/{id}", allow::reader, "Show a fetch."),
      define<ipfs::await_fetch_request>("fetches.await", "GET /fetches/{id}/await", allow::reader,
                                        "Wait until a fetch is done or has failed.",
                                        {.description = "At most 1024 requests of one owner can wait."}),
      define<ipfs::remove_fetch_request>("fetches.remove", "DELETE /fetches/{id}", allow::writer,
                                         "Cancel a fetch, or forget a finished one, whose pin or content stays."),
      define<ipfs::add_pin_object_request>(
          "pins.objects.create", "POST /pin-objects", allow::uploader,
          "Create a pin object of the Pinning Service API.",
          {.status = 201,
           .description = "Its DAG is fetched and kept as a content, which is public unless the key is upload-only."}),
      define<get_object>("pins.objects.get", "GET /pin-objects/{id}", allow::reader, "Show a pin object."),
      define<ipfs::replace_pin_object_request>(
          "pins.objects.replace", "POST /pin-objects/{id}", allow::writer, "Replace a pin object with a new one.",
          {.status = 201, .description = "The old content stays until the new one has been fetched."}),
      define<ipfs::remove_pin_object_request>("pins.objects.remove", "DELETE /pin-objects/{id}", allow::writer,
                                              "Remove a pin object with its content, or cancel its fetch."),
  };
}

} // namespace fetch_ops

} // namespace weir::api
