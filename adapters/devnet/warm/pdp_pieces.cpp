// The routes of a warm provider that receive and serve the bytes of pieces.
#include "adapters/devnet/warm/warm_provider.hpp"
#include "adapters/http/content.hpp"
#include "adapters/json/build.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::devnet {

namespace {

constexpr std::size_t max_open_uploads = 1024;
constexpr std::uint64_t max_corrupted_range = 64 << 20;

void require_piece_size(std::uint64_t size) {
  if (size < warm::min_piece_bytes)
    throw pdp_refusal{400, "piece data is below the minimum allowed size (127 bytes)"};
  if (size > warm::max_piece_bytes)
    throw pdp_refusal{413, "piece data exceeds the maximum allowed size (1065353216 bytes)"};
}

http::response piece_cid_answer(const cid& piece) {
  return http::response::json(200, json::object({{"pieceCid", piece.text()}}).dump());
}

/// Of a CID of either version; empty for anything else.
cid shelf_key(std::string_view text) {
  const auto piece = cid::parse(text);
  return piece ? to_piece_cid_v1(*piece).value_or({}) : cid{};
}

void send_with_flipped_bit(http::exchange& x, int file, std::uint64_t size) {
  auto plan = http::plan_content(x.request(), size, "application/piece", {});
  if (plan.answer)
    return x.respond(std::move(*plan.answer));
  if (plan.length > max_corrupted_range)
    return x.respond(http::response::empty(500));
  bytes data(plan.length);
  (void)read_at(file, data, plan.offset, "piece");
  data[data.size() / 2] ^= 1;
  plan.first.length = plan.length;
  x.begin(std::move(plan.first));
  x.write(std::move(data));
  x.end();
}

} // namespace

void warm_provider::add_piece_routes() {
  route("GET", "/pdp/ping", &warm_provider::ping);
  route("POST", "/pdp/piece", &warm_provider::announce_piece);
  route("GET", "/pdp/piece", &warm_provider::find_piece);
  route("POST", "/pdp/piece/pull", &warm_provider::pull_pieces);
  route("GET", "/pdp/piece/{cid}/status", &warm_provider::indexing_status);
  route("POST", "/pdp/piece/uploads", &warm_provider::begin_stream);
  route("POST", "/pdp/piece/uploads/{upload}", &warm_provider::finish_stream);
  for (const auto* pattern : {"/pdp/piece/upload/{upload}", "/pdp/piece/uploads/{upload}"})
    routes_.add("PUT", pattern, [this](const http::exchange_ptr& x) { receive_piece(x); });
  routes_.add("GET", "/piece/{cid}", [this](const http::exchange_ptr& x) { serve_piece(x); });
}

http::response warm_provider::ping(const http::request&, const json::value&) {
  return http::response::text(200, "curio-pdp");
}

http::response warm_provider::open_upload(const cid& declared, const std::string& path) {
  if (uploads_.size() >= max_open_uploads)
    uploads_.erase(std::ranges::min_element(uploads_, {}, [](const auto& row) { return row.second.touched; }));
  const auto name = make_uuid();
  uploads_[name] = {.declared = declared, .touched = loop_.now()};
  return created_at(path + name);
}

http::response warm_provider::announce_piece(const http::request&, const json::value& body) {
  require_willing();
  const auto piece = require_piece_cid_v2(body["pieceCid"].text);
  require_piece_size(parse_piece_cid_v2(piece)->payload_size);
  const auto key = *to_piece_cid_v1(piece);
  if (!shelf_.size_of(key))
    return open_upload(piece, "/pdp/piece/upload/");
  if (!shelf_.renew_lease(key, head()))
    throw pdp_refusal{500, "Failed to process request"};
  not_added_[key] = loop_.now();
  return piece_cid_answer(piece);
}

http::response warm_provider::begin_stream(const http::request&, const json::value&) {
  require_willing();
  return open_upload({}, "/pdp/piece/uploads/");
}

void warm_provider::receive_piece(const http::exchange_ptr& x) {
  const std::string name{x->request().capture("upload")};
  auto found = uploads_.find(name);
  if (found == uploads_.end())
    return x->respond(http::response::text(404, "Upload UUID not found\n"));
  if (found->second.received)
    return x->respond(http::response::text(409, "Data has already been uploaded\n"));
  found->second.received = std::make_shared<incoming_piece>(shelf_.incoming_path(name));
  auto on_data = [this, name](bytes_view data) {
    traffic_.received += data.size();
    if (auto open = uploads_.find(name); open != uploads_.end()) {
      open->second.received->append(data);
      open->second.touched = loop_.now();
    }
  };
  auto on_end = [this, name, x](const status& read) {
    try {
      x->respond(finish_receiving(name, read));
    } catch (const pdp_refusal& refusal) {
      if (auto open = uploads_.find(name); open != uploads_.end())
        open->second = {.declared = open->second.declared}; // the client may start again
      x->respond(http::response::text(refusal.status, refusal.text + "\n"));
    }
  };
  x->read({on_data, on_end}, warm::max_piece_bytes);
}

http::response warm_provider::finish_receiving(const std::string& name, const status& read) {
  auto found = uploads_.find(name);
  if (found == uploads_.end())
    throw pdp_refusal{404, "Upload UUID not found"};
  if (!read && read.error().code == errc::too_large)
    require_piece_size(UINT64_MAX);
  auto& open = found->second;
  const auto received = open.received->finish();
  if (!read || !received)
    throw pdp_refusal{500, "Failed to store piece data"};
  require_piece_size(received->payload_size);
  open.finished = *received;
  if (!open.declared.empty())
    shelve(name, cid{open.declared});
  return http::response::empty(204);
}

http::response warm_provider::finish_stream(const http::request& request, const json::value& body) {
  auto found = uploads_.find(request.capture("upload"));
  if (found == uploads_.end() || !found->second.finished)
    throw pdp_refusal{404, "404 page not found"};
  shelve(std::string{request.capture("upload")}, require_piece_cid_v2(body["pieceCid"].text));
  return http::response::empty(200);
}

void warm_provider::shelve(const std::string& name, const cid& expected) {
  const auto& open = uploads_[name];
  const auto wanted = *parse_piece_cid_v2(expected), received = *open.finished;
  if (received.payload_size != wanted.payload_size)
    throw pdp_refusal{400, "Piece size does not match the expected size"};
  // A CID whose tree is higher than its bytes need has another root, and fails here.
  if (received.root != wanted.root)
    throw pdp_refusal{400, "Computed hash does not match expected hash"};
  if (!shelf_.take(*open.received, received, head()))
    throw pdp_refusal{500, "Failed to process piece upload"};
  not_added_[piece_cid_v1(received.root)] = loop_.now();
  ++uploads_done_;
  uploads_.erase(name);
}

http::response warm_provider::find_piece(const http::request& request, const json::value&) {
  const auto piece = require_piece_cid_v2(request.params.get("pieceCid").value_or(""));
  if (is("parking") || !shelf_.size_of(*to_piece_cid_v1(piece)))
    throw pdp_refusal{404, "404 page not found"};
  return piece_cid_answer(piece);
}

http::response warm_provider::indexing_status(const http::request& request, const json::value&) {
  const auto key = shelf_key(request.capture("cid"));
  if (key.empty())
    throw pdp_refusal{400, "Invalid pieceCid format"};
  if (is("parking") || !shelf_.size_of(key))
    throw pdp_refusal{404, "Piece not found or does not belong to service"};
  const bool indexed = pieces_on_chain(true).contains(key);
  return http::response::json(200, json::object({{"pieceCid", std::string{request.capture("cid")}},
                                                 {"status", indexed ? "retrieved" : "pending"},
                                                 {"indexed", indexed},
                                                 {"adCreated", indexed},
                                                 {"advertised", indexed},
                                                 {"retrieved", indexed}})
                                       .dump());
}

void warm_provider::serve_piece(const http::exchange_ptr& x) {
  const auto key = shelf_key(x->request().capture("cid"));
  const auto size = shelf_.size_of(key);
  if (!size || !is("serve"))
    return x->respond(http::response::text(key.empty() ? 400 : 404, "piece not found\n"));
  auto file = open_descriptor(shelf_.path_of(key), O_RDONLY);
  if (!file)
    return x->respond(http::response::text(500, "server error getting content\n"));
  if (x->request().verb == http::method::get && x->request().fields.get("User-Agent") != pull_user_agent)
    traffic_.served += http::plan_content(x->request(), *size, "application/piece", {}).length;
  if (is("corrupt-retrieval"))
    return send_with_flipped_bit(*x, file->get(), *size);
  http::content piece;
  piece.type = "application/piece";
  piece.file = loop::owned_fd{file->release()};
  piece.size = *size;
  http::respond_content(*x, std::move(piece));
}

} // namespace weir::devnet
