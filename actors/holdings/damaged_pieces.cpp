#include "actors/holdings/damaged_pieces.hpp"

#include "actors/holdings/block_index_rows.hpp"
#include "storage/blocks/flatfs.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/support/file.hpp"

#include <fcntl.h>

namespace weir {

namespace {

/// A file that cannot be read counts as damaged. So does a missing one, because it may return.
bool has_damaged_copy(const std::filesystem::path& path, bytes_view multihash, std::uint64_t offset,
                      std::uint64_t length) {
  const auto file = open_descriptor(path, O_RDONLY);
  if (!file)
    return true;
  bytes block(std::min<std::uint64_t>(length, max_stored_block));
  if (const auto got = read_at(file->get(), block, offset, path); !got || *got != length)
    return true;
  const auto verified = verify_block(cid::v1(codec::raw, multihash), block);
  return !verified && verified.error().code != errc::unsupported; // a hash that this build cannot compute
}

} // namespace

result<bool> damaged_pieces::need(bytes_view multihash) {
  bool is_needed = false;
  const auto check = [&](const cid& piece, std::uint64_t offset, std::uint64_t length) {
    if (const auto* file = is_needed || piece == leaving_ ? nullptr : file_of(piece))
      is_needed = has_damaged_copy(*file, multihash, offset, length) && store_.pack_at(*file); // not removed meanwhile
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
