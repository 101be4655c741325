#include "actors/filecoin/warm/adopted_copies.hpp"

#include <algorithm>
#include <span>

namespace weir::warm {

namespace {

constexpr std::size_t dated_per_transaction = 256;

/// How many of the copies, which are ordered by piece id, were challenged at `at`. Pieces join the challenged range in
/// that order, and usually all have, so the search begins with the last.
task<std::size_t> count_challenged(const set_query& query, std::span<const deal> copies, epoch at) {
  std::size_t low = 0, high = copies.size();
  for (auto count = high; low < high; count = (low + high + 1) / 2) {
    const get_piece request{copies[count - 1].warm.data_set, copies[count - 1].warm.piece_id, at};
    WEIR_AWAIT_RESULT(const auto found, ask_warm(query.self, query.chain, request));
    if (!found)
      break;
    if (found->challenged)
      low = count;
    else
      high = count - 1;
  }
  co_return low;
}

result<transaction_builder> set_covered_from(const records::reader& state, std::span<const deal> copies, epoch from) {
  transaction_builder t;
  for (const auto& copy : copies) {
    WEIR_TRY(const auto before, state.get<deal>(copy.uuid));
    auto after = before.value;
    after.warm.covered_from = from;
    t.update(before, after);
  }
  return t;
}

task<nothing> commit_covered_from(const service& owner, std::span<const deal> copies, epoch from) {
  while (!copies.empty()) {
    const auto batch = copies.first(std::min(copies.size(), dated_per_transaction));
    const auto build = [batch, from](const records::reader& state) { return set_covered_from(state, batch, from); };
    WEIR_AWAIT_CHECK(owner.commit(build));
    copies = copies.subspan(batch.size());
  }
  co_return nothing{};
}

} // namespace

task<nothing> date_adopted_copies(const service& owner, const set_query& query, const set_observation& seen) {
  if (!seen.listing)
    co_return nothing{};
  const auto proven_at = seen.listing->proven_at;
  std::vector<deal> adopted;
  for (const auto& d : query.deals)
    if (d.state == deal_state::activated && d.warm.covered_from == epoch{0} && seen.listing->has_piece_of(d))
      adopted.push_back(d);
  std::ranges::sort(adopted, {}, [](const deal& d) { return d.warm.piece_id; });
  std::span<const deal> left{adopted};
  if (proven_at != no_epoch) {
    WEIR_AWAIT(const auto proven, count_challenged(query, left, proven_at - seen.window));
    WEIR_AWAIT_CHECK(commit_covered_from(owner, left.first(proven), proven_at - seen.window));
    left = left.subspan(proven);
  }
  WEIR_AWAIT(const auto challenged, count_challenged(query, left, no_epoch));
  if (challenged > 0) {
    WEIR_AWAIT(const auto head, read_head_epoch(query));
    WEIR_AWAIT_CHECK(commit_covered_from(owner, left.first(challenged), head));
  }
  // The set's later readings lower this bound, as for any new copy.
  WEIR_AWAIT_CHECK(commit_covered_from(owner, left.subspan(challenged), seen.now + 2 * seen.period));
  co_return nothing{};
}

} // namespace weir::warm
