#include "node/api/streams/piece_lists.hpp"

#include "actors/datasets/dataset_requests.hpp"
#include "actors/model/datasets/piece_lists.hpp"
#include "adapters/json/writer.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/types/units.hpp"
#include "node/api/streams/dataset_downloads.hpp"
#include "node/config/singularity.hpp"

namespace weir::api {

namespace piece_list_ops {

/// The client wants exactly one piece of the type `dag`, so the other CARs of a large index count as data. It only
/// compares the two ids between the pieces. A provider requests /piece/ and `storagePath` without `.car`.
result<std::string> list_as_json(const records::reader& state, const datasets::piece_list& list) {
  WEIR_TRY(const auto pieces, datasets::pieces_of(state, list));
  json::writer w;
  w.begin_array().begin_object().member("attachmentId", 1).key("pieces").begin_array();
  for (const auto& car : pieces) {
    w.begin_object().member("pieceType", &car == &pieces.back() ? "dag" : "data");
    w.member("pieceCid", car.place.piece.text()).member("pieceSize", car.piece_size);
    w.member("rootCid", car.place.root.text());
    w.member("fileSize", datasets::download_size(car.place.length, car.piece_size));
    w.member("storagePath", car.place.piece.text() + ".car");
    w.member("preparationId", 1).member("attachmentId", 1).end_object();
  }
  return w.end_array().end_object().end_array().take() + "\n";
}

http::response as_response(const result<std::string>& text) {
  return text ? http::response::json(200, *text) : http::response::problem(text.error());
}

status show(const http_call& c, const datasets::dataset_request& q) {
  WEIR_TRY(const auto set, datasets::visible_dataset(c.who, *c.newest(), q.id));
  const auto read = [state = c.newest(), id = set.id]() -> result<std::string> {
    WEIR_TRY(const auto list, datasets::current_piece_list(*state, id));
    return list_as_json(*state, list);
  };
  c.run_blocking(pool_lane::read, read).then([c](const result<std::string>& text) {
    text ? c.respond(as_response(text)) : c.fail(text.error());
  });
  return {};
}

/// Requests without a token share one owner's part of the lane.
blocking_job anonymous_read() {
  return {pool_lane::read, owner_id{"pieces/"}};
}

struct hosted_list_request {
  std::string dataset;
  std::uint32_t scan = 0;
  void describe(schema::builder& f) {
    f("dataset", dataset, "The id of the data set.");
    f("scan", scan, "The scan that the list describes.");
  }
};

} // namespace piece_list_ops

void host_piece_list(services& node, const http::exchange_ptr& x) {
  const auto read = [state = node.newest(), id = std::string{x->request().capture("dataset")},
                     scan = parse_number(x->request().capture("scan")),
                     enabled = is_service_enabled(node.options, "http_hosting_service")]() -> result<std::string> {
    WEIR_CHECK(require_enabled(enabled, "http_hosting_service"));
    WEIR_TRY(const auto lists, datasets::piece_lists_of(*state, id));
    for (const auto& list : lists)
      if (scan && list.scan == *scan)
        return piece_list_ops::list_as_json(*state, list);
    return fail(errc::not_found, "This node serves no such piece list.");
  };
  node.actors.pool->run(node.self, piece_list_ops::anonymous_read(), read).then([x](const result<std::string>& text) {
    x->respond(piece_list_ops::as_response(text));
  });
}

void host_listed_piece(services& node, const http::exchange_ptr& x, const cid& piece_id,
                       std::function<void()> not_listed) {
  if (!is_service_enabled(node.options, "http_hosting_service"))
    return not_listed();
  const auto find = [state = node.newest(), piece_id] { return datasets::find_listed_piece(*state, piece_id); };
  node.actors.pool->run(node.self, piece_list_ops::anonymous_read(), find)
      .then([&node, x, not_listed = std::move(not_listed)](const result<std::optional<datasets::replica>>& car) {
        if (!car)
          return x->respond(http::response::problem(car.error()));
        *car ? send_padded_car(node, x, (*car)->place) : not_listed();
      });
}

operations piece_list_operations() {
  return {
      define<piece_list_ops::show>(
          "datasets.pieceList.get", "GET /datasets/{id}/piece-list", allow::reader,
          "Export the piece list of a data set for Filecoin's Cold Storage.",
          {.description = "It is the manifest that the PoRep market's client reads.", .produces = "application/json"}),
      make_operation("pieces.pieceList", "GET /piece-list/{dataset}/{scan}", allow::anyone,
                     "Download a piece list that a data set serves.",
                     {.produces = "application/json", .prefix = "", .listener = "pieces"},
                     schema::type_of<piece_list_ops::hosted_list_request>(), nullptr, nullptr),
  };
}

} // namespace weir::api
