#include "actors/datasets/car_files.hpp"

#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "storage/car/car_header.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::datasets {

namespace {

constexpr std::string_view unfinished_car_prefix = "dataset-";

std::filesystem::path pieces_folder(const piece_shelf& shelf) {
  return shelf.unfinished({}).parent_path();
}

} // namespace

result<std::shared_ptr<remote_source>> open_remote_source(const dataset_backends* backends, const std::string& path) {
  if (!is_remote_source(path))
    return std::shared_ptr<remote_source>{};
  if (backends == nullptr || !backends->open_source)
    return fail(errc::precondition, "An S3 source needs `url` in [dataset_s3] of the node's configuration.", path);
  return backends->open_source(path);
}

stored_car describe_car(const built_car& car, std::uint64_t min_piece) {
  const auto size = std::max(car.commp.padded_size, min_piece);
  return {car.root, piece_cid_v1(extended_to(car.commp, size).root), size, car.size, car.blocks};
}

std::filesystem::path unfinished_car_path(const piece_shelf& shelf) {
  return unfinished_car_path(pieces_folder(shelf));
}

std::filesystem::path unfinished_car_path(const std::filesystem::path& pieces) {
  return pieces / (std::string{unfinished_car_prefix} + make_uuid() + ".part");
}

void remove_unfinished_cars(const piece_shelf& shelf) {
  std::error_code code;
  for (std::filesystem::directory_iterator it{pieces_folder(shelf), code}, end; !code && it != end; it.increment(code))
    if (it->path().filename().string().starts_with(unfinished_car_prefix))
      (void)remove_file(it->path());
}

status install_car(const std::filesystem::path& file, std::uint64_t piece_size, const std::filesystem::path& target) {
  const auto name = [&]() -> status {
    WEIR_TRY(const auto fd, open_descriptor(file, O_WRONLY));
    WEIR_CHECK(cut_file(fd.get(), unpadded_size_of(piece_size), file));
    WEIR_CHECK(sync_file(fd.get(), file));
    return name_piece_file(file, target);
  };
  auto named = name();
  if (named)
    note_car_state(target, true);
  else
    (void)remove_file(file);
  return named;
}

result<stored_car> store_car(piece_shelf& shelf, const std::filesystem::path& file, const built_car& car,
                             std::uint64_t min_piece) {
  auto made = describe_car(car, min_piece);
  made.claim = shelf.claim(made.piece);
  WEIR_CHECK(install_car(file, made.piece_size, shelf.path_of(made.piece)));
  shelf.note_good(made.piece, true);
  return made;
}

status car_series::write(const cid& id, bytes_view block) {
  if (reserves_)
    WEIR_CHECK(shelf_.ledger().disk().admit(disk_use::index, car_frame_size(id, block.size())));
  if (open_ && open_->size() + car_frame_size(id, block.size()) > max_size_)
    WEIR_CHECK(close());
  if (!open_) {
    path_ = unfinished_car_path(shelf_);
    WEIR_TRY(open_, car_builder::create(path_, id, 1));
  }
  last_ = id;
  return open_->put(id, block);
}

status car_series::close() {
  WEIR_TRY(const auto car, std::exchange(open_, nullptr)->finish(last_));
  WEIR_TRY(auto made,
           encryptor_ ? encryptor_->store(path_, car, min_piece_) : store_car(shelf_, path_, car, min_piece_));
  stored_.push_back(std::move(made));
  return {};
}

result<std::vector<stored_car>> car_series::finish() {
  WEIR_CHECK(close());
  return std::move(stored_);
}

} // namespace weir::datasets
