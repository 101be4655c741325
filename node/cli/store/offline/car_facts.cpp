#include "node/cli/store/offline/car_facts.hpp"

#include "messages/types/units.hpp"
#include "node/cli/store/offline/input.hpp"
#include "storage/blocks/pack_manifest.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::cli {

namespace {

status check_readable(const std::string& path) {
  std::error_code wrong;
  auto what = std::filesystem::status(path, wrong);
  if (path == "-" || std::filesystem::is_regular_file(what))
    return {};
  if (!std::filesystem::exists(what))
    return fail(errc::not_found, "The file does not exist.", path);
  return fail(errc::unsupported, "The path is not a regular file.", path);
}

/// The part of `data`, which lies at `offset` of the file, that is inside `range`.
bytes_view overlap(bytes_view data, std::uint64_t offset, const car_payload& range) {
  const auto clamped = [&](std::uint64_t at) { return std::clamp(at, offset, offset + data.size()) - offset; };
  return data.first(clamped(range.offset + range.size)).subspan(clamped(range.offset));
}

} // namespace

result<car_facts> read_car_facts(const std::string& path, const std::function<void(std::uint64_t done)>& done,
                                 car_graph* all) {
  WEIR_CHECK(check_readable(path));
  car_facts car;
  const auto payload = path == "-" ? car_payload{} : locate_car_payload(path).value_or({});
  car.is_v2 = payload.v2.has_value();
  commp_stream commp;
  car_parser parser{[&](const cid& id, bytes_view block, const car_position&) {
    car.graph.add_block(id, block);
    if (all != nullptr)
      all->add_block(id, block);
    return status{};
  }};
  WEIR_CHECK(each_part(path, [&](bytes_view data) -> status {
    commp.update(car.is_v2 ? overlap(data, car.size, payload) : data);
    car.size += data.size();
    if (car.good)
      car.good = parser.feed(data); // the piece CID is of interest even so
    if (done)
      done(car.size);
    return {};
  }));
  if (car.good)
    car.good = parser.finish();
  if (parser.roots())
    car.roots = *parser.roots();
  car.graph.end_car(car.roots);
  if (all != nullptr)
    all->end_car(car.roots);
  car.commp = commp.finish();
  return car;
}

status read_whole(const std::string& path, car_parser& parser) {
  WEIR_CHECK(each_part(path, [&](bytes_view data) { return parser.feed(data); }));
  return parser.finish();
}

result<std::vector<car_payload>> cars_in(const std::string& path) {
  WEIR_TRY(auto found, find_pack_segments(path));
  std::vector<car_payload> cars;
  for (const auto& s : found)
    cars.push_back({s.offset, s.size, std::nullopt});
  return cars;
}

result<car_summary> read_cars(const std::string& path, const car_parser::on_block& visit, const car_limits& limits) {
  std::error_code none;
  std::vector<car_payload> cars;
  if (std::filesystem::is_regular_file(path, none))
    if (auto found = cars_in(path))
      cars = *std::move(found);
  if (cars.size() < 2) { // the parser says what is wrong
    car_parser parser{visit, limits};
    WEIR_CHECK(read_whole(path, parser));
    return car_summary{*parser.roots(), parser.blocks(), parser.payload_size()};
  }
  car_summary all;
  for (const auto& where : cars) {
    WEIR_TRY(auto car, read_car_at(path, where, visit, limits));
    all.roots.insert(all.roots.end(), car.roots.begin(), car.roots.end());
    all.blocks += car.blocks;
    all.payload_size += car.payload_size;
  }
  return all;
}

status fit_piece_size(const parsed& given, commitment& made) {
  if (!given.has("piece-size"))
    return {};
  auto text = given.get("piece-size");
  auto size = parse_size(text);
  if (!size || !valid_piece_size(*size) || *size < made.padded_size)
    return fail(errc::usage, "--piece-size must be a power of two that is large enough for the data.", text,
                "from " + std::to_string(made.padded_size));
  made = extended_to(made, *size);
  return {};
}

} // namespace weir::cli
