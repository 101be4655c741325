#pragma once
// Stores the CARs of an encrypted data set. Each CAR is the whole plain CAR of its piece and has no attachments,
// because the data set's index has its offsets. All functions block.
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "storage/import/car_builder.hpp"

namespace weir::datasets {

/// Gives a CAR that was generated again the name `target`, if it encrypts to the recorded piece. The file is deleted
/// otherwise: errc::changed.
status install_encrypted_car(const std::filesystem::path& file, const piece& p, const piece_keys& keys,
                             const std::filesystem::path& target, const std::function<status()>& check);

class car_encryptor {
public:
  /// errc::precondition if the node has no seed.
  static result<car_encryptor> create(const domain& d, piece_shelf& shelf, std::function<status()> check);

  /// From now on, a CAR that one of these contents has keeps its piece. Any other gets a new key and piece CID.
  status reuse_pieces_of(const records::reader& state, const content_id& id);

  /// Makes `file` the pack of a piece of at least `min_piece`. It is deleted after an error, or without `keep`.
  /// In that case the CID list is saved for the data set whose folder is `lists`, unless that is empty.
  result<stored_car> store(const std::filesystem::path& file, const built_car& car, std::uint64_t min_piece,
                           bool keep = true, const std::filesystem::path& lists = {}) const;

private:
  car_encryptor(piece_shelf& shelf, seed_keys current, piece_keys keys, std::function<status()> check)
      : shelf_{&shelf}, current_{std::move(current)}, keys_{std::move(keys)}, check_{std::move(check)} {}

  result<piece> encrypt(const std::filesystem::path& file, const built_car& car, std::uint64_t min_piece,
                        const std::filesystem::path& cid_list) const;
  result<stored_car> store_files(const std::filesystem::path& file, const built_car& car, std::uint64_t min_piece,
                                 bool keep, const std::filesystem::path& cid_list) const;

  piece_shelf* shelf_;
  seed_keys current_;
  piece_keys keys_;
  std::function<status()> check_;
  std::map<cid, piece> known_; ///< by the root of the plain CAR
};

} // namespace weir::datasets
