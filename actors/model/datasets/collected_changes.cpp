#include "actors/model/datasets/collected_changes.hpp"

#include "actors/model/datasets/ranking.hpp"
#include "actors/model/datasets/replications.hpp"
#include "messages/types/times.hpp"

#include <algorithm>

namespace weir::datasets {

status begin_wait(const records::reader& state, dataset& set, std::uint64_t seconds, epoch now, unix_ms time) {
  constexpr std::size_t max_waiting_cars = 16; // there are several only while their files cannot be read
  auto& wait = set.wait;
  const auto replicated = find_replication(state, set.id);
  if (!replicated && replicated.error().code != errc::not_found)
    return replicated.error();
  if (seconds == 0 || !replicated || wait.cars.size() >= max_waiting_cars) {
    make_due(wait, time);
    return {};
  }
  const unix_ms until{time.value + static_cast<std::int64_t>(seconds) * 1000};
  wait.until = wait.is_open() ? std::min(wait.until, until) : until;
  if (now != no_epoch) {
    const auto last = now + (static_cast<epoch_delta>(seconds) + epoch_seconds - 1) / epoch_seconds;
    wait.until_epoch = wait.until_epoch == no_epoch ? last : std::min(wait.until_epoch, last);
  }
  return {};
}

void make_due(purchase_wait& wait, unix_ms time) {
  wait.until = std::min(wait.until, time);
}

bool is_scan_ending_wait(const dataset& set) {
  return set.state == dataset_state::active && !set.problem.any();
}

result<bool> is_worth_collecting(const records::reader& state, const dataset& set, std::uint64_t bytes,
                                 std::uint64_t min_piece, epoch now) {
  const auto replicated = find_replication(state, set.id);
  if (!replicated)
    return replicated.error().code == errc::not_found ? result<bool>{false} : replicated.error();
  const auto& r = replicated->value;
  WEIR_TRY(const auto wanted, parse_criteria(r.criteria));
  WEIR_TRY(const auto ranked, rank_providers(state, wanted, now, kind_of(r.storage)));
  std::vector<std::uint64_t> sizes;
  for (const auto& candidate : ranked)
    if (candidate.known && candidate.record.reachable && candidate.record.min_piece <= set.deal_size)
      sizes.push_back(candidate.record.min_piece);
  std::ranges::sort(sizes);
  sizes.resize(std::min<std::size_t>(sizes.size(), r.min_replicas)); // all replicas share one piece
  return bytes < std::max(min_piece, sizes.empty() ? 0 : sizes.back()) / 2;
}

std::string wait_text(const purchase_wait& wait) {
  return std::string{wait.cars.empty() ? "The index of the newest changes is only on the node, and goes"
                                       : "Small changes are collected on the node, and go"}
         + " to providers by " + time_text(wait.until.value / 1000) + ". `weir prep flush` sends them now.";
}

result<std::vector<generation>> waiting_cars(const records::reader& state, const dataset& set) {
  std::vector<generation> cars;
  for (const auto index : set.wait.cars) {
    WEIR_TRY(auto car, state.find<generation>({set.id, index}));
    if (car)
      cars.push_back(std::move(car->value));
  }
  return cars;
}

result<transaction_builder> flush_changes(const records::reader& state, const std::string& dataset_id, unix_ms time) {
  transaction_builder t;
  WEIR_TRY(const auto before, find_dataset(state, dataset_id));
  auto after = before.value;
  make_due(after.wait, time);
  if (after.wait.until != before.value.wait.until)
    update_dataset(before, after, event_kind::dataset_progress, t);
  return t;
}

} // namespace weir::datasets
