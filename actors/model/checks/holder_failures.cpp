#include "actors/model/checks/holder_failures.hpp"

#include "actors/model/grade/copy_grade.hpp"

#include <set>
#include <utility>

namespace weir {

void count_holder_failure(provider& holder, const deal& copy) {
  const auto graded = grade(copy);
  const bool was_sound = graded.stage >= copy_stage::activated && !graded.has(doubt::failed_check);
  if (was_sound && copy.keep_unsealed && !std::exchange(holder.is_failing, true))
    ++holder.failures;
}

result<std::uint64_t> failures_of_holders(const records::reader& state, std::span<const deal> deals) {
  std::set<address> holders;
  std::uint64_t sum = 0;
  for (const auto& d : deals) {
    if (!holders.insert(d.provider).second)
      continue;
    WEIR_TRY(const auto holder, state.find<provider>(d.provider));
    sum += holder ? holder->value.failures : 0;
  }
  return sum;
}

} // namespace weir
