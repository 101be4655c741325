#include "messages/types/warm.hpp"

namespace weir::warm {

std::uint64_t closed_periods(epoch activation, std::int64_t period, epoch head) {
  if (activation.value <= 0 || period <= 0 || head <= activation)
    return 0;
  return static_cast<std::uint64_t>((head - activation - 1)
                                    / period); // a proof can still come in a period's last epoch
}

token_amount set_rent_per_epoch(const price_list& prices, std::uint64_t size) {
  constexpr std::uint64_t tib = std::uint64_t{1} << 40;
  if (size == 0)
    return {};
  return (token_amount{size} * prices.per_tib_month).divided_by(tib).divided_by(epochs_per_month)
         + prices.per_set_month.divided_by(epochs_per_month);
}

} // namespace weir::warm
