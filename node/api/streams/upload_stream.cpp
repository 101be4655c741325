#include "node/api/upload_stream.hpp"

#include "node/json/record.hpp"

namespace weir::api {

namespace {

class receiver : public std::enable_shared_from_this<receiver> {
public:
  receiver(call c, upload_id upload) : call_{std::move(c)}, upload_{std::move(upload)} {}

  void start(std::string path, bool car, const cid& root) {
    car_ = car;
    auto me = shared_from_this();
    call_.node->self->request(call_.node->contents, ask_time, open_file{upload_, std::move(path), car, root})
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
    call_.node->self->request(call_.node->contents, slow_ask_time, write_file{upload_, file_, std::move(data)})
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
    call_.node->self->request(call_.node->contents, slow_ask_time, close_file{upload_, file_, false})
        .then([me](const imported_file& f) { me->done(f); },
              [me](const caf::error& e) { me->call_.fail(from_caf(e)); });
  }

  void done(const imported_file& f) {
    json::writer w;
    w.begin_object().key("cid");
    json::write(w, f.cid);
    w.member("size", f.size);
    if (car_) {
      w.member("unreachable", f.unreachable).key("warnings").begin_array();
      for (const auto& note : f.notes)
        w.value(note);
      w.end_array();
    }
    call_.json(201, w.end_object());
  }

  void broke(const error& e) {
    if (std::exchange(over_, true))
      return;
    auto me = shared_from_this();
    auto tell = [me, e] { me->call_.fail(e); };
    call_.node->self->request(call_.node->contents, ask_time, close_file{upload_, file_, true})
        .then([tell](const imported_file&) { tell(); }, [tell](const caf::error&) { tell(); });
  }

  call call_;
  upload_id upload_;
  std::uint32_t file_ = 0;
  bytes buffer_;
  std::size_t flying_ = 0;
  bool car_ = false;
  bool paused_ = false;
  bool ended_ = false;
  bool over_ = false;
};

/// What is sent becomes the whole file as it is: a part of one (RFC 9110 14.5), or bytes that
/// still have to be unpacked, would be stored under the name of something else.
bool whole_and_plain(const call& c) {
  const auto& fields = c.x->request().fields;
  if (auto range = fields.get("content-range")) {
    c.fail(fail(errc::invalid_argument, "An upload cannot be resumed in the middle: send the whole file again.",
                std::string{*range}, "no Content-Range"));
    return false;
  }
  auto coding = fields.joined("content-encoding");
  if (coding.empty() || http::same_name(coding, "identity"))
    return true;
  c.reply(http::response::problem(fail(errc::unsupported,
                                       "A file is stored as it is sent: send its bytes without a Content-Encoding.",
                                       coding, "identity"),
                                  415));
  return false;
}

void receive(const call& c, const upload_id& upload, std::string path, bool car, const cid& root = {}) {
  if (whole_and_plain(c) && runs(c, c.node->contents))
    std::make_shared<receiver>(c, upload)->start(std::move(path), car, root);
}

result<add_batch> batch_of(const upload_id& upload, std::string_view body) {
  const auto line = body.substr(0, body.find('\n'));
  const auto bad = fail(errc::malformed, R"(A batch begins with one line like [{"path":"a/b","size":3}].)");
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

} // namespace

void receive_file(const call& c, const upload_id& upload, std::string path) {
  receive(c, upload, std::move(path), false);
}

void receive_batch(const call& c, const upload_id& upload) {
  if (!whole_and_plain(c))
    return;
  c.x->read_all(2 * max_chunk, [c, upload](const result<std::string>& body) {
    auto batch = body ? batch_of(upload, *body) : body.error();
    if (good(c, batch))
      ask(
          c, c.node->contents, *std::move(batch), [c](nothing) { c.json(201, std::string{"{}"}); }, slow_ask_time);
  });
}

void receive_car(const call& c, const upload_id& upload) {
  const auto text = c.param("root");
  const auto root = text.empty() ? result<cid>{cid{}} : cid::parse(text);
  if (good(c, root))
    receive(c, upload, {}, true, *root);
}

} // namespace weir::api
