#pragma once
// What tools read blocks from: a CAR, a pipe with one, a piece with several, or a
// folder of CARs that belong together, as `car create -o DIR` makes them.
#include "node/cli/context.hpp"
#include "storage/car/car_file.hpp"
#include "storage/car/car_graph.hpp"

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

namespace weir::cli {

/// Each block is checked when it is read.
struct opened_cars {
  std::unique_ptr<block_source> blocks;
  car_graph graph;
  std::vector<error> damage; ///< the first problem of each damaged file; its intact blocks can still be read
};

/// Warns of each damaged file. Standard input ("-") and pipes are copied to a file without a name in `waiting`.
result<opened_cars> open_cars(context& c, const std::string& path, const std::filesystem::path& waiting);

/// Adds a file's blocks to the graph as one CAR. Returns the error of the first block that could not be read.
status add_to_graph(const car_index& index, block_source& blocks, car_graph& graph);

/// The CID of --root; empty without that option.
result<cid> root_option(const context& c);
/// The root that --root names or that the blocks determine. Warns of a wrong header and of blocks that are left out.
result<cid> root_of(context& c, const opened_cars& cars);

/// A CAR below a folder: where it is, and its name in the folder.
struct found_car {
  std::string path, name;
};
/// Finds the files, and links to files, whose names end in .car in any letter case. Sorted by path.
result<std::vector<found_car>> cars_below(const std::string& folder);

} // namespace weir::cli
