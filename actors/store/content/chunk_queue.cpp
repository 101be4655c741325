#include "actors/store/content/chunk_queue.hpp"

#include "storage/commp/kernel.hpp"

#include <algorithm>
#include <atomic>

namespace weir {

namespace {

constexpr std::size_t most_waiting = 64;
std::atomic<std::size_t> all_waiting{0}; // of all uploads

/// Where OpenSSL is faster alone there is nothing to wait for.
std::size_t wanted_together() {
  const auto& kernel = commp::best_kernel();
  return kernel.worthwhile_lanes < kernel.width ? kernel.width : 1;
}

} // namespace

status chunk_queue::write(const chunk& data) {
  // Only such chunks are whole leaves.
  if (data->size() != max_chunk || importer_.size() % max_chunk != 0) {
    WEIR_CHECK(flush());
    return importer_.write(*data);
  }
  waiting_.push_back(data);
  // A waiting chunk counts against the disk, which zeros must not: they all give the same block.
  const bool room = ++all_waiting < most_waiting && std::ranges::any_of(*data, [](auto byte) { return byte != 0; });
  return room && waiting_.size() < std::min(wanted_together(), importer_.together()) ? status{} : flush();
}

status chunk_queue::flush() {
  std::vector<bytes_view> leaves;
  for (const auto& data : waiting_)
    leaves.emplace_back(*data);
  auto written = leaves.empty() ? status{} : importer_.write_chunks(leaves);
  clear();
  return written;
}

void chunk_queue::clear() {
  all_waiting -= waiting_.size();
  waiting_.clear();
}

} // namespace weir
