#include "actors/model/transfers/transfer_demand.hpp"

#include <tuple>

namespace weir {

bool goes_before(const transfer_rank& a, const transfer_rank& b, bool is_disk_short) {
  const auto key = [is_disk_short](const transfer_rank& r) {
    const std::int64_t copies = r.copies;
    return std::tuple{!r.is_upkeep, r.deadline, r.needs_file, is_disk_short && !r.is_upkeep ? -copies : copies,
                      r.built_at};
  };
  return key(a) < key(b);
}

} // namespace weir
