#include "adapters/ipfs/http_download.hpp"

#include "adapters/http/retry_after.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/hash/block_cid.hpp"

#include <ctime>
#include <utility>

namespace weir::ipfs {

/// One worker at a time uses it.
struct http_download::decoder {
  void keep(const cid& id, bytes block) {
    const auto buffer = std::make_shared<const bytes>(std::move(block));
    blocks.push_back({id, buffer, *buffer});
  }

  status read_block(const cid& id, bytes body) {
    WEIR_CHECK(verify_block(id, body));
    keep(id, std::move(body));
    return {};
  }

  std::vector<libp2p::received_block> blocks;
  car_parser car{[this](const cid& id, bytes_view block, const car_position&) {
    if (id.hash_code() != hash_code::identity)
      keep(id, to_bytes(block));
    return status{};
  }};
};

http_download::http_download(retrieval_context& context, cid block, bool as_car, listener on_blocks)
    : id{std::move(block)}, is_car{as_car}, started{context.event_loop().now()}, context_{context},
      on_blocks_{std::move(on_blocks)}, decoder_{std::make_shared<decoder>()} {}

http_download::~http_download() {
  if (call_)
    call_->cancel();
}

void http_download::start(const http_endpoint& from, bool is_parallel) {
  http::client_request get;
  get.url = from.url + "/ipfs/" + id.text() + (is_car ? "?format=car&dag-scope=all" : "?format=raw");
  get.fields.add("Accept",
                 is_car ? "application/vnd.ipld.car; version=1; order=dfs; dups=n" : "application/vnd.ipld.raw");
  get.max_body = is_car ? UINT64_MAX : max_block_size;
  get.stall_timeout = context_.options.limits.progress_timeout;
  const auto weak = weak_from_this();
  http::call_events events;
  events.head = [weak](const http::client_head& head) {
    if (const auto self = weak.lock())
      self->on_head(head);
  };
  events.data = [weak](bytes_view data) {
    if (const auto self = weak.lock())
      self->on_data(data);
  };
  events.done = [weak](const status& ended) {
    if (const auto self = weak.lock(); self && !self->call_outcome_) {
      self->call_outcome_ = ended;
      self->decode_next();
    }
  };
  call_ = context_.hosts().request(from, std::move(get), is_parallel, std::move(events));
}

void http_download::on_head(const http::client_head& head) {
  constexpr std::int64_t max_pause_s = 30;
  http_status = head.status;
  if (http_status == 200)
    return;
  retry_after = std::chrono::seconds{
      http::retry_after_seconds(head.fields.get("Retry-After").value_or(""), std::time(nullptr), max_pause_s)};
  call_outcome_ = fail(errc::unsupported, "The gateway answered with status " + std::to_string(http_status) + ".");
  decode_next();
}

void http_download::on_data(bytes_view data) {
  if (call_outcome_)
    return;
  unread_.insert(unread_.end(), data.begin(), data.end());
  if (!is_car)
    return;
  if (unread_.size() >= max_block_size)
    call_->pause();
  decode_next();
}

void http_download::hold(bool is_held) {
  is_held_ = is_held;
  decode_next();
}

void http_download::decode_next() {
  if (is_decoding_ || is_held_ || outcome || (!call_outcome_ && (!is_car || unread_.empty())))
    return;
  is_decoding_ = true;
  context_.verifiers().submit([weak = weak_from_this(), state = decoder_, block = id, as_car = is_car,
                               data = std::exchange(unread_, {}), ended = call_outcome_]() mutable -> loop::task {
    if (as_car || *ended)
      if (auto decoded = as_car ? state->car.feed(data) : state->read_block(block, std::move(data)); !decoded)
        ended = std::move(decoded);
    return [weak, ended, blocks = std::exchange(state->blocks, {})]() mutable {
      const auto self = weak.lock();
      if (!self)
        return;
      self->outcome = ended;
      self->on_blocks_(*self, std::move(blocks));
      self->is_decoding_ = false;
      self->decode_next();
    };
  });
  if (!call_outcome_)
    call_->resume();
}

} // namespace weir::ipfs
