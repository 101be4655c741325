#include "actors/model/pieces/dense_plan.hpp"

#include "storage/car/car_header.hpp"
#include "storage/filecoin/cbor.hpp"
#include "storage/pieces/car_spacer.hpp"

#include <algorithm>

namespace weir {

namespace {

planned_segment join_with_spacers(planned_piece segments) {
  if (segments.size() == 1)
    return std::move(segments[0]);
  planned_segment joined;
  for (auto& s : segments) {
    joined.car_size += s.car_size - car_header(s.roots()).size() + car_spacer_size;
    if (!s.blocks.empty()) // an estimate has only sizes
      s.blocks[0].follows_spacer = true;
    std::ranges::move(s.contents, std::back_inserter(joined.contents));
    std::ranges::move(s.blocks, std::back_inserter(joined.blocks));
    s = {};
  }
  joined.car_size += car_header(joined.roots()).size();
  return joined;
}

} // namespace

std::vector<planned_piece> fill_dense_pieces(std::vector<planned_segment> segments, const piece_options& options) {
  const auto room = std::min(unpadded_size_of(options.max_piece), max_shared_car);
  std::vector<planned_piece> pieces;
  planned_piece shared;
  std::uint64_t size = 0, headers = 0; // upper bounds: one header is shorter than those that it replaces
  const auto close = [&] {
    if (!shared.empty())
      pieces.emplace_back().push_back(join_with_spacers(std::exchange(shared, {})));
    size = headers = 0;
  };
  for (auto& s : segments) {
    const auto more = s.car_size + car_spacer_size;
    if (more > room || (!s.contents.empty() && s.contents[0].parts > 1)) {
      pieces.emplace_back().push_back(std::move(s));
      continue;
    }
    const auto header = car_header(s.roots()).size();
    if (size + more > room || headers + header > max_car_header || shared.size() == filecoin::cbor_max_elements)
      close();
    size += more;
    headers += header;
    shared.push_back(std::move(s));
  }
  close();
  return pieces;
}

} // namespace weir
