#include "actors/datasets/piece_list_requests.hpp"

#include "actors/model/datasets/piece_lists.hpp"
#include "actors/support/service/service.hpp"

namespace weir::datasets {

namespace {

result<served_piece_list> summarize_piece_list(const records::reader& state, const piece_list& list) {
  WEIR_TRY(const auto pieces, pieces_of(state, list));
  served_piece_list summary{list.path(), pieces.size()};
  for (const auto& car : pieces)
    summary.size += car.piece_size;
  return summary;
}

task<served_piece_list> start_serving(const request_context& c, const serve_piece_list_request& q) {
  WEIR_CO_TRY(const auto set, visible_dataset(c.who, *c.newest(), q.id));
  piece_list list;
  const auto build = [&](const records::reader& newest) { return serve_piece_list(newest, set.id, list); };
  WEIR_AWAIT_CHECK(c.commit(build));
  const auto summarize = [state = c.newest(), list] { return summarize_piece_list(*state, list); };
  WEIR_AWAIT(auto summary, c.run_blocking(pool_lane::read, summarize));
  co_return summary;
}

task<nothing> stop_serving(const request_context& c, const withdraw_piece_lists_request& q) {
  WEIR_TRY(const auto set, visible_dataset(c.who, *c.newest(), q.id));
  return c.commit([id = set.id](const records::reader& newest) { return withdraw_piece_lists(newest, id); });
}

} // namespace

void served_piece_list::describe(schema::builder& f) {
  f.named("ServedPieceList");
  f("url", url, "Of the list, on the pieces listener of this node.");
  f("path", path, "The path of that URL.");
  f("pieces", pieces);
  f("size", size, "The sum of the padded pieces, which a deal pays for.");
}

void serve_piece_list_requests(service& datasets) {
  datasets.serve(&start_serving);
  datasets.serve(&stop_serving);
}

} // namespace weir::datasets
