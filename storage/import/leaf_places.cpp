#include "storage/import/leaf_places.hpp"

#include "storage/commp/kernel.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Each chunk is a system call of its own.
constexpr std::size_t least_chunk = 64 << 10;

bool can_be_placed(const unixfs::profile& how) {
  return how.raw_leaves && how.hash == hash_code::sha2_256 && how.inline_limit == 0
         && how.chunks.how == unixfs::chunking::method::size && how.chunks.most >= least_chunk;
}

} // namespace

placed_reader::placed_reader(leaf_places* places, const unixfs::profile& how)
    : places_{can_be_placed(how) ? places : nullptr} {
  if (places_ == nullptr)
    return;
  chunk_ = how.chunks.most;
}

result<std::uint64_t> placed_reader::read(bulk_reader& from, unixfs::file_importer& importer) {
  if (places_ == nullptr)
    return std::uint64_t{0};
  std::uint8_t* to[commp::lanes];
  const auto wanted = static_cast<std::size_t>(std::min<std::uint64_t>(importer.together(), from.left() / chunk_));
  const auto count = wanted == 0 ? 0 : places_->places(chunk_, {to, wanted});
  if (count == 0)
    return std::uint64_t{0};
  bytes_view chunks[commp::lanes];
  for (std::size_t i = 0; i < count; ++i) {
    WEIR_TRY(auto n, from.read({to[i], chunk_}));
    if (n != chunk_)
      return changed_while_read(from.path());
    chunks[i] = {to[i], chunk_};
  }
  WEIR_CHECK(importer.write_chunks({chunks, count}));
  return count * chunk_;
}

error changed_while_read(const std::string& path) {
  return fail(errc::changed, "A file changed while it was being read. Run the command again.", path);
}

} // namespace weir
