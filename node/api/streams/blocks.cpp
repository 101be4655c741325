#include "node/api/streams/blocks.hpp"

#include "node/api/core/routes.hpp"
#include "node/api/streams/body_import.hpp"
#include "node/api/streams/upload_pump.hpp"
#include "node/operations/dag/caller_blocks.hpp"
#include "node/operations/dag/codecs.hpp"
#include "storage/hash/block_cid.hpp"

namespace weir::api {

namespace block_ops {

struct import_request {
  bool is_public = false;
  void describe(schema::builder& f) { f("public", is_public, "Serve the blocks to any peer."); }
  import_mode mode() const { return is_public ? import_mode::public_blocks : import_mode::private_blocks; }
};

struct put_request : import_request {
  std::string codec = "raw", hash = "sha2-256";
  void describe(schema::builder& f) {
    f("codec", codec, "The codec of the CID. The default is raw.").one_of("raw dag-pb dag-cbor dag-json cbor json");
    f("hash", hash, "The default is sha2-256.").one_of("sha2-256 sha2-512 sha3-256 blake2b-256 blake3");
    import_request::describe(f);
  }
};

struct stored_block {
  weir::cid cid;
  std::uint64_t size = 0;
  void describe(schema::builder& f) {
    f("cid", cid);
    f("size", size);
  }
};

task<stored_block> put(const http_call& c, const put_request& q) {
  cid_format format;
  WEIR_CO_TRY(format.codec, parse_codec(q.codec));
  WEIR_CO_TRY(format.hash, parse_hash(q.hash));
  WEIR_AWAIT(auto body, collect_body(c, c.x, max_block_size));
  const block_import blocks{c, q.mode()};
  const auto made = std::make_shared<stored_block>(stored_block{{}, body.size()});
  auto step = [&sink = blocks.sink(), format, body = std::move(body), made]() -> status {
    WEIR_TRY(made->cid, cid_of(format, as_bytes(body)));
    return sink.put(made->cid, as_bytes(body));
  };
  WEIR_AWAIT_CHECK(blocks.run(std::move(step), true));
  co_return *made;
}

struct imported_car {
  std::vector<cid> roots;
  std::uint64_t blocks = 0, size = 0;
  void describe(schema::builder& f) {
    f("roots", roots, "The roots that the header names.");
    f("blocks", blocks);
    f("bytes", size);
  }
};

task<imported_car> import_car(const http_call& c, const import_request& q) {
  const auto blocks = std::make_shared<block_import>(c, q.mode());
  const auto car = std::make_shared<car_decoder>(blocks->sink());
  return import_body(c, blocks, car).map([car](nothing) {
    return imported_car{car->roots, car->blocks, car->block_bytes};
  });
}

struct get_request {
  weir::cid cid;
  void describe(schema::builder& f) { f("cid", cid, "The CID of any block that you can read.").required(); }
};

task<nothing> get(const http_call& c, const get_request& q) {
  const auto block = std::make_shared<bytes>();
  auto read = [block, id = q.cid](caller_blocks& blocks) { return blocks.get(id, *block); };
  WEIR_AWAIT_CHECK(std::make_shared<caller_blocks>(c)->run(c, read));
  c.respond({200,
             {{"Content-Type", std::string{octet_stream}},
              {"Content-Disposition", "attachment"},
              {"X-Content-Type-Options", "nosniff"},
              {"Cross-Origin-Resource-Policy", "same-origin"}},
             std::move(*block)});
  co_return nothing{};
}

} // namespace block_ops

operations block_stream_operations() {
  constexpr std::string_view lifetime =
      "Unpinned blocks stay until the next garbage collection. Pin a root to keep them.";
  return {
      define<block_ops::put>("blocks.put", "POST /blocks", allow::writer, "Store one block of at most 2 MiB, unpinned.",
                             {.status = 201, .description = lifetime, .consumes = octet_stream}),
      define<block_ops::import_car>("blocks.import", "POST /blocks/car", allow::writer,
                                    "Store the blocks of a CAR, unpinned. Its DAGs may be incomplete.",
                                    {.status = 201, .description = lifetime, .consumes = octet_stream}),
      define<block_ops::get>("blocks.get", "GET /blocks/{cid}", allow::reader, "Download one block.",
                             {.produces = octet_stream}),
  };
}

} // namespace weir::api
