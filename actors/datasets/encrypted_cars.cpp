#include "actors/datasets/encrypted_cars.hpp"

#include "actors/datasets/source_cars.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "storage/support/file.hpp"

namespace weir::datasets {

namespace {

stored_car describe_encrypted_car(const built_car& car, const piece& p) {
  return {car.root, p.cid, p.padded_size, car.size, car.blocks, {}, p.root, p.cipher};
}

status name_plain_pack(const std::filesystem::path& file, const std::filesystem::path& target) {
  WEIR_CHECK(name_piece_file(file, target));
  note_car_state(target, true);
  return {};
}

} // namespace

status install_encrypted_car(const std::filesystem::path& file, const piece& p, const piece_keys& keys,
                             const std::filesystem::path& target, const std::function<status()>& check) {
  const auto install = [&]() -> status {
    WEIR_TRY(const bool matches, is_piece(file, p, check, keys));
    if (!matches)
      return fail(errc::changed, "The source has changed, and no longer gives this piece.", p.cid.text());
    return name_plain_pack(file, target);
  };
  auto installed = install();
  if (!installed)
    (void)remove_file(file);
  return installed;
}

result<car_encryptor> car_encryptor::create(const domain& d, piece_shelf& shelf, std::function<status()> check) {
  if (!d.archive)
    return fail(errc::precondition, "Encryption needs the node's seed, and there is none.");
  WEIR_TRY(auto current, current_keys(*d.archive));
  return car_encryptor{shelf, std::move(current), piece_keys_of(d), std::move(check)};
}

status car_encryptor::reuse_pieces_of(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto places, places_of(state, id));
  for (const auto& at : places.parts) {
    WEIR_TRY(const auto p, state.get<piece>(at.piece));
    if (p.value.encrypted)
      known_[at.root] = p.value;
  }
  return {};
}

result<piece> car_encryptor::encrypt(const std::filesystem::path& file, const built_car& car, std::uint64_t min_piece,
                                     const std::filesystem::path& cid_list) const {
  WEIR_TRY(const auto plain, encrypted::open_range_reader(file));
  const auto checked = [&](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    WEIR_CHECK(check_());
    return plain(offset, out);
  };
  const piece_limits limits{std::max(min_piece, min_piece_size), max_piece_size};
  WEIR_TRY(const auto built,
           encrypted::write_piece(encrypted::source_of(checked, car.size), current_.pieces, cid_list, {}, limits));
  piece made;
  made.cid = built.id;
  made.padded_size = built.padded_size;
  set_envelope(made, built.envelope, current_.seed);
  return made;
}

result<stored_car> car_encryptor::store_files(const std::filesystem::path& file, const built_car& car,
                                              std::uint64_t min_piece, bool keep,
                                              const std::filesystem::path& cid_list) const {
  if (const auto known = known_.find(car.root); known != known_.end() && keep) {
    auto same = describe_encrypted_car(car, known->second);
    same.claim = shelf_->claim(same.piece);
    WEIR_TRY(const bool matches, is_piece(file, known->second, check_, keys_));
    if (matches) {
      WEIR_CHECK(name_plain_pack(file, shelf_->path_for(known->second)));
      return same;
    }
  }
  WEIR_TRY(const auto p, encrypt(file, car, min_piece, cid_list));
  auto made = describe_encrypted_car(car, p);
  if (!keep)
    return made;
  made.claim = shelf_->claim(p.cid);
  WEIR_CHECK(name_plain_pack(file, shelf_->path_for(p)));
  WEIR_CHECK(name_piece_file(cid_list, shelf_->cid_list_path(p.cid)));
  return made;
}

result<stored_car> car_encryptor::store(const std::filesystem::path& file, const built_car& car,
                                        std::uint64_t min_piece, bool keep, const std::filesystem::path& lists) const {
  const std::filesystem::path cid_list = file.string() + "-list";
  auto made = store_files(file, car, min_piece, keep, cid_list);
  (void)remove_file(file);
  if (made && !keep && !lists.empty())
    save_cid_list(shelf_->ledger().disk(), lists, made->outer_root, cid_list);
  (void)remove_file(cid_list);
  if (made && keep)
    shelf_->note_good(made->piece, true);
  return made;
}

} // namespace weir::datasets
