#include "actors/disk/car_releaser.hpp"

#include "actors/datasets/source_cars.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace car_release_steps {

/// Each try can read the whole CAR.
constexpr epoch_delta failed_read_retry = epochs_per_day / 24;

/// Reads every leaf of the CAR from the source, and compares it with its digest. It blocks, and needs no disk room.
status read_source(const domain& d, const car_sources& sources, const cid& piece_id) {
  constexpr std::uint64_t step = 4 << 20;
  const datasets::source_car_parts parts{.folder = sources.lists,
                                         .backends = sources.backends,
                                         .keys = {},
                                         .stopping = d.stopping,
                                         .bypasses_cache = true};
  WEIR_TRY(const auto p, d.look()->get<piece>(piece_id));
  WEIR_TRY(const auto read, datasets::open_source_car(*d.look(), parts, p.value, datasets::car_form::plain));
  const auto size = p.value.encrypted ? p.value.file_size() : p.value.payload_size;
  for (std::uint64_t offset = 0; offset < size; offset += step)
    if (const auto part = read(offset, std::min(step, size - offset)); !part)
      return part.error();
  return {};
}

} // namespace car_release_steps

bool car_releaser::request(std::uint64_t missing, const std::vector<disk_survey::safe_file>& files) {
  const auto now = owner_.current_epoch();
  std::erase_if(retry_at_, [now](const auto& entry) { return entry.second <= now; });
  files_.clear();
  std::ranges::copy_if(files, std::back_inserter(files_),
                       [this](const disk_survey::safe_file& file) { return !retry_at_.contains(file.piece); });
  if (files_.empty() || !sources_.backends)
    return false;
  missing_ = std::max(missing_, missing + files_.front().size);
  return true;
}

task<nothing> car_releaser::run() {
  while (missing_ != 0 && !files_.empty()) {
    const auto file = files_.front();
    files_.pop_front();
    WEIR_AWAIT(const bool is_gone, release(file.piece));
    if (is_gone)
      missing_ -= std::min(missing_, file.size);
    // A request that came meanwhile has listed it again.
    std::erase_if(files_, [&file](const disk_survey::safe_file& other) { return other.piece == file.piece; });
  }
  missing_ = 0;
  co_return nothing{};
}

task<bool> car_releaser::release(cid piece_id) {
  const auto read = [d = owner_.env(), sources = sources_, piece_id] {
    return car_release_steps::read_source(d, sources, piece_id);
  };
  WEIR_AWAIT_RESULT(const auto outcome, owner_.run_blocking(pool_lane::transfer, read));
  crash_point("car.source_read");
  WEIR_AWAIT(const bool is_gone, owner_.ask(release_downloaded_car{piece_id, to_status(outcome)}));
  if (!is_gone)
    retry_at_[piece_id] = owner_.current_epoch() + (outcome ? 1 : car_release_steps::failed_read_retry);
  co_return is_gone;
}

} // namespace weir
