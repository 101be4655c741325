#include "adapters/raft/peer_network.hpp"

#include "storage/records/codec.hpp"

#include <atomic>
#include <map>

namespace weir::cluster {

namespace {

using libp2p::milliseconds;
using libp2p::stream_ptr;

constexpr const char* link_protocol = "/weir/cluster/link/1.0.0";
constexpr const char* call_protocol = "/weir/cluster/call/1.0.0";
constexpr std::size_t max_member_message = 33U << 20U, max_stranger_message = 64U << 10U;
constexpr std::size_t max_link_backlog = 16U << 20U, max_held_frames = 64U << 20U;
constexpr std::size_t max_open_calls = 4096, max_stranger_calls = 16;
constexpr milliseconds redial_after{100};
/// Members greet each other several times a second. After a partition, a new connection recovers faster than TCP.
constexpr milliseconds link_silence{5'000};

/// Lives on the host's loop thread.
class link_table : public std::enable_shared_from_this<link_table> {
public:
  explicit link_table(libp2p::host& host) : host_{host} {}

  status listen(peer_transport::callbacks receiver) {
    receiver_ = std::move(receiver);
    listening_ = true;
    WEIR_CHECK(host_.add_protocol(link_protocol, [this](const stream_ptr& s) { accept_link(s); }));
    return host_.add_protocol(call_protocol, [this](const stream_ptr& s) { accept_call(s); });
  }

  void close() {
    if (listening_) {
      host_.remove_protocol(link_protocol);
      host_.remove_protocol(call_protocol);
    }
    set_members({});
    receiver_ = {};
    serving_.clear();
    for (auto& [number, call] : std::exchange(calling_, {}))
      call.done(libp2p::shutdown_error());
  }

  void set_members(const std::vector<member>& members) {
    std::erase_if(links_, [&](const auto& entry) {
      if (std::ranges::find(members, entry.first, &member::id) != members.end())
        return false;
      host_.unprotect(entry.second.peer.id);
      if (entry.second.in)
        entry.second.in->reset();
      return true;
    });
    for (const auto& m : members) {
      const auto id = libp2p::peer_id::parse(m.id);
      if (!id || *id == host_.self().id())
        continue;
      const auto [at, added] = links_.try_emplace(m.id);
      auto& peer = at->second.peer;
      peer.id = *id;
      if (added)
        host_.protect(*id);
      if (!m.addresses.empty())
        peer.addresses.clear();
      for (const auto& text : m.addresses)
        if (const auto address = libp2p::multiaddr::parse(text))
          peer.add(*address);
    }
  }

  void send(const member_id& to, const std::string& frame) {
    auto* l = find(to);
    if (l == nullptr)
      return;
    if (!l->out || !l->out->writable())
      return open_link(to, *l);
    if (l->backlog > max_link_backlog)
      return;
    l->out->write_message(to_bytes(as_bytes(frame)));
    if (std::exchange(l->backlog, l->backlog + frame.size() + 1) == 0)
      l->out->when_drained(0, [self = shared_from_this(), to, sent_on = l->out.get()](const status&) {
        if (auto* same = self->find(to); same != nullptr && same->out.get() == sent_on)
          same->backlog = 0;
      });
  }

  void call(const member_id& to, std::string request, milliseconds timeout, peer_transport::reply_handler done) {
    const auto* l = find(to);
    if (l == nullptr)
      return done(fail(errc::unreachable, "The cluster has no such member.", to));
    if (calling_.size() >= max_open_calls)
      return done(fail(errc::overloaded, "Too many calls to other members are under way."));
    const auto number = ++last_call_;
    auto& call = calling_[number];
    call.to = to;
    call.done = std::move(done);
    call.deadline = std::make_unique<loop::timer>(host_.event_loop());
    call.deadline->start(timeout, [this, number] { fail_call(number, "The time ran out."); });
    auto on_stream = [self = shared_from_this(), number, request = std::move(request)](result<stream_ptr> opened) {
      opened ? self->send_request(number, *opened, request) : self->fail_call(number, opened.error().message);
    };
    open(l->peer, call_protocol, std::move(on_stream));
  }

private:
  struct link {
    libp2p::peer_info peer;
    stream_ptr in, out;
    bool opening = false;
    milliseconds dialed{-1'000'000};
    std::size_t backlog = 0; ///< bytes written since the stream was last drained
  };
  struct outgoing_call {
    member_id to;
    peer_transport::reply_handler done;
    std::unique_ptr<loop::timer> deadline;
    stream_ptr stream; ///< set when the request is sent
  };
  struct served_call {
    stream_ptr stream;
    bool from_member = false;
  };

  link* find(const member_id& id) {
    const auto found = links_.find(id);
    return found == links_.end() ? nullptr : &found->second;
  }

  void open(const libp2p::peer_info& peer, const char* protocol, libp2p::handler<stream_ptr> done) {
    auto connected = [self = shared_from_this(), id = peer.id, protocol, done = std::move(done)](const status& s) {
      s ? self->host_.open_stream(id, {protocol}, done) : done(s.error());
    };
    host_.connect(peer, libp2p::address_scope::any, std::move(connected));
  }

  void open_link(const member_id& to, link& l) {
    const auto now = host_.event_loop().now();
    if (l.opening || now - l.dialed < redial_after)
      return;
    l.opening = true;
    l.dialed = now;
    open(l.peer, link_protocol, [self = shared_from_this(), to](result<stream_ptr> opened) {
      if (auto* same = self->find(to)) {
        same->opening = false;
        same->backlog = 0;
        same->out = opened.value_or(nullptr);
      }
    });
  }

  void accept_link(const stream_ptr& stream) {
    const auto from = stream->peer().text();
    auto* l = find(from);
    if (l == nullptr)
      return stream->reset();
    if (const auto old = std::exchange(l->in, stream))
      old->reset();
    read_frame(from, *stream);
    if (!l->out || !l->out->writable())
      open_link(from, *l);
  }

  void read_frame(const member_id& from, libp2p::stream& stream) {
    auto on_read = [self = shared_from_this(), from, read_on = &stream](const result<std::optional<bytes>>& frame) {
      auto* l = self->find(from);
      if (l == nullptr || l->in.get() != read_on)
        return;
      if (frame && *frame) {
        self->deliver(from, as_text(**frame));
        return self->read_frame(from, *l->in);
      }
      l->in.reset();
      if (!frame && frame.error().code == errc::timeout)
        self->host_.disconnect(l->peer.id);
      self->receiver_.on_disconnect(from);
    };
    stream.read_message(max_member_message, link_silence, std::move(on_read));
  }

  void deliver(const member_id& from, std::string_view frame) {
    const auto cost = frame.size() + 256;
    if (*held_ > max_held_frames)
      return;
    *held_ += cost;
    receiver_.on_frame(from, {new std::string{frame}, [held = held_, cost](const std::string* text) {
                                *held -= cost;
                                delete text;
                              }});
  }

  void send_request(std::uint64_t number, const stream_ptr& stream, const std::string& request) {
    const auto call = calling_.find(number);
    if (call == calling_.end())
      return stream->reset();
    call->second.stream = stream;
    stream->write_message(to_bytes(as_bytes(request)));
    auto on_read = [self = shared_from_this(), number](const result<std::optional<bytes>>& message) {
      if (!message || !*message)
        return self->fail_call(number, message ? "It closed the stream." : message.error().message);
      auto response = records::decode<call_response>(as_text(**message));
      if (!response)
        return self->fail_call(number, "Its response is malformed.");
      if (auto ended = self->calling_.extract(number))
        response->failure.code == errc::none ? ended.mapped().done(std::move(response->body))
                                             : ended.mapped().done(std::move(response->failure));
    };
    stream->read_message(max_member_message, libp2p::no_timeout, std::move(on_read));
  }

  void fail_call(std::uint64_t number, const std::string& reason) {
    auto ended = calling_.extract(number);
    if (!ended)
      return;
    auto& call = ended.mapped();
    if (!call.stream)
      return call.done(fail(errc::unreachable, "A member of the cluster cannot be reached. " + reason, call.to));
    call.stream->reset();
    call.done(fail(errc::timeout, "A member of the cluster did not answer. " + reason, call.to));
  }

  void accept_call(const stream_ptr& stream) {
    const bool from_member = find(stream->peer().text()) != nullptr;
    auto is_strangers = [](const auto& entry) { return !entry.second.from_member; };
    if (from_member ? serving_.size() >= max_open_calls
                    : std::ranges::count_if(serving_, is_strangers) >= std::int64_t{max_stranger_calls})
      return stream->reset();
    const auto number = ++last_call_;
    serving_[number] = {stream, from_member};
    auto on_read = [self = shared_from_this(), number](const result<std::optional<bytes>>& message) {
      const auto call = self->serving_.find(number);
      auto request = records::decode<call_request>(message && *message ? as_text(**message) : std::string_view{});
      if (call == self->serving_.end() || !request)
        return static_cast<void>(self->serving_.erase(number));
      self->receiver_.on_call({call->second.stream->peer().text(), call->second.from_member, std::move(request->method),
                               std::move(request->body), self->responder(number)});
    };
    stream->read_message(from_member ? max_member_message : max_stranger_message,
                         milliseconds{from_member ? 60'000 : 5'000}, std::move(on_read));
  }

  peer_transport::reply_handler responder(std::uint64_t number) {
    return [weak = weak_from_this(), number](result<std::string> answer) {
      call_response response;
      if (answer)
        response.body = *std::move(answer);
      else
        response.failure = answer.error();
      if (const auto self = weak.lock())
        self->host_.event_loop().wake([self, number, encoded = records::encode(response)] {
          if (const auto ended = self->serving_.extract(number))
            ended.mapped().stream->write_message(to_bytes(as_bytes(encoded)));
        });
    };
  }

  libp2p::host& host_;
  bool listening_ = false;
  peer_transport::callbacks receiver_;
  std::map<member_id, link> links_;
  std::map<std::uint64_t, outgoing_call> calling_;
  std::map<std::uint64_t, served_call> serving_;
  std::uint64_t last_call_ = 0;
  std::shared_ptr<std::atomic<std::size_t>> held_ = std::make_shared<std::atomic<std::size_t>>(0);
};

class libp2p_transport final : public peer_transport {
public:
  explicit libp2p_transport(libp2p::host& host)
      : loop_{host.event_loop()}, links_{std::make_shared<link_table>(host)} {}
  libp2p_transport(const libp2p_transport&) = delete;
  libp2p_transport& operator=(const libp2p_transport&) = delete;
  ~libp2p_transport() override {
    loop_.run([this] { links_->close(); });
  }

  status listen(callbacks receiver) override {
    status done = libp2p::shutdown_error();
    loop_.run([&] { done = links_->listen(std::move(receiver)); });
    return done;
  }

  void set_members(const std::vector<member>& members) override {
    loop_.wake([links = links_, members] { links->set_members(members); });
  }

  void send(const member_id& to, std::string frame) override {
    loop_.post([links = links_, to, frame = std::move(frame)] { links->send(to, frame); });
  }

  void call(const member_id& to, std::string method, std::string body, milliseconds timeout,
            reply_handler done) override {
    auto start = [links = links_, to, request = records::encode(call_request{std::move(method), std::move(body)}),
                  timeout, done]() mutable { links->call(to, std::move(request), timeout, std::move(done)); };
    if (!loop_.post(std::move(start)))
      done(fail(errc::overloaded, "Too many calls to other members are under way."));
  }

private:
  loop::uv_loop& loop_;
  std::shared_ptr<link_table> links_;
};

} // namespace

std::shared_ptr<peer_transport> make_peer_network(libp2p::host& host) {
  return std::make_shared<libp2p_transport>(host);
}

} // namespace weir::cluster
