// The body of a PUT on its way to the content actor, in chunks whose answers
// are the credit: the socket is read only while fewer than `upload_window`
// chunks are on their way. Memory does not depend on the file's size.
#include "node/api/core/routes.hpp"
#include "node/operations/contents/uploads.hpp"

namespace weir::api {

namespace {

class receiver : public std::enable_shared_from_this<receiver> {
public:
  receiver(http_call c, upload_id upload, reply<imported_file> done)
      : call_{std::move(c)}, upload_{std::move(upload)}, done_{std::move(done)} {}

  void start(std::string path, bool car, const cid& root) {
    auto me = shared_from_this();
    call_.node->self->request(call_.node->actors.content, ask_time, open_file{upload_, std::move(path), car, root})
        .then([me](const file_ticket& t) { me->opened(t); },
              [me](const caf::error& e) { me->call_.fail(from_caf(e)); });
  }

private:
  void opened(const file_ticket& t) {
    file_ = t.file;
    auto me = shared_from_this();
    call_.x->read({[me](bytes_view data) { me->data(data); }, [me](const status& s) { me->ended(s); }});
  }

  void data(bytes_view more) {
    while (!more.empty() && !over_) {
      auto take = std::min(more.size(), max_chunk - buffer_.size());
      buffer_.insert(buffer_.end(), more.begin(), more.begin() + static_cast<std::ptrdiff_t>(take));
      more = more.subspan(take);
      if (buffer_.size() == max_chunk)
        flush();
    }
    if (flying_ >= upload_window && !paused_) {
      paused_ = true;
      call_.x->pause();
    }
  }

  void flush() {
    if (buffer_.empty())
      return;
    auto data = std::make_shared<const bytes>(std::exchange(buffer_, {}));
    buffer_.reserve(max_chunk);
    ++flying_;
    auto me = shared_from_this();
    call_.node->self->request(call_.node->actors.content, slow_ask_time, write_file{upload_, file_, std::move(data)})
        .then([me](nothing) { me->written(); }, [me](const caf::error& e) { me->broke(from_caf(e)); });
  }

  void written() {
    --flying_;
    call_.node->uploads.find(upload_.value); // still in use
    if (over_)
      return;
    if (paused_ && flying_ < upload_window) {
      paused_ = false;
      call_.x->resume();
    }
    if (ended_ && flying_ == 0)
      finish();
  }

  void ended(const status& s) {
    if (over_)
      return;
    if (!s)
      return broke(s.error());
    ended_ = true;
    flush();
    if (flying_ == 0)
      finish();
  }

  void finish() {
    over_ = true;
    auto me = shared_from_this();
    call_.node->self->request(call_.node->actors.content, slow_ask_time, close_file{upload_, file_, false})
        .then([me](const imported_file& f) { me->done_(f); },
              [me](const caf::error& e) { me->call_.fail(from_caf(e)); });
  }

  void broke(const error& e) {
    if (std::exchange(over_, true))
      return;
    auto me = shared_from_this();
    auto tell = [me, e] { me->call_.fail(e); };
    call_.node->self->request(call_.node->actors.content, ask_time, close_file{upload_, file_, true})
        .then([tell](const imported_file&) { tell(); }, [tell](const caf::error&) { tell(); });
  }

  http_call call_;
  upload_id upload_;
  reply<imported_file> done_;
  std::uint32_t file_ = 0;
  bytes buffer_;
  std::size_t flying_ = 0;
  bool paused_ = false;
  bool ended_ = false;
  bool over_ = false;
};

/// What is sent becomes the whole file as it is: a part of one (RFC 9110 14.5), or bytes that
/// still have to be unpacked, would be stored under the name of something else.
bool whole_and_plain(const http_call& c) {
  const auto& fields = c.x->request().fields;
  if (auto range = fields.get("content-range")) {
    c.fail(fail(errc::invalid_argument, "An upload cannot be resumed. Send the whole file again.", std::string{*range},
                "no Content-Range"));
    return false;
  }
  auto coding = fields.joined("content-encoding");
  if (coding.empty() || http::same_name(coding, "identity"))
    return true;
  c.respond(http::response::problem(
      fail(errc::unsupported, "Files are stored as they are sent. Remove the Content-Encoding.", coding, "identity"),
      415));
  return false;
}

status receive(const http_call& c, const upload_reference& q, std::string path, bool car, const cid& root,
               const reply<imported_file>& done) {
  WEIR_TRY(const auto upload, find_upload(c, q)); // there is none in a role without the content actor
  if (whole_and_plain(c))
    std::make_shared<receiver>(c, upload, done)->start(std::move(path), car, root);
  return {};
}

result<add_batch> batch_of(const upload_id& upload, std::string_view body) {
  const auto line = body.substr(0, body.find('\n'));
  const auto bad = fail(errc::malformed, R"(A batch must begin with a line such as [{"path":"a/b","size":3}].)");
  auto list = json::parse(line);
  if (!list || !list->is_array() || line.size() == body.size())
    return bad;
  add_batch batch{upload, {}, std::make_shared<const bytes>(to_bytes(as_bytes(body.substr(line.size() + 1))))};
  for (const auto& item : list->items) {
    const auto size = item["size"].u64();
    if (!size || !item["path"].is_string() || item.members.size() != 2)
      return bad;
    batch.files.push_back({item["path"].text, *size});
  }
  return batch;
}

struct put_file_request : upload_reference {
  std::string path;
  void describe(schema::builder& f) {
    upload_reference::describe(f);
    f("path", path, "The path inside the content. An empty path makes the file the whole content.");
  }
};

struct stored_file : imported_file {
  void describe(schema::builder& f) {
    f.named("File");
    f("cid", cid);
    f("size", size);
  }
};

status put_file(const http_call& c, const put_file_request& q, const reply<stored_file>& done) {
  return receive(c, q, q.path, false, {}, done.from<imported_file>([](const auto& f) { return stored_file{f}; }));
}

struct put_car_request : upload_reference {
  cid root;
  void describe(schema::builder& f) {
    upload_reference::describe(f);
    f("root", root, "The root to use. By default the blocks determine it.");
  }
};

struct stored_car : imported_file {
  void describe(schema::builder& f) {
    f("cid", cid);
    f("size", size);
    f("unreachable", unreachable, "Blocks that the root does not reach. They are not stored.");
    f("warnings", notes);
  }
};

status put_car(const http_call& c, const put_car_request& q, const reply<stored_car>& done) {
  return receive(c, q, {}, true, q.root, done.from<imported_file>([](const auto& f) { return stored_car{f}; }));
}

status put_batch(const http_call& c, const upload_reference& q, const reply<empty_object>& done) {
  WEIR_TRY(const auto upload, find_upload(c, q));
  if (whole_and_plain(c))
    c.x->read_all(2 * max_chunk, done.after<std::string>([c, upload, done](const std::string& body) -> status {
      WEIR_TRY(auto batch, batch_of(upload, body));
      return c.ask(done.with<nothing>({}), slow_ask_time, c.node->actors.content, std::move(batch));
    }));
  return {};
}

} // namespace

operations upload_stream_operations() {
  return {
      define<put_file>("uploads.file", "PUT /uploads/{id}/files/{path*}", allow::uploader, "Add a file.",
                       {.status = 201, .consumes = octet_stream}),
      define<put_batch>("uploads.batch", "PUT /uploads/{id}/batch", allow::uploader, "Add many small files at once.",
                        {.status = 201,
                         .description = R"(The body is a line such as `[{"path":"a/b","size":3}]`, followed by the )"
                                        "bytes of those files: at most 1000 files and 1 MiB.",
                         .consumes = octet_stream}),
      define<put_car>("uploads.car", "PUT /uploads/{id}/car", allow::uploader,
                      "Import a CAR of any IPLD DAG as the content.",
                      {.status = 201, .description = "Every block is verified.", .consumes = octet_stream}),
  };
}

} // namespace weir::api
