#include "storage/car/car_salvage.hpp"

#include "storage/blocks/frame_search.hpp"
#include "storage/blocks/pack_manifest.hpp"
#include "storage/car/car_header.hpp"

#include <fcntl.h>

namespace weir {

namespace {

/// Scans every CAR of the file, of which a piece has several. A damaged one does not stop the others.
status scan_segments(const std::filesystem::path& path, car_index& index) {
  WEIR_TRY(auto segments, find_pack_segments(path));
  status first_error;
  for (const auto& segment : segments) {
    auto roots = scan_car(path, {segment.offset, segment.size, std::nullopt}, [&](const car_entry& entry) {
      index.entries.push_back(entry);
      return status{};
    });
    if (roots)
      index.roots.insert(index.roots.end(), roots->begin(), roots->end());
    else if (first_error)
      first_error = roots.error();
  }
  return first_error;
}

} // namespace

result<car_index> search_car(const std::filesystem::path& path) {
  WEIR_TRY(auto fd, open_descriptor(path, O_RDONLY));
  car_index index;
  bytes front(2 * max_car_header);
  WEIR_TRY(auto size, read_at(fd.get(), front, 0, path));
  car_parser header{[](const cid&, bytes_view, const car_position&) { return status{}; }, {.verify = false}};
  (void)header.feed(bytes_view{front}.first(size)); // the roots stay available after a later error
  index.roots = header.roots().value_or(std::vector<cid>{});
  WEIR_CHECK(search_frames(fd.get(), path, 0, UINT64_MAX / 2, [&](const found_frame& frame) {
    if (frame.state == frame_state::good || frame.state == frame_state::misled)
      index.entries.push_back({frame.id, frame.at.offset, frame.at.size});
    return status{};
  }));
  return index;
}

result<salvaged_car> salvage_car(const std::filesystem::path& path) {
  salvaged_car car;
  car.damage = scan_segments(path, car.index);
  if (car.damage)
    return car;
  WEIR_TRY(auto found, search_car(path));
  if (found.entries.empty())
    return car.damage.error();
  car.index.entries = std::move(found.entries);
  car.index.roots.insert(car.index.roots.begin(), found.roots.begin(), found.roots.end());
  return car;
}

} // namespace weir
