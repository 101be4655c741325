#include "actors/store/holdings/damaged_pieces.hpp"

#include "actors/store/holdings/block_index_rows.hpp"
#include "actors/store/holdings/stored_copies.hpp"

namespace weir {

result<bool> damaged_pieces::need(bytes_view multihash) {
  bool is_needed = false;
  const auto check = [&](const cid& piece, std::uint64_t offset, std::uint64_t length) {
    const auto* file = is_needed || piece == leaving_ ? nullptr : file_of(piece);
    if (file == nullptr)
      return;
    bytes block;
    const auto read = read_piece_copy(*file, offset, length, cid::v1(codec::raw, multihash), block);
    // A missing file may return, unless it was removed meanwhile. This build may be unable to compute the hash.
    is_needed = !read && read.error().code != errc::unsupported && store_.pack_at(*file);
  };
  WEIR_CHECK(block_index_rows::each_place(records_, multihash, check));
  return is_needed;
}

const std::filesystem::path* damaged_pieces::file_of(const cid& piece) {
  if (!files_) {
    files_.emplace();
    for (const auto& pack : store_.packs())
      files_->emplace(pack.file.stem().string(), pack.file);
  }
  const auto found = files_->find(piece.text());
  return found == files_->end() ? nullptr : &found->second;
}

} // namespace weir
