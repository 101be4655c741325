#include "actors/store/pieces/compression_plan.hpp"

#include "actors/model/pieces/encrypted_plan.hpp"
#include "storage/car/car_header.hpp"
#include "storage/car/car_writer.hpp"

#include <algorithm>
#include <span>

namespace weir {

namespace {

constexpr std::uint64_t min_sampled_car = 32 << 20, compression_samples = 32, compression_sample_size = 64 << 10;

/// The bytes of the blocks from `offset` in the first one.
result<bytes> read_compression_sample(std::span<const planned_block> from, std::uint64_t offset, block_source& blocks) {
  bytes sample;
  for (; !from.empty() && sample.size() < compression_sample_size; from = from.subspan(1), offset = 0) {
    WEIR_TRY(const auto block, blocks.get(from.front().id));
    const auto rest = bytes_view{block}.subspan(std::min<std::uint64_t>(offset, block.size()));
    const auto part = rest.first(std::min<std::uint64_t>(rest.size(), compression_sample_size - sample.size()));
    sample.insert(sample.end(), part.begin(), part.end());
  }
  return sample;
}

} // namespace

bool may_compress_well(const planned_segment& car, block_source& blocks) {
  if (car.car_size < min_sampled_car)
    return true;
  const auto step = car.car_size / compression_samples;
  std::uint64_t start = 0, next = step / 2, sampled = 0, compressed = 0;
  for (std::span rest{car.blocks}; !rest.empty(); start += rest.front().size, rest = rest.subspan(1))
    for (; next < start + rest.front().size; next += step) {
      const auto sample = read_compression_sample(rest, next - start, blocks);
      if (!sample)
        return true;
      sampled += sample->size();
      compressed += encrypted::compressed_size_of(*sample);
    }
  // The name list shrinks to about a quarter, which alone is worth it for small files.
  const auto names = car.contents.size() * typical_name_size;
  const auto data = sampled == 0 ? car.car_size : car.car_size / sampled * compressed + car.car_size % sampled;
  return encrypted::is_worth_compressing(data + names / 4, car.car_size + names);
}

encrypted::frame_layout frame_layout_of(const planned_segment& car, bool has_several_owners) {
  encrypted::frame_layout layout;
  std::uint64_t offset = car_header(header_roots(car)).size();
  for (const auto& block : car.blocks) {
    if (block.follows_other_owner)
      layout.cuts.push_back(offset);
    offset += car_frame_size(block.id, block.size);
  }
  layout.cuts.push_back(car.car_size);
  if (has_several_owners)
    layout.stored_from = car.car_size;
  return layout;
}

} // namespace weir
