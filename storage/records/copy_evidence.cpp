#include "storage/records/copy_evidence.hpp"

#include <algorithm>

namespace weir::records {

result<stored<deal>> read_deal(const reader& state, std::string_view key, std::string_view row, revision rev) {
  WEIR_TRY(auto found, detail::decode_stored<deal>(key, row, rev));
  auto& d = found.value;
  if (follows_set_proof(d)) {
    WEIR_TRY(const auto proof, state.find<set_proof>(d.warm.set));
    if (proof)
      d.warm.proven_at = std::max(d.warm.proven_at, proof->value.proven_at);
  }
  if (follows_passed_check(d)) {
    WEIR_TRY(const auto passed, state.find<passed_check>({d.warm.data_set, d.warm.piece_id}));
    auto own = std::tie(d.checked_at, d.failures_before_check, d.check_ended_at);
    if (passed)
      own = std::max<std::tuple<epoch, std::uint64_t, epoch>>(
          own, {passed->value.at, passed->value.failures_before, passed->value.ended_at});
  }
  return found;
}

} // namespace weir::records
