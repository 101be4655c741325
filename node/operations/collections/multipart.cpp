// Multipart uploads: a large file is sent in parts, which survive an interruption and a restart of the node.
#include "actors/accounts/usage.hpp"
#include "actors/collections/multipart_store.hpp"
#include "node/operations/collections/objects.hpp"
#include "storage/hash/md5.hpp"

#include <caf/send.hpp>

namespace weir::api {

object_writer_handle::~object_writer_handle() {
  caf::anon_send(actor_, atom::abort_v);
}

status open_object_writer(const context& c, const owner_id& owner, const reply<object_writer_ptr>& done) {
  if (!c.node->actors.object_store)
    return not_in_this_role<content_actor>();
  auto own = [](const opened_object& opened) { return std::make_shared<object_writer_handle>(opened.writer); };
  return c.ask(done.from<opened_object>(own), ask_time, c.node->actors.object_store, open_object{owner});
}

result<new_object> prepare_object(const context& c, const collection& into, const std::string& path,
                                  std::vector<entry_header> headers, const entry_condition& condition,
                                  std::uint64_t size) {
  if (!c.node->actors.object_store)
    return not_in_this_role<content_actor>();
  WEIR_CHECK(collections::check_path(path));
  WEIR_CHECK(collections::check_headers(headers));
  const auto state = c.newest();
  WEIR_CHECK(collections::check_condition(*state, into.id, path, condition));
  if (size > max_chunk)
    WEIR_CHECK(accounts::check_upload_size(*state, *c.node->commits.records, into.owner, size));
  new_object object{into.owner, {}, condition};
  object.entry.collection = into.id;
  object.entry.path = path;
  object.entry.headers = std::move(headers);
  return object;
}

void object_metadata::describe(schema::builder& f) {
  f("contentType", content_type, "The media type that S3 clients get.");
  f("mtime", mtime, "The file's modification time in seconds since 1970, kept as `x-amz-meta-mtime`.");
}

std::vector<entry_header> object_metadata::headers() const {
  std::vector<entry_header> all{{"content-type", content_type}, {"x-amz-meta-mtime", mtime}};
  std::erase_if(all, [](const entry_header& header) { return header.value.empty(); });
  return all;
}

void multipart_request::describe(schema::builder& f) {
  entry_request::describe(f);
  f.fields().back().in_query();
  f("upload", upload, "The id of the multipart upload.");
}

void part_view::describe(schema::builder& f) {
  f.named("Part");
  f("number", number);
  f("size", size);
  f("etag", etag, "The MD5 of the part's bytes.");
  f("modified", modified);
}

result<found_multipart> find_multipart(const context& c, const multipart_request& q) {
  WEIR_TRY(auto into, find_collection(c.who, *c.newest(), q.id));
  WEIR_TRY(auto upload, collections::get_upload(*c.node->commits.records, into.id, q.path, q.upload));
  return found_multipart{std::move(into), std::move(upload)};
}

status begin_multipart_upload(const context& c, const collection& into, const std::string& path,
                              std::vector<entry_header> headers, const reply<multipart_upload>& done) {
  WEIR_TRY(auto object, prepare_object(c, into, path, std::move(headers), {}, 0));
  const auto now = c.node->clock();
  auto id = std::to_string(now.value) + "-" + c.node->world.uuid();
  const multipart_upload upload{into.id, path, std::move(id), now, now, 0, std::move(object.entry.headers)};
  return c.ask(done.with<nothing>(upload), ask_time, c.node->actors.object_store, begin_multipart{upload});
}

std::string multipart_etag(const std::vector<multipart_part>& parts) {
  md5_stream md5;
  for (const auto& part : parts)
    md5.update(from_hex(part.etag).value_or(bytes{}));
  return to_hex(md5.current()) + "-" + std::to_string(parts.size());
}

status complete_multipart_upload(const context& c, const found_multipart& found, std::vector<multipart_part> parts,
                                 const entry_condition& condition, const reply<collection_entry>& done) {
  WEIR_TRY(auto object, prepare_object(c, found.into, found.upload.path, found.upload.headers, condition, 0));
  object.entry.etag = multipart_etag(parts);
  for (const auto& part : parts)
    object.entry.part_sizes.push_back(part.size);
  auto join = [c, done, request = complete_multipart{found.upload, std::move(parts), std::move(object)}](
                  const object_writer_ptr& writer) { return c.ask(done, slow_ask_time, writer->actor(), request); };
  return open_object_writer(c, found.into.owner, done.after<object_writer_ptr>(std::move(join)));
}

status abort_multipart_upload(const context& c, const found_multipart& found, const reply<nothing>& done) {
  auto discard = [c, done, upload = found.upload](const object_writer_ptr& writer) {
    return c.ask(done, slow_ask_time, writer->actor(), abort_multipart{upload});
  };
  return open_object_writer(c, found.into.owner, done.after<object_writer_ptr>(discard));
}

namespace multipart_ops {

struct upload_view : multipart_upload {
  schema::map<std::string> metadata;

  static upload_view of(const multipart_upload& upload) {
    upload_view view{upload, {}};
    for (const auto& header : upload.headers)
      view.metadata.emplace_back(header.name, header.value);
    return view;
  }
  void describe(schema::builder& f) {
    f.named("MultipartUpload");
    f("id", id);
    f("path", path);
    f("size", size, "The bytes of the parts that have arrived.");
    f("created", created);
    f("metadata", metadata);
  }
};

struct begin_request : entry_request, object_metadata {
  void describe(schema::builder& f) {
    entry_request::describe(f);
    object_metadata::describe(f);
  }
};

status begin(const context& c, const begin_request& q, const reply<upload_view>& done) {
  WEIR_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  return begin_multipart_upload(c, into, q.path, q.headers(), done.from<multipart_upload>(upload_view::of));
}

struct list_request : collection_request, page_request {
  std::string prefix;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("prefix", prefix, "Only uploads whose path starts with this text.");
    page_request::describe(f, false);
  }
};

/// The cursor is ID/PATH.
result<page<upload_view>> list(const context& c, const list_request& q) {
  WEIR_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  const auto slash = q.after.find('/');
  if (!q.after.empty() && slash == std::string::npos)
    return invalid_cursor(q.after);
  page<upload_view> found{{}, {}, c.node->commits.records->head()};
  auto take = [&](const multipart_upload& upload) {
    if (found.items.size() == q.limit)
      found.next = found.items.back().id + "/" + found.items.back().path;
    else
      found.items.push_back(upload_view::of(upload));
    return found.next.empty();
  };
  WEIR_CHECK(collections::each_upload(*c.node->commits.records, into.id, q.prefix, q.after.substr(slash + 1),
                                      q.after.substr(0, slash), take));
  return found;
}

struct upload_with_parts : upload_view {
  std::vector<part_view> parts;
  void describe(schema::builder& f) {
    upload_view::describe(f);
    f.named("MultipartUploadWithParts");
    f("parts", parts);
  }
};

result<upload_with_parts> get(const context& c, const multipart_request& q) {
  WEIR_TRY(const auto found, find_multipart(c, q));
  WEIR_TRY(const auto parts, collections::parts_of(*c.node->commits.records, found.upload.id));
  upload_with_parts view{upload_view::of(found.upload), {}};
  for (const auto& part : parts)
    view.parts.push_back({part});
  return view;
}

struct complete_request : multipart_request {
  std::uint32_t parts = 0;
  bool overwrite = false;
  void describe(schema::builder& f) {
    multipart_request::describe(f);
    f("parts", parts, "The file consists of the parts from 1 to this number.")
        .required()
        .range(1, collections::max_parts);
    f("overwrite", overwrite, "Replace an entry at the path.");
  }
};

status complete(const context& c, const complete_request& q, const reply<collection_entry_view>& done) {
  WEIR_TRY(const auto found, find_multipart(c, q));
  WEIR_TRY(auto parts, collections::parts_of(*c.node->commits.records, found.upload.id, 0, q.parts));
  for (std::uint32_t number = 1; number <= q.parts; ++number)
    if (number > parts.size() || parts[number - 1].number != number)
      return fail(errc::precondition, "A part of the upload is missing. Send it first.", std::to_string(number));
  return complete_multipart_upload(c, found, std::move(parts), {!q.overwrite},
                                   done.from<collection_entry>(collection_entry_view::of));
}

status abort(const context& c, const multipart_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto found, find_multipart(c, q));
  return abort_multipart_upload(c, found, done);
}

operations table() {
  return {
      define<begin>("multipart.begin", "POST /collections/{id}/uploads", allow::writer,
                    "Begin to upload a file in parts.",
                    {.status = 201, .description = "An upload that gets no part for seven days is discarded."}),
      define<list>("multipart.list", "GET /collections/{id}/uploads", allow::reader,
                   "List the unfinished multipart uploads of a collection."),
      define<get>("multipart.get", "GET /collections/{id}/uploads/{upload}", allow::reader,
                  "Show a multipart upload with the parts that have arrived."),
      define<complete>("multipart.complete", "POST /collections/{id}/uploads/{upload}/complete", allow::writer,
                       "Join the parts of an upload into a content at its path.", {.status = 201}),
      define<abort>("multipart.abort", "DELETE /collections/{id}/uploads/{upload}", allow::writer,
                    "Discard a multipart upload and its parts."),
  };
}

} // namespace multipart_ops

} // namespace weir::api
