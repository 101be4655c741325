#include "adapters/devnet/indexer.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/varint.hpp"
#include "storage/car/car_salvage.hpp"
#include "storage/filecoin/chain_hash.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <set>

namespace weir::devnet {

namespace {

constexpr std::uint64_t graphsync_transport = 0x0910, gateway_transport = 0x0920;
constexpr std::size_t max_gateway_car = 64 << 20;
constexpr std::string_view ndjson_type = "application/x-ndjson", raw_block_type = "application/vnd.ipld.raw",
                           car_media_type = "application/vnd.ipld.car";

bool accepts_type(const http::request& request, std::string_view type) {
  return request.header("Accept").value_or("").find(type) != std::string_view::npos;
}

http::response typed_response(std::string_view type, http::owned_bytes body) {
  http::response out;
  out.fields.add("Content-Type", std::string{type});
  out.body = std::move(body);
  return out;
}

/// One item a line, or the document that `wrap` makes of the list. No item is a 404.
http::response found_items(const json::value& list, bool ndjson, const std::function<json::value()>& wrap) {
  if (list.items.empty())
    return http::response::text(404, "\n");
  if (!ndjson)
    return http::response::json(200, wrap().dump());
  std::string lines;
  for (const auto& item : list.items)
    lines += item.dump() + "\n";
  return typed_response(ndjson_type, std::move(lines));
}

bytes gateway_metadata() {
  bytes out;
  put_varint(out, gateway_transport);
  put_varint(out, 0); // the length of its payload
  return out;
}

bytes graphsync_metadata(const active_deal& deal) {
  bytes code;
  put_varint(code, graphsync_transport);
  filecoin::cbor_writer out;
  out.raw(code);
  out.map(3);
  out.text("PieceCID");
  out.link(deal.piece);
  out.text("VerifiedDeal");
  out.boolean(deal.verified);
  out.text("FastRetrieval");
  out.boolean(deal.unsealed);
  return out.take();
}

/// The identity multihash of an ed25519 key that nobody holds.
std::string warm_peer_id(std::uint64_t provider) {
  bytes id{0x00, 0x24, 0x08, 0x01, 0x12, 0x20};
  const auto key = filecoin::blake2b_256(as_bytes(contracts::provider_name(provider)));
  id.insert(id.end(), key.begin(), key.end());
  return filecoin::peer_id_text(id);
}

result<cid> parse_multihash_text(std::string_view text) {
  for (const auto& hash : {base_decode(multibase::base58btc, text).value_or({}), from_hex(text).value_or(bytes{})}) {
    bytes encoded{1, static_cast<std::uint8_t>(codec::raw)};
    encoded.insert(encoded.end(), hash.begin(), hash.end());
    if (auto id = cid::from_bytes(encoded))
      return id;
  }
  return fail(errc::malformed);
}

} // namespace

struct indexer::record {
  std::string peer, address, protocol;
  bytes context, metadata;
};

/// The blocks in the pieces that one provider serves.
class indexer::provider_blocks final : public block_source {
public:
  explicit provider_blocks(std::vector<car_file*> pieces) : pieces_{std::move(pieces)} { std::erase(pieces_, nullptr); }

private:
  status read(const cid& id, bytes& out) override {
    for (auto* piece : pieces_)
      if (piece->get(id, out))
        return {};
    return block_not_found(id);
  }

  std::vector<car_file*> pieces_;
};

void indexer::stop() {
  thread_.stop();
  loop_.run([this] {
    for (const auto& [number, x] : std::exchange(waiting_, {}))
      x->abort();
  });
}

void indexer::answer(const http::exchange_ptr& x, std::function<http::response()> compute) {
  auto number = ++requests_;
  bool posted = thread_.post([this, number, compute = std::move(compute), indexed = indexed_warm_pieces()] {
    warm_pieces_ = indexed;
    forget_ended_pieces();
    loop_.wake([this, number, response = compute()]() mutable {
      if (auto waiting = waiting_.extract(number))
        waiting.mapped()->respond(std::move(response));
    });
  });
  if (posted)
    waiting_[number] = x;
  else
    x->respond(http::response::empty(429));
}

std::vector<indexer::warm_piece> indexer::indexed_warm_pieces() const {
  std::vector<warm_piece> out;
  for (const auto& holder : warm_->providers())
    for (const auto& piece : holder->pieces_on_chain(true))
      out.push_back({holder->id(), holder->url(), piece, holder->shelf().path_of(piece)});
  return out;
}

/// Curio's indexer follows the frames of a CAR, or of each CAR of an aggregate, and announces nothing after an error.
car_file* indexer::blocks_of(const warm_piece& held) {
  return blocks_of(held.piece, held.path, false);
}

car_file* indexer::blocks_of(const cid& piece, const std::filesystem::path& path, bool accepts_damage) {
  auto& blocks = pieces_[piece];
  if (!blocks)
    if (auto found = salvage_car(path); found && (accepts_damage || found->damage))
      if (auto opened = car_file::open_indexed(path, found->index))
        blocks = *std::move(opened);
  return blocks.get();
}

void indexer::forget_ended_pieces() {
  std::set<cid> active;
  for (const auto& holder : providers_)
    for (const auto& deal : holder->active_deals())
      active.insert(deal.piece);
  for (const auto& held : warm_pieces_)
    active.insert(held.piece);
  std::erase_if(pieces_, [&](const auto& entry) { return !active.contains(entry.first); });
}

std::vector<indexer::record> indexer::find(const cid& block) {
  std::vector<record> out;
  if (block.hash_code() == hash_code::identity)
    return out;
  for (const auto& holder : providers_) {
    auto at = holder->addresses();
    for (const auto& deal : holder->active_deals()) {
      auto* blocks = deal.announce ? blocks_of(deal.piece, holder->piece_path(deal.piece)) : nullptr;
      if (!blocks || !blocks->size_of(block))
        continue;
      if (!at.swarm.empty())
        out.push_back(
            {at.peer, at.swarm, "transport-graphsync-filecoinv1", to_bytes(deal.id), graphsync_metadata(deal)});
      out.push_back({at.peer, at.http, "transport-ipfs-gateway-http", to_bytes(deal.id), gateway_metadata()});
    }
  }
  for (const auto& held : warm_pieces_)
    if (auto* blocks = blocks_of(held); blocks && blocks->size_of(block))
      out.push_back({warm_peer_id(held.provider),
                     "/ip4/127.0.0.1/tcp/" + held.url.substr(held.url.rfind(':') + 1) + "/http",
                     "transport-ipfs-gateway-http", to_bytes(held.piece.data()), gateway_metadata()});
  return out;
}

void indexer::add_routes(http::router& routes) {
  auto find_api = [this](const http::exchange_ptr& x, const result<cid>& block, const char* refusal) {
    if (!block)
      return x->respond(http::response::text(400, refusal));
    answer(x, [this, id = *block, ndjson = accepts_type(x->request(), ndjson_type)] {
      auto results = json::array();
      for (const auto& found : find(id))
        results.items.push_back(
            json::object({{"ContextID", base64_encode(found.context)},
                          {"Metadata", base64_encode(found.metadata)},
                          {"Provider", json::object({{"ID", found.peer}, {"Addrs", json::array({found.address})}})}}));
      return found_items(results, ndjson, [&] {
        auto result = json::object({{"Multihash", base64_encode(id.multihash())}, {"ProviderResults", results}});
        return json::object({{"MultihashResults", json::array({result})}});
      });
    });
  };
  routes.add("GET", "/cid/{cid}", [find_api](const http::exchange_ptr& x) {
    find_api(x, cid::parse(x->request().capture("cid")), "invalid cid\n");
  });
  routes.add("GET", "/multihash/{hash}", [find_api](const http::exchange_ptr& x) {
    find_api(x, parse_multihash_text(x->request().capture("hash")), "invalid multihash\n");
  });
  routes.add("GET", "/routing/v1/providers/{cid}", [this](const http::exchange_ptr& x) {
    const auto& request = x->request();
    auto block = cid::parse(request.capture("cid"));
    if (!block)
      return x->respond(http::response::text(400, "invalid cid\n"));
    answer(x, [this, id = *block, ndjson = accepts_type(request, ndjson_type),
               filter = std::string{request.params.get("filter-protocols").value_or("")}] {
      auto peers = json::array();
      std::set<std::pair<std::string, bytes>> listed;
      for (const auto& found : find(id))
        if ((filter.empty() || ("," + filter + ",").find("," + found.protocol + ",") != std::string::npos)
            && listed.emplace(found.peer, found.metadata).second)
          peers.items.push_back(json::object({{"Schema", "peer"},
                                              {"ID", found.peer},
                                              {"Addrs", json::array({found.address})},
                                              {"Protocols", json::array({found.protocol})},
                                              {found.protocol.c_str(), base64_encode(found.metadata)}}));
      return found_items(peers, ndjson, [&] { return json::object({{"Providers", peers}}); });
    });
  });
}

void indexer::serve_blocks(const provider& holder, const http::exchange_ptr& x) {
  auto pieces = [this, &holder] {
    std::vector<car_file*> served;
    for (const auto& deal : holder.active_deals())
      if (holder.serves(deal.piece))
        served.push_back(blocks_of(deal.piece, holder.piece_path(deal.piece)));
    return served;
  };
  serve_from(pieces, holder.now().corrupt_retrieval, x);
}

void indexer::serve_blocks(const warm_provider& holder, const http::exchange_ptr& x) {
  auto pieces = [this, id = holder.id(), serves = holder.is("serve")] {
    std::vector<car_file*> served;
    for (const auto& held : warm_pieces_)
      if (serves && held.provider == id)
        served.push_back(blocks_of(held));
    return served;
  };
  serve_from(pieces, holder.is("corrupt-retrieval"), x);
}

void indexer::serve_from(std::function<std::vector<car_file*>()> pieces, bool corrupt, const http::exchange_ptr& x) {
  const auto& request = x->request();
  auto root = cid::parse(request.capture("cid"));
  auto format = request.params.get("format").value_or(accepts_type(request, raw_block_type)   ? "raw"
                                                      : accepts_type(request, car_media_type) ? "car"
                                                                                              : "");
  auto scope = request.params.get("dag-scope").value_or("all");
  if (!root || (format != "raw" && format != "car") || (scope != "all" && scope != "block"))
    return x->respond(
        http::response::text(400, "The request needs a CID, the format raw or car, and the dag-scope all or block.\n"));
  answer(x, [pieces = std::move(pieces), corrupt, id = *root, raw = format == "raw", whole = scope == "all"] {
    provider_blocks source{pieces()};
    auto block = source.get(id);
    if (!block)
      return http::response::text(404, "block not found\n");
    if (corrupt && !block->empty())
      block->back() ^= 1;
    if (raw)
      return typed_response(raw_block_type, *std::move(block));
    bytes car;
    car_writer out{[&car](bytes_view part) -> status {
      if (car.size() + part.size() > max_gateway_car)
        return fail(errc::too_large, "The devnet's providers send CARs of at most 64 MiB. Request raw blocks.");
      car.insert(car.end(), part.begin(), part.end());
      return {};
    }};
    auto written = whole ? write_car(id, source, out) : out.start({id});
    if (written && !whole)
      written = out.append(id, *block);
    if (!written)
      return http::response::problem(written.error());
    return typed_response("application/vnd.ipld.car; version=1; order=dfs; dups=n", std::move(car));
  });
}

} // namespace weir::devnet
