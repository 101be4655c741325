#include "node/support/folder/sharding.hpp"

#include "storage/support/file.hpp"

#include <algorithm>

namespace weir {

namespace {

struct sample_block {
  std::string folder, key;

  bool fits(const flatfs_sharding& sharding) const { return sharding.folder_of(key) == folder; }
};

/// Returns one block of each of the first `limit` folders that have any.
std::vector<sample_block> sample_blocks(const std::filesystem::path& blocks, std::size_t limit) {
  std::vector<sample_block> found;
  std::error_code code;
  for (std::filesystem::directory_iterator at{blocks, code}, end; !code && at != end && found.size() < limit;
       at.increment(code)) {
    const auto folder = at->path().filename().string();
    if (folder.starts_with('.'))
      continue;
    std::error_code skipped;
    for (std::filesystem::directory_iterator file{at->path(), skipped}; !skipped && file != end;
         file.increment(skipped))
      if (flatfs_multihash(file->path().filename().string())) {
        found.push_back({folder, file->path().stem().string()});
        break;
      }
  }
  return found;
}

} // namespace

status check_sharding_fits(const std::filesystem::path& blocks) {
  const auto path = blocks / "SHARDING";
  const auto sharding = flatfs_sharding::parse(read_small_file(path, 256).value_or(""));
  const auto samples = sample_blocks(blocks, 1);
  if (!sharding || samples.empty() || samples.front().fits(*sharding))
    return {};
  return fail(errc::corrupt, "The block folders do not follow the sharding in this file.", path.string());
}

flatfs_sharding infer_sharding(const std::filesystem::path& blocks) {
  using enum flatfs_sharding::function;
  const auto samples = sample_blocks(blocks, SIZE_MAX);
  if (samples.empty())
    return {};
  for (const auto function : {next_to_last, prefix, suffix})
    if (const flatfs_sharding sharding{function, samples.front().folder.size()};
        std::ranges::all_of(samples, [&sharding](const sample_block& block) { return block.fits(sharding); }))
      return sharding;
  return {};
}

} // namespace weir
