#include "node/api/streams/object_upload.hpp"

#include "actors/collections/backup_writes.hpp"
#include "actors/collections/object_room.hpp"
#include "actors/collections/version_changes.hpp"
#include "actors/collections/version_requests.hpp"
#include "actors/model/collections/append_only.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/streams/batch_body.hpp"
#include "node/api/streams/bytes.hpp"
#include "node/api/streams/downloads.hpp"
#include "node/api/streams/upload_room.hpp"

namespace weir::api {

/// The number of writers is limited and the number of connections hardly is, so only a larger body gets one.
void object_upload::write(bytes_view data) {
  md5_.update(data);
  pump_->write(data);
  if (pump_->size() > upload_pump::small_size)
    open_writer();
}

/// Beyond `small_size` the limit of writers applies.
task<nothing> object_upload::receive(http::exchange_ptr x, std::function<status(bytes_view)> feed, std::uint64_t size) {
  WEIR_AWAIT_CHECK(check_disk_room(context_, size));
  WEIR_AWAIT_CHECK(reserve_for_body(context_, x, upload_pump::small_size));
  WEIR_AWAIT_CHECK(pump_->receive(x, std::move(feed)));
  co_return nothing{};
}

void object_upload::open_writer() {
  if (writer_)
    return;
  writer_ = std::make_shared<collections::object_writer_ptr>();
  auto to_sink = [c = context_, slot = writer_](const collections::object_writer_ptr& writer) -> chunk_sink {
    *slot = writer;
    return [c, to = writer->actor()](chunk data) { return c.ask(slow_ask_time, to, std::move(data)); };
  };
  pump_->open(collections::open_object_writer(context_.self, context_.node->actors.object_store, owner_).map(to_sink));
}

/// The writer takes its messages in order, so the last one need not wait for the answers to the chunks.
template <class Message>
task<answer_to<object_writer_actor, Message>> object_upload::finish_with_writer(Message message) {
  pump_->flush();
  open_writer();
  WEIR_AWAIT_CHECK(pump_->sent());
  WEIR_AWAIT_RESULT(auto answer, context_.ask(slow_ask_time, (*writer_)->actor(), std::move(message)));
  co_return answer;
}

task<collection_entry> object_upload::finish(new_object object) {
  object.entry.etag = to_hex(md5());
  object.who = std::make_shared<const caller>(context_.who);
  if (writer_)
    return finish_with_writer(finish_object{std::move(object)});
  put_small_objects request;
  request.objects.push_back({std::move(object), pump_->take_rest()});
  return put_small(std::move(request));
}

task<collection_entry> object_upload::put_small(put_small_objects request) {
  const auto& store = context_.node->actors.object_store;
  WEIR_AWAIT_RESULT(auto stored, context_.ask(slow_ask_time, store, request));
  if (!stored && is_disk_wait(stored.error())) {
    WEIR_AWAIT_CHECK(context_.ask(check_upload_room{collections::room_to_store(request.objects)}));
    WEIR_AWAIT_RESULT(stored, context_.ask(slow_ask_time, store, request));
  }
  WEIR_CO_CHECK(stored);
  co_return std::move(stored->entries.at(0));
}

task<multipart_part> object_upload::finish(finish_part part) {
  part.part.etag = to_hex(md5());
  return finish_with_writer(std::move(part));
}

result<new_object> prepare_object(const context& c, const collection& into, const std::string& path,
                                  std::vector<entry_header> headers, const entry_condition& condition,
                                  std::uint64_t size) {
  if (!c.node->actors.object_store)
    return not_in_this_role<content_actor>();
  WEIR_CHECK(collections::check_may_write(c.who, *c.newest(), into.id));
  return collections::prepare_object(*c.node->commits.records, into, path, std::move(headers), condition, size);
}

void put_entry_request::describe(schema::builder& f) {
  entry_request::describe(f);
  object_metadata::describe(f);
  f("overwrite", overwrite, "Replace an entry at the path.");
  f("displace", displace, "Delete a file where the path needs a folder, and a folder of the path's own name.");
}

void put_part_request::describe(schema::builder& f) {
  multipart_request::describe(f);
  f("number", number, "The number of the part.").range(1, collections::max_parts);
}

namespace object_stream_ops {

status check_plain(const http_call& c) {
  const auto& fields = c.x->request().fields;
  if (fields.has("content-range") || !http::same_name(fields.get("content-encoding").value_or("identity"), "identity"))
    return fail(errc::invalid_argument, "The body is stored as it is sent. Remove Content-Range and Content-Encoding.");
  return {};
}

/// Writes the request's body as it is.
task<nothing> receive_plain(const http_call& c, object_upload& upload) {
  WEIR_CHECK(check_plain(c));
  const auto feed = [&upload](bytes_view data) {
    upload.write(data);
    return status{};
  };
  return upload.receive(c.x, feed, c.x->request().content_length.value_or(0));
}

task<collection_entry_view> put(const http_call& c, const put_entry_request& q) {
  WEIR_CO_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  WEIR_CO_TRY(auto object, prepare_object(c, into, q.path, q.headers(q.path), {!q.overwrite},
                                          c.x->request().content_length.value_or(0)));
  object_upload upload{c, into.owner};
  WEIR_AWAIT_CHECK(receive_plain(c, upload));
  if (q.displace) {
    WEIR_CO_TRY(const auto in_the_way, collections::paths_in_the_way(*c.newest(), into.id, q.path, 1));
    if (!in_the_way.empty())
      WEIR_AWAIT_CHECK(c.ask(collections::displace_request{{{into.id.value}, q.path}}));
  }
  WEIR_AWAIT(const auto entry, upload.finish(std::move(object)));
  co_return collections::written_entry_view(*c.newest(), entry);
}

struct put_batch_request : collections::collection_request {
  bool overwrite = false;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("overwrite", overwrite, "Replace the entries at the paths.");
  }
};

task<collections::put_outcomes> put_batch(const http_call& c, const put_batch_request& q) {
  constexpr auto max_body = put_many_limits::max_list_bytes + 1 + put_many_limits::max_bytes;
  WEIR_CO_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  WEIR_CO_CHECK(check_plain(c));
  WEIR_AWAIT(auto request, collect_body(c, c.x, max_body).map(parse_batch_body));
  request.id = into.id.value;
  request.overwrite = q.overwrite;
  WEIR_AWAIT_RESULT(auto outcomes, c.ask(std::move(request)));
  co_return outcomes;
}

task<part_view> put_part(const http_call& c, const put_part_request& q) {
  WEIR_CO_TRY(const auto found, collections::find_multipart(c.who, *c.node->commits.records, q));
  object_upload upload{c, found.into.owner};
  WEIR_AWAIT_CHECK(receive_plain(c, upload));
  WEIR_AWAIT(const auto part, upload.finish(finish_part{found.upload, {q.number}}));
  co_return part_view{part};
}

status download(const http_call& c, const collections::version_selector& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto found, collections::select_version(*r, parent.id, q.path, q.version, q.as_of));
  const open_read read{parent.owner, found.entry.content, {}, read_from::local_or_provider, {}};
  send_file_or_tar(c, read, q.path.substr(q.path.rfind('/') + 1)).then([c](const result<nothing>& started) {
    if (!started)
      c.fail(started.error());
  });
  return {};
}

} // namespace object_stream_ops

operations object_stream_operations() {
  using namespace object_stream_ops;
  return {
      define<put>("entries.put", "PUT /collections/{id}/data", allow::appender,
                  "Upload a file to a path of a collection.",
                  {.status = 201,
                   .description = "It becomes a content that the entry owns. An empty file whose path ends with `/` "
                                  "marks an empty folder.",
                   .consumes = octet_stream})
          .as_upload(upload_step::to_collection),
      define<collections::put_many_request>(
          "entries.putMany", "POST /collections/{id}/put-many", allow::appender,
          "Upload up to 1000 small files to paths of a collection.",
          {.description = "Each file is stored as by `entries.put`, and an error of one does not stop the others. "
                          "Over HTTP, `entries.batch` takes the bytes without encoding."})
          .as_upload(upload_step::to_collection),
      define<put_batch>("entries.batch", "PUT /collections/{id}/batch", allow::appender,
                        "Upload up to 1000 small files to paths of a collection, from a binary body.",
                        {.description = R"(The body is a line such as `[{"path":"a/b","size":3}]` of at most 1 MiB, )"
                                        "with the `files` of `entries.putMany`. Their bytes follow: at most 128 KiB "
                                        "each and 2 MiB together. An error of one file does not stop the others.",
                         .consumes = octet_stream})
          .as_upload(upload_step::to_collection),
      define<download>("entries.download", "GET /collections/{id}/data", allow::reader,
                       "Download an entry of a collection.",
                       {.description = "Supports Range and ETag. A content that is a folder comes as a tar archive.",
                        .produces = "*/*"}),
      define<put_part>("multipart.part", "PUT /collections/{id}/uploads/{upload}/parts/{number}", allow::appender,
                       "Upload or replace one part of a multipart upload.",
                       {.status = 201,
                        .description = "Parts of whole MiBs are joined without being read again.",
                        .consumes = octet_stream})
          .as_upload(upload_step::to_collection),
  };
}

} // namespace weir::api
