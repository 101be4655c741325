#include "actors/filecoin/deals/maker/paid_restores.hpp"

namespace weir {

namespace {

constexpr epoch_delta max_paid_turn = epochs_per_day / 4;

} // namespace

void paid_restores::add(const promise_key& key) {
  line_.try_emplace(key);
  scheduler_.mark_target(key);
  if (!turn_ || turn_->key == key)
    begin_next_turn();
}

payment_check paid_restores::stage_of(const target_plan& p) {
  if (turn_ && turn_->key == p.key)
    return turn_->stage;
  const auto place = line_.find(p.key);
  if (place == line_.end())
    return payment_check::none;
  place->second = p.urgency();
  return payment_check::queued;
}

void paid_restores::confirm(const promise_key& key) {
  if (turn_ && turn_->key == key)
    turn_->stage = payment_check::passed;
  scheduler_.mark_target(key);
}

void paid_restores::end_turn(const promise_key& key) {
  if (turn_ && turn_->key == key)
    begin_next_turn();
}

void paid_restores::on_tick(epoch head) {
  if (turn_ && head - turn_->since > max_paid_turn)
    begin_next_turn();
}

void paid_restores::begin_next_turn() {
  turn_.reset();
  if (line_.empty())
    return;
  const auto first = std::ranges::min_element(line_, {}, [](const auto& place) { return place.second; });
  turn_ = turn{first->first, service_.current_epoch()};
  scheduler_.mark_target(first->first);
  line_.erase(first);
}

} // namespace weir
