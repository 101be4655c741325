#pragma once
// What a deal says of a CAR file, out of one pass over its bytes.
#include "messages/types/cid.hpp"
#include "node/cli/options.hpp"
#include "storage/car/car_file.hpp"
#include "storage/car/car_graph.hpp"
#include "storage/pieces/commp.hpp"

#include <functional>
#include <string>

namespace weir::cli {

struct car_facts {
  std::uint64_t size = 0; ///< of the file, with whatever follows its last block
  commitment commp;       ///< of the whole file; of a version 2, of the version 1 inside it
  std::vector<cid> roots; ///< as far as the file is a CAR
  status good;            ///< why it is none: errc::malformed, errc::corrupt (a block) and others of car_parser
  bool is_v2 = false;
  car_graph graph;
};

/// A file, or standard input under the name "-"; `done` hears of the bytes so
/// far, and `all`, if any, gets its blocks. errc::io, errc::not_found,
/// errc::unsupported (a folder, a device).
result<car_facts> read_car_facts(const std::string& path, const std::function<void(std::uint64_t done)>& done = {},
                                 car_graph* all = nullptr);

/// All of a file, or of standard input, through a parser.
status read_whole(const std::string& path, car_parser& parser);

/// The CARs in a file: a piece may have several, and an index of them.
result<std::vector<car_payload>> cars_in(const std::string& path);
/// All blocks of all of them, or of standard input; sums, and all roots.
result<car_summary> read_cars(const std::string& path, const car_parser::on_block& visit,
                              const car_limits& limits = {});

/// Makes the piece as large as --piece-size says, if it does. errc::usage.
status fit_piece_size(const parsed& given, commitment& made);

} // namespace weir::cli
