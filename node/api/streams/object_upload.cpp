#include "node/api/streams/object_upload.hpp"

#include "actors/collections/multipart_store.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/streams/bytes.hpp"
#include "node/api/streams/downloads.hpp"

namespace weir::api {

namespace {

/// The number of writers is limited and the number of connections hardly is, so a body gets little memory without one.
constexpr std::size_t max_small_object = 128 << 10;

} // namespace

void object_upload::write(bytes_view data) {
  md5_.update(data);
  size_ += data.size();
  while (!data.empty()) {
    if (size_ > max_small_object)
      buffer_.reserve(max_chunk);
    const auto piece = data.first(std::min(data.size(), max_chunk - buffer_.size()));
    buffer_.insert(buffer_.end(), piece.begin(), piece.end());
    data = data.subspan(piece.size());
    if (buffer_.size() == max_chunk)
      flush();
  }
  if (size_ > max_small_object)
    open_writer();
}

void object_upload::flush() {
  if (buffer_.empty())
    return;
  const auto data = std::make_shared<const bytes>(std::exchange(buffer_, {}));
  writer_ ? send(data) : waiting_.push_back(data);
}

void object_upload::open_writer() {
  if (std::exchange(opening_, true))
    return;
  const reply<object_writer_ptr> opened{[me = shared_from_this()](const error* failure, const void* writer) {
    if (failure == nullptr) {
      me->writer_ = *static_cast<const object_writer_ptr*>(writer);
      for (const auto& data : std::exchange(me->waiting_, {}))
        me->send(data);
    }
    me->advance(failure);
  }};
  if (const auto asked = open_object_writer(context_, owner_, opened); !asked)
    advance(&asked.error());
}

void object_upload::send(const chunk& data) {
  ++in_flight_;
  const reply<nothing> written{[me = shared_from_this()](const error* failure, const void*) {
    --me->in_flight_;
    me->advance(failure);
  }};
  if (const auto asked = context_.ask(written, slow_ask_time, writer_->actor(), data); !asked)
    written(asked.error());
}

void object_upload::advance(const error* failure) {
  if (failure != nullptr && outcome_)
    outcome_ = *failure;
  if (ready_ && (!outcome_ || (!congested() && (writer_ || !opening_))))
    std::exchange(ready_, {})(outcome_);
}

void object_upload::when_ready(status_handler next) {
  ready_ = std::move(next);
  advance(nullptr);
}

void object_upload::receive(const http::exchange_ptr& x, const std::function<status(bytes_view)>& feed,
                            status_handler done) {
  auto pending = std::make_shared<status_handler>(std::move(done));
  auto end = [me = shared_from_this(), pending, x](const status& outcome) {
    if (std::exchange(me->ready_, {}) && outcome)
      x->resume(); // for the connection's next request
    if (*pending)
      std::exchange(*pending, {})(outcome);
  };
  auto data = [me = shared_from_this(), x, feed, pending, end](bytes_view piece) {
    if (!*pending)
      return;
    if (const auto fed = me->outcome_ ? feed(piece) : me->outcome_; !fed)
      return end(fed);
    if (!me->congested())
      return;
    x->pause();
    me->when_ready([x, end](const status& outcome) { outcome ? x->resume() : end(outcome); });
  };
  x->read({std::move(data), std::move(end)});
}

/// The writer takes its messages in order, so the last one need not wait for the answers to the chunks.
template <class Answer, class Message>
void object_upload::finish_with_writer(Message message, const reply<Answer>& done) {
  flush();
  open_writer();
  when_ready([me = shared_from_this(), message = std::move(message), done](const status& ready) {
    const auto asked = ready ? me->context_.ask(done, slow_ask_time, me->writer_->actor(), message) : ready;
    if (!asked)
      done(asked.error());
  });
}

void object_upload::finish(new_object object, const reply<collection_entry>& done) {
  object.entry.etag = to_hex(md5());
  if (opening_)
    return finish_with_writer(finish_object{std::move(object)}, done);
  put_small_object request{std::move(object), std::make_shared<const bytes>(std::move(buffer_))};
  if (const auto asked = context_.ask(done, slow_ask_time, context_.node->actors.object_store, std::move(request));
      !asked)
    done(asked.error());
}

void object_upload::finish(finish_part part, const reply<multipart_part>& done) {
  part.part.etag = to_hex(md5());
  finish_with_writer(std::move(part), done);
}

namespace object_stream_ops {

/// Stores the request's body as it is. `finish` takes the upload.
template <class Finish>
status receive_plain(const http_call& c, const owner_id& owner, const completion& done, Finish finish) {
  const auto& fields = c.x->request().fields;
  if (fields.has("content-range") || !http::same_name(fields.get("content-encoding").value_or("identity"), "identity"))
    return fail(errc::invalid_argument, "The body is stored as it is sent. Remove Content-Range and Content-Encoding.");
  auto upload = std::make_shared<object_upload>(c, owner);
  auto feed = [upload](bytes_view data) {
    upload->write(data);
    return status{};
  };
  upload->receive(c.x, feed, [upload, done, finish](const status& s) { s ? finish(*upload) : done(s.error()); });
  return {};
}

struct put_request : entry_request, object_metadata {
  bool overwrite = false;
  void describe(schema::builder& f) {
    entry_request::describe(f);
    object_metadata::describe(f);
    f("overwrite", overwrite, "Replace an entry at the path.");
  }
};

status put(const http_call& c, const put_request& q, const reply<collection_entry_view>& done) {
  WEIR_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  WEIR_TRY(const auto object,
           prepare_object(c, into, q.path, q.headers(), {!q.overwrite}, c.x->request().content_length.value_or(0)));
  return receive_plain(c, into.owner, done, [object, done](object_upload& upload) {
    upload.finish(object, done.from<collection_entry>(collection_entry_view::of));
  });
}

struct part_request : multipart_request {
  std::uint32_t number = 0;
  void describe(schema::builder& f) {
    multipart_request::describe(f);
    f("number", number, "The number of the part.").range(1, collections::max_parts);
  }
};

status put_part(const http_call& c, const part_request& q, const reply<part_view>& done) {
  WEIR_TRY(const auto found, find_multipart(c, q));
  const finish_part part{found.upload, {q.number, {}, {}}};
  return receive_plain(c, found.into.owner, done, [part, done](object_upload& upload) {
    upload.finish(part, done.from<multipart_part>([](const multipart_part& made) { return part_view{made}; }));
  });
}

status download(const http_call& c, const entry_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto entry, collections::get_entry(*r, parent.id, q.path));
  const open_read read{parent.owner, entry.value.content, {}, read_from::local_or_provider, {}};
  const reply<read_ticket> opened{
      [c, read, name = q.path.substr(q.path.rfind('/') + 1)](const error* failure, const void* value) {
        if (failure != nullptr)
          return c.fail(*failure);
        const auto& ticket = *static_cast<const read_ticket*>(value);
        ticket.entry.type == directory_entry::kind::directory ? send_tar(c, read, ticket, name)
                                                              : send_bytes(c, read, ticket, name, true);
      }};
  return c.ask(opened, slow_ask_time, c.node->actors.retriever, read);
}

} // namespace object_stream_ops

operations object_stream_operations() {
  using namespace object_stream_ops;
  return {
      define<put>("entries.put", "PUT /collections/{id}/data", allow::writer,
                  "Upload a file to a path of a collection.",
                  {.status = 201,
                   .description = "It becomes a content that the entry owns. An empty file whose path ends with `/` "
                                  "marks an empty folder.",
                   .consumes = octet_stream}),
      define<download>("entries.download", "GET /collections/{id}/data", allow::reader,
                       "Download an entry of a collection.",
                       {.description = "Supports Range and ETag. A content that is a folder comes as a tar archive.",
                        .produces = "*/*"}),
      define<put_part>("multipart.part", "PUT /collections/{id}/uploads/{upload}/parts/{number}", allow::writer,
                       "Upload or replace one part of a multipart upload.",
                       {.status = 201,
                        .description = "Parts of whole MiBs are joined without being read again.",
                        .consumes = octet_stream}),
  };
}

} // namespace weir::api
