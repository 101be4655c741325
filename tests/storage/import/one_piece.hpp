#pragma once
// A source that fits into one piece, as a CAR under a name that the test chooses.
#include "storage/import/piece_set.hpp"

namespace weir::test {

/// The piece is made in the folder `car`.pieces.
inline result<built_car> import_to_car(const std::filesystem::path& source, const std::filesystem::path& car,
                                       const tree_import_options& options = {}, unsigned workers = 0) {
  const std::filesystem::path folder = car.string() + ".pieces";
  WEIR_TRY(auto made, import_to_pieces(source, folder, {.import = options, .workers = workers}));
  std::filesystem::rename(folder / (made.pieces.at(0).id.text() + ".car"), car);
  return made.pieces[0].car;
}

} // namespace weir::test
