#include "adapters/chain/call_budget.hpp"

#include <algorithm>
#include <cmath>

namespace weir::lotus {

namespace {

constexpr double ms_per_minute = 60'000;
constexpr double min_lowered_rate = 30;
constexpr double unlimited_from = 6'000; ///< calls per minute at which a lowered rate counts as no limit again
constexpr double growth_per_head = 1.05;

double burst_of(double rate) {
  return std::max(1.0, rate / 6);
}

} // namespace

call_priority priority_of(std::string_view method) {
  auto starts_with_any = [method](std::initializer_list<std::string_view> prefixes) {
    return std::any_of(prefixes.begin(), prefixes.end(), [method](auto p) { return method.starts_with(p); });
  };
  if (starts_with_any({"ChainHead", "ChainGetFinalizedTipSet", "ChainGetGenesis", "ChainGetTipSetByHeight",
                       "StateNetwork", "Version", "eth_getBlockByNumber"}))
    return call_priority::head;
  if (starts_with_any({"Mpool", "Gas", "Wallet", "StateMarketBalance", "StateSearchMsg", "StateLookupID",
                       "StateDealProviderCollateralBounds", "StateVerifiedClientStatus"}))
    return call_priority::money;
  if (starts_with_any({"StateMinerInfo", "StateMinerPower", "StateMinerSectorCount", "StateListMiners", "F3"}))
    return call_priority::providers;
  return call_priority::deals;
}

call_budget::call_budget(std::uint64_t per_minute)
    : max_rate_{static_cast<double>(per_minute)}, rate_{max_rate_}, tokens_{burst_of(rate_)} {}

loop::milliseconds call_budget::ready_at(loop::milliseconds now) {
  auto passed = static_cast<double>((now - refilled_at_).count());
  tokens_ = std::min(burst_of(rate_), tokens_ + passed * rate_ / ms_per_minute);
  refilled_at_ = now;
  if (rate_ == 0 || tokens_ >= 1)
    return paused_until_;
  auto wait = static_cast<loop::milliseconds::rep>(std::ceil((1 - tokens_) * ms_per_minute / rate_));
  return std::max(paused_until_, now + loop::milliseconds{wait});
}

void call_budget::spend(loop::milliseconds now) {
  if (rate_ > 0)
    tokens_ -= 1;
  started_.push_back(now);
  while (started_.front() < now - std::chrono::minutes{1} || static_cast<double>(started_.size()) > unlimited_from)
    started_.pop_front();
}

void call_budget::refused(loop::milliseconds now, loop::milliseconds pause) {
  if (now >= paused_until_) {
    auto used = static_cast<double>(started_.size());
    rate_ = std::max(min_lowered_rate, (rate_ == 0 ? used : std::min(rate_, used)) / 2);
    if (max_rate_ > 0)
      rate_ = std::min(rate_, max_rate_);
    tokens_ = 1;
    refilled_at_ = now;
  }
  paused_until_ = std::max(paused_until_, now + pause);
}

void call_budget::on_new_head() {
  rate_ *= growth_per_head;
  if (max_rate_ > 0)
    rate_ = std::min(rate_, max_rate_);
  else if (rate_ > unlimited_from)
    rate_ = 0;
}

std::optional<call_priority> call_budget::pick(const std::array<bool, call_priorities>& waiting) {
  for (std::size_t i = 0; i < call_priorities; ++i) {
    if (!waiting.at(i))
      continue;
    bool others = std::find(waiting.begin() + static_cast<std::ptrdiff_t>(i) + 1, waiting.end(), true) != waiting.end();
    auto& streak = streak_.at(i);
    streak = others ? streak + 1 : 0;
    if (streak <= (i == 0 ? 1U : 4U))
      return static_cast<call_priority>(i);
    streak = 0;
  }
  return std::nullopt;
}

} // namespace weir::lotus
