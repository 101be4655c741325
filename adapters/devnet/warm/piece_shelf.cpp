#include "adapters/devnet/warm/piece_shelf.hpp"

#include <charconv>

#include <fcntl.h>

namespace weir::devnet {

incoming_piece::incoming_piece(std::filesystem::path path) : path_{std::move(path)} {
  if (auto opened = open_descriptor(path_, O_WRONLY | O_CREAT | O_TRUNC))
    file_ = *std::move(opened);
  else
    written_ = opened.error();
}

incoming_piece::~incoming_piece() {
  std::error_code ignored;
  std::filesystem::remove(path_, ignored);
}

void incoming_piece::append(bytes_view data) {
  if (written_)
    written_ = write_all(file_.get(), data, path_);
  hash_.update(data);
}

result<commitment> incoming_piece::finish() {
  if (!written_)
    return written_.error();
  WEIR_CHECK(sync_file(file_.get(), path_));
  return hash_.finish();
}

status piece_shelf::open() {
  std::error_code failed;
  std::filesystem::remove_all(folder_ / "incoming", failed);
  for (const auto* name : {"incoming", "pieces", "leases"})
    WEIR_CHECK(make_folder(folder_ / name));
  for (const auto& file : std::filesystem::directory_iterator{folder_ / "pieces", failed})
    if (auto piece = cid::parse(file.path().filename().string()))
      sizes_[*piece] = file.file_size(failed);
  for (const auto& file : std::filesystem::directory_iterator{folder_ / "leases", failed})
    if (auto piece = cid::parse(file.path().filename().string())) {
      WEIR_TRY(const auto text, read_small_file(file.path()));
      std::from_chars(text.data(), text.data() + text.size(), leases_[*piece].value);
    }
  return {};
}

std::optional<std::uint64_t> piece_shelf::size_of(const cid& piece) const {
  auto found = sizes_.find(piece);
  return found == sizes_.end() ? std::nullopt : std::optional{found->second};
}

status piece_shelf::take(const incoming_piece& received, const commitment& of, epoch now) {
  const auto piece = piece_cid_v1(of.root);
  WEIR_CHECK(renew_lease(piece, now));
  if (sizes_.contains(piece))
    return {};
  WEIR_CHECK(rename_file(received.path(), path_of(piece)));
  sizes_[piece] = of.payload_size;
  return sync_folder(folder_ / "pieces");
}

status piece_shelf::renew_lease(const cid& piece, epoch now) {
  leases_[piece] = now + upload_lease_epochs;
  return write_file_durably(lease_path(piece), as_bytes(std::to_string(leases_[piece].value)));
}

void piece_shelf::end_lease(const cid& piece) {
  (void)remove_file(lease_path(piece));
  leases_.erase(piece);
}

bool piece_shelf::expire_leases(epoch now, const std::function<bool(const cid&)>& spared) {
  std::vector<cid> expired;
  for (const auto& [piece, end] : leases_)
    if (end <= now && !spared(piece))
      expired.push_back(piece);
  for (const auto& piece : expired)
    end_lease(piece);
  return !expired.empty();
}

void piece_shelf::keep_only(const std::set<cid>& on_chain) {
  std::erase_if(sizes_, [&](const auto& held) {
    return !on_chain.contains(held.first) && !leases_.contains(held.first) && remove_file(path_of(held.first)).ok();
  });
}

} // namespace weir::devnet
