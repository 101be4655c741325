#pragma once
// Puts the CARs of data sets into the folder of pieces, where the piece host, eviction and repair find them.
#include "actors/datasets/encrypted_cars.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "storage/import/car_builder.hpp"

namespace weir::datasets {

/// Null for a local folder. errc::precondition if the node has no S3 endpoint.
result<std::shared_ptr<remote_source>> open_remote_source(const dataset_backends* backends, const std::string& path);

/// The piece is the smallest that holds the CAR and has `min_piece` bytes.
stored_car describe_car(const built_car& car, std::uint64_t min_piece);

/// A new name to write a CAR under.
std::filesystem::path unfinished_car_path(const piece_shelf& shelf);
std::filesystem::path unfinished_car_path(const std::filesystem::path& pieces);
/// Deletes the CARs that an earlier process was writing.
void remove_unfinished_cars(const piece_shelf& shelf);

/// Extends the file with a hole to the size of its piece, and gives it the piece's name. After an error the file is
/// deleted.
result<stored_car> store_car(piece_shelf& shelf, const std::filesystem::path& file, const built_car& car,
                             std::uint64_t min_piece);

/// The same without a shelf, for the file that `target` names.
status install_car(const std::filesystem::path& file, std::uint64_t piece_size, const std::filesystem::path& target);

/// Writes blocks to as many CARs of at most `max_size` bytes as they need, and stores these.
class car_series : public block_sink {
public:
  car_series(piece_shelf& shelf, std::uint64_t max_size, std::uint64_t min_piece,
             std::optional<car_encryptor> encryptor)
      : shelf_{shelf}, max_size_{max_size}, min_piece_{min_piece}, encryptor_{std::move(encryptor)} {}

  /// Asks the disk account for each block. Call it unless the room of the whole series is reserved.
  void reserve_as_it_grows() { reserves_ = true; }
  /// The root of each CAR is its last block. At least one block must have been put.
  result<std::vector<stored_car>> finish();

private:
  status write(const cid& id, bytes_view block) override;
  status close();

  piece_shelf& shelf_;
  std::uint64_t max_size_, min_piece_;
  std::optional<car_encryptor> encryptor_;
  std::filesystem::path path_;
  std::unique_ptr<car_builder> open_;
  cid last_;
  bool reserves_ = false;
  std::vector<stored_car> stored_;
};

} // namespace weir::datasets
