#include "actors/datasets/replication/car_folder.hpp"

#include "messages/types/text.hpp"
#include "storage/car/car_v2.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::datasets {

namespace car_listing {

namespace fs = std::filesystem;

constexpr std::size_t max_car_files = 100'000;

/// Null for a CAR that is taken.
const char* reason_to_skip(const fs::directory_entry& entry) {
  std::error_code code;
  const auto type = entry.symlink_status(code).type();
  if (type == fs::file_type::symlink)
    return "It is a symbolic link.";
  if (type == fs::file_type::directory)
    return "It is a folder.";
  if (type != fs::file_type::regular)
    return "It is not a regular file.";
  if (entry.path().filename().string().starts_with("._"))
    return "It holds macOS metadata.";
  return ascii_lower(entry.path().extension().string()) == ".car" ? nullptr : "Its name does not end in .car.";
}

result<stored_car> check_claims(const replication& r, const std::string& path, const inspected_car& car) {
  if (r.data_cid.empty() ? car.roots.empty() : std::ranges::find(car.roots, r.data_cid) == car.roots.end())
    return fail(errc::invalid_argument, "The CAR has no root, or `dataCid` is not one of its roots.", path);
  if (r.piece_size != 0 && r.piece_size != car.piece_size)
    return fail(errc::invalid_argument,
                "`pieceSize` is too small. The CAR needs a piece of " + std::to_string(car.piece_size) + " bytes.",
                path);
  if (!r.piece_cid.empty() && r.piece_cid != car.piece)
    return fail(errc::invalid_argument, "`pieceCid` is wrong. The CAR's piece is " + car.piece.text() + ".", path);
  if (const auto payload = locate_car_payload(path); payload && payload->v2 && is_hosted_elsewhere(r))
    return fail(errc::unsupported,
                "The piece of a CAR version 2 is that of the version 1 inside it, which another "
                "server would not send. Let this node serve it, or convert it.",
                path);
  return stored_car{r.data_cid.empty() ? car.roots[0] : r.data_cid, car.piece, car.piece_size, car.car_size,
                    car.blocks};
}

void fail_replication(replication& r, const std::string& path, const error& why) {
  r.state = replication_state::failed;
  r.problem = {why.code, path + ": " + why.message};
}

} // namespace car_listing

result<car_folder> list_car_folder(const replication& r) {
  namespace fs = std::filesystem;
  std::error_code code;
  if (!fs::is_directory(r.path, code))
    return car_folder{{r.path}, {}};
  car_folder found;
  std::uint32_t skipped = 0;
  for (fs::directory_iterator it{r.path, code}, end; !code && it != end; it.increment(code)) {
    const auto* reason = car_listing::reason_to_skip(*it);
    if (reason == nullptr)
      found.cars.insert(it->path().string());
    else if (skipped++ < max_named_entries)
      found.skipped.push_back({r.id, skipped - 1, it->path().filename().string(), reason});
    else
      found.skipped.back().number = skipped - 1;
    if (found.cars.size() > car_listing::max_car_files)
      return fail(errc::too_large, "The folder has more than 100,000 CAR files.", r.path);
  }
  if (code)
    return fail(errc::not_found, "The folder cannot be read.", r.path);
  if (found.cars.empty())
    return fail(errc::not_found,
                "The folder has no .car files."
                    + (skipped == 0 ? "" : " " + found.skipped[0].path + " is skipped. " + found.skipped[0].reason),
                r.path);
  return found;
}

result<transaction_builder> record_car_file(const records::reader& state, const std::string& id, std::uint32_t number,
                                            const std::string& path, const result<inspected_car>& car, epoch now) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<replication>(id));
  WEIR_TRY(const auto done, state.find<replication_car>({id, number}));
  if (done || !before || before->value.state != replication_state::active)
    return t;
  auto after = before->value;
  const auto checked = car ? car_listing::check_claims(after, path, *car) : car.error();
  if (const auto added = checked ? add_replication_car(state, after, number, path, *checked, now, t) : checked.error();
      !added)
    car_listing::fail_replication(after, path, added.error());
  update_replication(*before, after, event_kind::replication_progress, t);
  return t;
}

result<transaction_builder> record_listing(const records::reader& state, const std::string& id,
                                           const result<car_folder>& missing) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<replication>(id));
  if (!before || before->value.state != replication_state::active || before->value.inspected)
    return t;
  auto after = before->value;
  if (missing) {
    WEIR_CHECK(state.each<skipped_path>([&t](const stored<skipped_path>& row) { t.erase(row.value); },
                                        {records::encode_prefix(id), {}}));
    for (const auto& entry : missing->skipped)
      t.put(entry);
    after.inspected = missing->cars.empty();
  } else {
    car_listing::fail_replication(after, after.path, missing.error());
  }
  update_replication(*before, after, event_kind::replication_progress, t);
  return t;
}

} // namespace weir::datasets
