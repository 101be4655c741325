// Multipart uploads: a large file is sent in parts, which survive an interruption and a restart of the node.
#include "actors/collections/objects.hpp"
#include "node/operations/collections/collections.hpp"
#include "node/operations/collections/upload_homes.hpp"

namespace weir::api {

void part_view::describe(schema::builder& f) {
  f.named("Part");
  f("number", number);
  f("size", size);
  f("etag", etag, "The MD5 of the part's bytes.");
  f("modified", modified);
}

void multipart_with_parts::describe(schema::builder& f) {
  multipart_view::describe(f);
  f.named("MultipartUploadWithParts");
  f("parts", parts);
}

namespace multipart_ops {

using collections::multipart_view;

struct list_request : collection_request, page_request {
  std::string prefix;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("prefix", prefix, "Only uploads whose path starts with this text.");
    page_request::describe(f, false);
  }
};

/// The cursor is ID/PATH.
task<page<multipart_view>> list(const context& c, const list_request& q) {
  WEIR_CO_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  const auto slash = q.after.find('/');
  if (!q.after.empty() && slash == std::string::npos)
    co_return invalid_cursor(q.after);
  const upload_key key{{}, into.id, q.prefix};
  WEIR_AWAIT(const auto all, list_multipart_uploads(c, key, q.after.substr(slash + 1), q.after.substr(0, slash)));
  page<multipart_view> found{{}, {}, c.node->commits.records->head()};
  for (std::size_t i = 0; i < std::min<std::size_t>(all.size(), q.limit); ++i)
    found.items.push_back(multipart_view::of(all[i]));
  if (all.size() > q.limit)
    found.next = found.items.back().id + "/" + found.items.back().path;
  co_return found;
}

result<multipart_with_parts> get(const context& c, const get_multipart_request& q) {
  WEIR_TRY(const auto found, collections::find_multipart(c.who, *c.node->commits.records, q));
  WEIR_TRY(const auto parts, collections::parts_of(*c.node->commits.records, found.upload.id));
  multipart_with_parts view{multipart_view::of(found.upload), {}};
  for (const auto& part : parts)
    view.parts.push_back({part});
  return view;
}

operations table() {
  return {
      define<collections::begin_multipart_request>(
          "multipart.begin", "POST /collections/{id}/uploads", allow::appender, "Begin to upload a file in parts.",
          {.status = 201, .description = "An upload that gets no part for seven days is discarded."})
          .as_upload(upload_step::to_collection),
      define<list>("multipart.list", "GET /collections/{id}/uploads", allow::reader,
                   "List the unfinished multipart uploads of a collection."),
      define<get>("multipart.get", "GET /collections/{id}/uploads/{upload}", allow::reader,
                  "Show a multipart upload with the parts that have arrived."),
      define<collections::complete_multipart_request>(
          "multipart.complete", "POST /collections/{id}/uploads/{upload}/complete", allow::appender,
          "Join the parts of an upload into a content at its path.", {.status = 201})
          .as_upload(upload_step::to_collection),
      define<collections::abort_multipart_request>("multipart.abort", "DELETE /collections/{id}/uploads/{upload}",
                                                   allow::appender, "Discard a multipart upload and its parts."),
  };
}

} // namespace multipart_ops

} // namespace weir::api
