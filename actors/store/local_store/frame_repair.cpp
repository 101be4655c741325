#include "actors/store/local_store/frame_repair.hpp"

#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/piece_reader/piece_reader.hpp"
#include "storage/blocks/pack_reader.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <functional>
#include <vector>

#include <fcntl.h>

namespace weir::local_store {

namespace {

/// More than this waits for its turn as a download.
constexpr std::uint64_t max_repaired_bytes = 16 << 20;
constexpr std::uint64_t max_repair_request = 2 << 20;
/// The disk cannot write a part of a sector that it cannot read.
constexpr std::uint64_t repair_alignment = 4096;

/// Returns the requests for the damaged ranges.
result<std::vector<encrypted::extent>> find_damaged_frames(const std::filesystem::path& file, std::uint64_t size) {
  WEIR_TRY(const auto opened, open_descriptor(file, O_RDONLY));
  WEIR_TRY(const auto damaged, pack_reader(opened.get(), file).find_damage());
  std::vector<encrypted::extent> requests;
  std::uint64_t at = 0, total = 0;
  for (const auto& range : damaged) {
    const auto end = std::min(size, (range.end() + repair_alignment - 1) / repair_alignment * repair_alignment);
    for (at = std::max(at, range.offset - range.offset % repair_alignment); at < end; at = requests.back().end()) {
      requests.push_back({at, std::min(max_repair_request, end - at)});
      total += requests.back().size;
    }
  }
  if (total == 0)
    return fail(errc::corrupt, "All frames of the damaged file decompress.", file.string());
  if (total > max_repaired_bytes)
    return fail(errc::too_large, "Too much of the file is damaged.", std::to_string(total),
                std::to_string(max_repaired_bytes));
  return requests;
}

status overwrite_frames(const std::filesystem::path& file, std::uint64_t offset, bytes_view data) {
  WEIR_TRY(const auto opened, open_descriptor(file, O_WRONLY));
  WEIR_CHECK(write_all_at(opened.get(), data, offset, file));
  WEIR_CHECK(sync_file(opened.get(), file));
  drop_cached(opened.get(), offset, data.size()); // so that the verification reads the disk
  return {};
}

} // namespace

task<nothing> repair_frames(const store_parts& parts, provider_traffic& traffic, piece p) {
  const auto file = parts.shelf->path_for(p);
  const auto find = [file, size = p.file_size()](const domain&, piece_shelf&) {
    return find_damaged_frames(file, size);
  };
  WEIR_AWAIT(const auto requests, parts.run(find));
  const auto reader = std::make_shared<piece_reader>(traffic);
  for (const auto& request : requests) {
    piece_range range{p.cid, request.offset, request.size};
    range.is_of_file = true;
    range.describe = std::bind_front(range_facts, request.offset, request.size, cid{});
    WEIR_AWAIT(const auto got, reader->read(range));
    const auto write = [file, offset = request.offset, data = got.data](const domain&, piece_shelf&) {
      return overwrite_frames(file, offset, *data);
    };
    WEIR_AWAIT_CHECK(parts.run(write));
  }
  co_return nothing{};
}

} // namespace weir::local_store
