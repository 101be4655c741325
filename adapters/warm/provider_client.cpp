#include "adapters/warm/provider_client.hpp"

#include "adapters/json/build.hpp"
#include "adapters/warm/contract_replies.hpp"
#include "adapters/warm/provider_replies.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/support/copy_bytes.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::warm {

namespace {

using piece_generator = decltype(upload_piece::generate);

constexpr std::uint64_t upload_chunk_size = 1 << 20;
constexpr const char* pull_path = "/pdp/piece/pull";

std::string set_path(std::uint64_t set) {
  return "/pdp/data-sets/" + std::to_string(set);
}

std::string submission_path(std::uint64_t set) {
  return set == 0 ? "/pdp/data-sets/created/" : set_path(set) + "/pieces/added/";
}

/// Opens a JSON object with its first member.
std::string body_with_permission(const bytes& permission) {
  return R"({"extraData":")" + ethereum::data_text(permission) + '"';
}

status check_batch(std::size_t count, std::size_t limit) {
  if (count == 0 || count > limit)
    return fail(errc::invalid_argument, "A request to a provider has too few or too many pieces.",
                std::to_string(count), "1 to " + std::to_string(limit));
  return {};
}

/// Curio derives the tree's height from the bytes that it receives, so they must fill more than half of the piece.
result<std::uint64_t> upload_size(const cid& piece) {
  WEIR_TRY(const auto declared, parse_piece_cid_v2(piece));
  const auto size = declared.payload_size;
  if (size < min_piece_bytes || size > max_piece_bytes)
    return fail(errc::invalid_argument, "The piece's size is outside the limits of warm storage.", std::to_string(size),
                std::to_string(min_piece_bytes) + " to " + std::to_string(max_piece_bytes) + " bytes");
  if (size <= declared.padded_size / 256 * 127)
    return fail(errc::invalid_argument, "The bytes of a warm piece must fill more than half of it.", piece.text());
  return size;
}

result<piece_generator> file_generator(const std::string& path) {
  WEIR_TRY(auto opened, open_descriptor(path, O_RDONLY));
  return piece_generator{[path, file = std::make_shared<file_descriptor>(std::move(opened))](
                             std::uint64_t offset, std::size_t length) -> result<bytes> {
    bytes data(length); // stays zero after the file's end
    WEIR_CHECK(read_at(file->get(), data, offset, path));
    return data;
  }};
}

/// Feeds the HTTP client's small buffers from large chunks of the source.
class upload_feed {
public:
  /// Gets the size of each part, and returns for how long it has held it back.
  using throttle = std::function<loop::milliseconds(std::size_t)>;

  upload_feed(piece_generator source, std::uint64_t size, throttle hold, loop::milliseconds chunk_timeout)
      : source_{std::move(source)}, size_{size}, hold_{std::move(hold)}, chunk_timeout_{chunk_timeout} {}

  http::upload_step fill(std::span<std::uint8_t> into) {
    if (used_ == chunk_.size() && offset_ == size_)
      return http::upload_step::end();
    if (used_ == chunk_.size())
      outcome_ = next_chunk();
    else if (std::chrono::steady_clock::now() > chunk_deadline_)
      outcome_ = fail(errc::timeout, "The provider has taken too little of the upload in time.");
    if (!outcome_)
      return http::upload_step::failed();
    const auto count = std::min(into.size(), chunk_.size() - used_);
    copy_bytes(bytes_view{chunk_}.subspan(used_, count), into.data());
    used_ += count;
    chunk_deadline_ += hold_(count);
    return http::upload_step::bytes(count);
  }

  const status& outcome() const { return outcome_; }

private:
  status next_chunk() {
    const auto length = std::min(upload_chunk_size, size_ - offset_);
    WEIR_TRY(chunk_, source_(offset_, length));
    if (chunk_.size() != length)
      return fail(errc::internal, "The source of a piece returned the wrong number of bytes.");
    offset_ += length;
    used_ = 0;
    chunk_deadline_ = std::chrono::steady_clock::now() + chunk_timeout_;
    return {};
  }

  piece_generator source_;
  std::uint64_t size_, offset_ = 0;
  throttle hold_;
  loop::milliseconds chunk_timeout_;
  std::chrono::steady_clock::time_point chunk_deadline_;
  bytes chunk_;
  std::size_t used_ = 0;
  status outcome_;
};

} // namespace

void provider_client::cancel() {
  http_.cancel();
  const std::lock_guard lock{mutex_};
  is_cancelled_ = true;
  cancelled_.notify_all();
}

void provider_client::pause(loop::milliseconds time) {
  std::unique_lock lock{mutex_};
  if (time.count() > 0)
    cancelled_.wait_for(lock, time, [this] { return is_cancelled_; });
}

status provider_client::check_pause(const std::string& url, bool is_pull) const {
  const auto seconds =
      std::max(options_.pauses->remaining(url).count(), is_pull ? options_.pull_pauses->remaining(url).count() : 0);
  if (seconds == 0)
    return {};
  return fail(errc::overloaded, "The provider has asked for a pause with Retry-After.", {}, std::to_string(seconds));
}

result<http::client_response> provider_client::exchange(const std::string& base, const std::string& path,
                                                        http::client_request request, bool status_only) {
  const auto url = checked_service_url(base);
  if (url.empty())
    return fail(errc::unreachable, "The provider has no valid http or https URL.");
  request.url = url + path;
  const bool is_pull = path == pull_path;
  request.max_body = status_only ? UINT64_MAX : options_.max_reply;
  WEIR_CHECK(check_pause(url, is_pull));
  http::client_response reply;
  const auto on_head = [&](const http::client_head& head) {
    (is_pull ? options_.pull_pauses : options_.pauses)->note(url, head.status, head.fields);
    reply = {head.status, head.fields, {}};
  };
  const auto on_data = [&](bytes_view data) {
    reply.body += as_text(data);
    return reply.body.size() <= options_.max_reply;
  };
  const auto done = http_.stream(std::move(request), {on_head, on_data});
  if (reply.status >= 400)
    WEIR_CHECK(check_pause(url, is_pull));
  if (done || (status_only && reply.status != 0))
    return reply;
  if (done.error().code == errc::too_large)
    return fail(errc::protocol, "The provider's reply is too large.", {}, done.error().limit);
  return done.error();
}

result<http::client_response> provider_client::query(const std::string& base, const std::string& path,
                                                     bool status_only) {
  http::client_request request;
  request.timeout = options_.query_timeout;
  return exchange(base, path, std::move(request), status_only);
}

result<http::client_response> provider_client::submit(const char* verb, const std::string& base,
                                                      const std::string& path, std::string body) {
  http::client_request request;
  request.verb = verb;
  request.fields.add("Content-Type", "application/json");
  request.body = std::move(body);
  request.timeout = request.stall_timeout = options_.submit_timeout;
  return exchange(base, path, std::move(request));
}

result<nothing> provider_client::send(const ping& request) {
  WEIR_TRY(const auto reply, query(request.url, "/pdp/ping"));
  if (reply.status != 200)
    return provider_error(reply, false);
  return nothing{};
}

status provider_client::put_piece(const upload_piece& request, const std::string& path, std::uint64_t size) {
  WEIR_TRY(auto source, request.generate ? request.generate : file_generator(request.path));
  const auto hold = [&](std::size_t count) {
    const auto wait = request.pace ? request.pace(count) : loop::milliseconds{0};
    pause(wait);
    return wait;
  };
  upload_feed feed{std::move(source), size, hold, options_.upload_stall_timeout};
  http::client_request put;
  put.verb = "PUT";
  put.fields.add("Content-Type", "application/octet-stream");
  put.source = http::upload{std::bind_front(&upload_feed::fill, &feed), size};
  put.stall_timeout = options_.upload_stall_timeout;
  const auto reply = exchange(request.url, path, std::move(put));
  if (!feed.outcome())
    return feed.outcome();
  if (!reply)
    return reply.error();
  if (reply->status == 409) { // it has the bytes, or an upload of them is still open and may yet fail
    WEIR_TRY(const bool is_stored, send(find_piece{request.url, request.piece}));
    return is_stored ? status{}
                     : fail(errc::overloaded, "The provider is still receiving another upload of the piece.", "409");
  }
  if (reply->status != 204)
    return provider_error(*reply, false);
  return {};
}

result<nothing> provider_client::send(const upload_piece& request) {
  const std::string upload_path = "/pdp/piece/upload/";
  WEIR_TRY(const auto size, upload_size(request.piece));
  WEIR_TRY(const auto reply,
           submit("POST", request.url, "/pdp/piece", R"({"pieceCid":")" + request.piece.text() + R"("})"));
  if (reply.status == 200) {
    WEIR_CHECK(check_found_piece(reply.body, request.piece));
    return nothing{};
  }
  if (reply.status != 201)
    return provider_error(reply, false);
  WEIR_TRY(const auto upload_id, location_id(reply, request.url, upload_path));
  WEIR_CHECK(put_piece(request, upload_path + upload_id, size));
  return nothing{};
}

result<bool> provider_client::send(const find_piece& request) {
  WEIR_TRY(const auto reply, query(request.url, "/pdp/piece?pieceCid=" + request.piece.text()));
  if (reply.status == 404)
    return false;
  if (reply.status != 200)
    return provider_error(reply, false);
  WEIR_CHECK(check_found_piece(reply.body, request.piece));
  return true;
}

result<bool> provider_client::send(const find_data_set& request) {
  WEIR_TRY(const auto reply, query(request.url, set_path(request.set), true)); // the body lists every piece
  if (reply.status != 200 && reply.status != 404)
    return provider_error(reply, false);
  return reply.status == 200;
}

result<std::string> provider_client::send(const add_pieces& request, const eth_address& service) {
  WEIR_CHECK(check_batch(request.pieces.size(), max_pieces_per_addition));
  auto body = body_with_permission(request.permission);
  if (request.set == 0)
    body += R"(,"recordKeeper":")" + ethereum::address_text(service) + '"';
  body += R"(,"pieces":[)";
  for (const auto& piece : request.pieces) {
    const auto text = piece.text();
    body.append(R"({"pieceCid":")").append(text).append(R"(","subPieces":[{"subPieceCid":")").append(text);
    body += R"("}]},)";
  }
  body.back() = ']';
  const auto path = request.set == 0 ? "/pdp/data-sets/create-and-add" : set_path(request.set) + "/pieces";
  WEIR_TRY(const auto reply, submit("POST", request.url, path, body + '}'));
  if (reply.status != 201)
    return provider_error(reply, true);
  WEIR_TRY(auto hash, location_id(reply, request.url, submission_path(request.set)));
  if (!is_transaction_hash(hash))
    return fail(errc::protocol, "The provider's reply is invalid: its Location has no transaction hash.");
  return hash;
}

result<pull_state> provider_client::send(const pull_piece& request, const eth_address& service) {
  const auto source = checked_service_url(request.source);
  if (source.empty())
    return fail(errc::deal_rejected, "The source of the pull has no valid http or https URL.");
  const auto piece = request.piece.text();
  auto body = body_with_permission(request.permission);
  body += request.set == 0 ? R"(,"recordKeeper":")" + ethereum::address_text(service) + '"'
                           : R"(,"dataSetId":)" + std::to_string(request.set);
  body += R"(,"pieces":[)" + json::object({{"pieceCid", piece}, {"sourceUrl", source + "/piece/" + piece}}).dump();
  WEIR_TRY(const auto reply, submit("POST", request.url, pull_path, body + "]}"));
  return parse_pull_reply(reply, request.piece);
}

result<nothing> provider_client::send(const remove_pieces& request) {
  WEIR_CHECK(check_batch(request.ids.size(), max_pieces_per_large_removal));
  auto body = body_with_permission(request.permission) + R"(,"pieceIds":[)";
  for (const auto id : request.ids)
    body += std::to_string(id) + ',';
  body.back() = ']';
  const auto path = set_path(request.set) + "/pieces/" + std::to_string(request.ids.front());
  WEIR_TRY(const auto reply, submit("DELETE", request.url, path, body + '}'));
  if (reply.status / 100 != 2)
    return provider_error(reply, true);
  return nothing{};
}

result<nothing> provider_client::send(const terminate_set& request) {
  WEIR_TRY(const auto reply, submit("POST", request.url, set_path(request.set) + "/terminate",
                                    body_with_permission(request.permission) + '}'));
  if (reply.status != 202 && reply.status != 409)
    return provider_error(reply, true);
  return nothing{};
}

} // namespace weir::warm
