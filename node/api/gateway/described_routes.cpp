// Describes the routes of the gateway and the piece listener for the OpenAPI document and the API reference. Their
// parameters follow outside specifications, so those listeners parse them.
#include "node/api/core/routes.hpp"

namespace weir::api {

namespace {

template <bool IsName, bool HasPath>
struct gateway_request {
  std::string root, path, format, scope, bytes, dups, order, version, filename, download;
  void describe(schema::builder& f) {
    if (IsName)
      f("name", root, "An IPNS name or a DNSLink domain.");
    else
      f("cid", root, "A CID that is public or that the caller keeps, or a block below one.");
    f("format", format, "The response format; the Accept header can name it too.")
        .one_of(IsName && !HasPath ? "raw car tar json cbor dag-json dag-cbor ipns-record"
                                   : "raw car tar json cbor dag-json dag-cbor");
    f("dag-scope", scope, "How much of the DAG a CAR holds.").one_of("all entity block");
    f("entity-bytes", bytes, "The byte range that a CAR of a file covers, as FROM:TO.");
    f("car-dups", dups, "Whether a CAR repeats a block each time that it is linked to.").one_of("y n");
    f("car-order", order, "The order of a CAR's blocks, which is always depth first.").one_of("dfs unk");
    f("car-version", version, "The version of a CAR.").one_of("1");
    f("filename", filename, "The file name to suggest.");
    f("download", download, "Send the file as an attachment.").one_of("true false");
    if (HasPath)
      f("path", path, "The path inside the DAG.");
  }
};

struct piece_download_request {
  std::string cid;
  void describe(schema::builder& f) { f("cid", cid, "Piece CID."); }
};

} // namespace

operations other_listener_operations() {
  constexpr operation_details gateway{.produces = "*/*", .prefix = "", .listener = "gateway"};
  return {
      make_operation("gateway.root", "GET /ipfs/{cid}", allow::reader, "Read a CID as an IPFS gateway serves it.",
                     gateway, schema::type_of<gateway_request<false, false>>(), nullptr, nullptr),
      make_operation("gateway.path", "GET /ipfs/{cid}/{path*}", allow::reader, "Read a path inside a CID.", gateway,
                     schema::type_of<gateway_request<false, true>>(), nullptr, nullptr),
      make_operation("gateway.name", "GET /ipns/{name}", allow::reader, "Read what a name points to, or its record.",
                     gateway, schema::type_of<gateway_request<true, false>>(), nullptr, nullptr),
      make_operation("gateway.name.path", "GET /ipns/{name}/{path*}", allow::reader, "Read a path below a name.",
                     gateway, schema::type_of<gateway_request<true, true>>(), nullptr, nullptr),
      make_operation("pieces.download", "GET /piece/{cid}", allow::anyone, "Download a piece, as a provider does.",
                     {.description = "Needs the transfer token of a deal for this piece, unless the piece is on a "
                                     "piece list that a data set serves. Supports Range.",
                      .produces = "application/piece",
                      .prefix = "",
                      .listener = "pieces"},
                     schema::type_of<piece_download_request>(), nullptr, nullptr),
  };
}

} // namespace weir::api
