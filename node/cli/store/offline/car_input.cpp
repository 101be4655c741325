#include "node/cli/store/offline/car_input.hpp"

#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/offline/input.hpp"
#include "storage/car/car_salvage.hpp"
#include "storage/car/car_set.hpp"
#include "storage/frames/seek_table.hpp"
#include "storage/import/named_source.hpp"

#include <algorithm>

#include <fcntl.h>
#include <strings.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

/// Copies a stream into a file that disappears when its last descriptor is closed.
result<file_descriptor> spool_stream(const std::string& path, const fs::path& folder) {
  const auto name = folder / unfinished_name();
  WEIR_TRY(auto file, open_descriptor(name, O_RDWR | O_CREAT | O_EXCL, 0600));
  WEIR_CHECK(remove_file(name));
  WEIR_CHECK(each_part(path, [&](bytes_view data) { return write_all(file.get(), data, folder); }));
  return file;
}

error damage_in(const std::string& name, const error& e) {
  return fail(e.code, name + " is damaged: " + e.message, e.value.starts_with("/proc/self/") ? "" : e.value);
}

/// A search for blocks would find only those that did not shrink, and report the others as lost.
status refuse_compressed_car(const found_car& found) {
  WEIR_TRY(const auto file, open_descriptor(found.path, O_RDONLY));
  bytes head(sizeof(std::uint32_t));
  if (read_at(file.get(), head, 0, found.path) && encrypted::begins_with_frame(head))
    return fail(errc::unsupported, "The file is compressed. Write its CAR with `zstd -dc FILE`, and use that.",
                found.name);
  return {};
}

result<std::unique_ptr<car_file>> open_one_car(const found_car& found, opened_cars& cars) {
  WEIR_CHECK(refuse_compressed_car(found));
  WEIR_TRY(auto car, salvage_car(found.path));
  WEIR_TRY(auto file, car_file::open_indexed(found.path, car.index));
  const auto added = add_to_graph(car.index, *file, cars.graph);
  if (const auto& problem = car.damage ? added : car.damage; !problem)
    cars.damage.push_back(damage_in(found.name, problem.error()));
  return file;
}

status open_car_folder(const std::string& folder, opened_cars& cars) {
  WEIR_TRY(auto found, cars_below(folder));
  if (found.empty())
    return fail(errc::not_found, "No .car file was found.", folder);
  std::vector<std::unique_ptr<car_file>> files;
  for (const auto& car : found) {
    if (auto file = open_one_car(car, cars))
      files.push_back(*std::move(file));
    else
      cars.damage.push_back(damage_in(car.name, file.error()));
  }
  if (files.empty())
    return cars.damage.front();
  cars.blocks = std::make_unique<car_set>(std::move(files));
  return {};
}

} // namespace

status add_to_graph(const car_index& index, block_source& blocks, car_graph& graph) {
  status first_error;
  bytes block;
  for (const auto& entry : index.entries) {
    block.clear();
    const bool skip_bytes = entry.id.codec() == codec::raw && entry.id.hash_code() != hash_code::identity; // no links
    if (auto got = skip_bytes ? status{} : blocks.get(entry.id, block))
      graph.add_block(entry.id, block);
    else if (first_error)
      first_error = got;
  }
  graph.end_car(index.roots);
  return first_error;
}

result<opened_cars> open_cars(context& c, const std::string& path, const fs::path& waiting) {
  opened_cars cars;
  WEIR_TRY(auto source, (path == "-" ? named_source{path, false, true} : resolve_source(path)));
  if (source.is_stream) {
    WEIR_TRY(auto copy, spool_stream(path, waiting));
    WEIR_TRY(cars.blocks, open_one_car({"/proc/self/fd/" + std::to_string(copy.get()), "The input"}, cars));
  } else if (std::error_code unknown; fs::is_directory(path, unknown)) {
    WEIR_CHECK(open_car_folder(path, cars));
  } else {
    WEIR_TRY(cars.blocks, open_one_car({path, path}, cars));
  }
  for (const auto& problem : cars.damage)
    c.note(to_string(problem));
  return cars;
}

result<cid> root_option(const context& c) {
  return c.given().has("root") ? cid::parse(c.given().get("root")) : cid{};
}

result<cid> root_of(context& c, const opened_cars& cars) {
  WEIR_TRY(auto wanted, root_option(c));
  WEIR_TRY(auto choice, cars.graph.select_root(*cars.blocks, wanted));
  for (const auto& warning : choice.warnings)
    c.note(warning);
  return choice.root;
}

result<std::vector<found_car>> cars_below(const std::string& folder) {
  std::vector<fs::path> paths;
  std::error_code code;
  for (fs::recursive_directory_iterator at{folder, code}, end; !code && at != end; at.increment(code)) {
    std::error_code dangling; // such a link is listed, so that opening it reports the problem
    if (::strcasecmp(at->path().extension().c_str(), ".car") == 0 && (at->is_regular_file(dangling) || dangling))
      paths.push_back(at->path());
  }
  if (code)
    return os_error(code.value(), "This folder, or one inside it, cannot be read", folder);
  std::sort(paths.begin(), paths.end());
  std::vector<found_car> out;
  out.reserve(paths.size());
  for (const auto& path : paths)
    out.push_back({path.string(), path.lexically_relative(folder).string()});
  return out;
}

} // namespace weir::cli
