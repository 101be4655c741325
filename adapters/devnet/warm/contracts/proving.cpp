// The calls that Curio makes for a data set without being asked.
#include "adapters/devnet/warm/contracts/data_sets.hpp"
#include "adapters/devnet/warm/contracts/rails.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

namespace {

constexpr std::uint64_t settlement_interval = epochs_per_day;
constexpr std::uint64_t debtor_grace = 60 * epochs_per_day;

enum class duty : std::uint8_t { prove, next_period, clean_up };

struct scheduled_duty {
  std::uint64_t at = UINT64_MAX;
  duty what = duty::next_period;
  std::uint64_t set = 0;
};

scheduled_duty next_duty(const contract_state& state, std::uint64_t id, const data_set& set) {
  scheduled_duty next;
  if (row_of(state.providers, set.provider).silent)
    return next;
  if (set.deadline != 0 && !set.proven_this_period && set.not_before <= set.deadline)
    next = {std::max(set.not_before, set.deadline - state.challenge_window + 1), duty::prove, id};
  else if (set.deadline != 0 || set.leaves > 0)
    next = {std::max(set.not_before, set.deadline + 1), duty::next_period, id};
  if (set.end == 0 || next.at <= set.end)
    return next;
  // By then the last period has closed, so the rail can be settled to its end.
  return {std::max(set.not_before, std::max(set.end, set.terminated_at) + state.proving_period + 1), duty::clean_up,
          id};
}

/// Runs one of the provider's transactions, and undoes it if it reverts.
template <class Call>
bool try_transaction(frame& f, Call call) {
  auto before = f.state;
  try {
    call();
    return true;
  } catch (const revert&) {
    f.state = std::move(before);
    return false;
  }
}

void record_proof(frame& f, data_set& set) {
  const auto period = (f.now() - set.activation - 1) / f.state->proving_period;
  if (set.proven.empty() || set.proven.back().end < period)
    set.proven.push_back({period, period});
  set.proven.back().end = period + 1;
  set.proven_this_period = true;
  set.last_proven = f.now();
}

void apply_removals(frame& f, std::uint64_t id) {
  auto& set = f.state.edit().sets[id];
  for (auto piece : std::exchange(set.removals, {}))
    set.leaves -= set.pieces.edit().extract(piece).mapped().leaves;
  update_rent(f, set);
}

void begin_period(frame& f, data_set& set) {
  const auto period = f.state->proving_period;
  if (set.activation == 0)
    set.activation = f.now();
  else if (set.deadline != 0 && set.awaited_periods > 0)
    --set.awaited_periods;
  // A set that starts or restarts proving gets at least a whole period before its deadline.
  const auto covered = set.deadline == 0 ? f.now() + period : f.now();
  set.deadline = set.activation + ((covered - set.activation - 1) / period + 1) * period;
  set.proven_this_period = false;
  set.challenged_pieces = set.next_piece;
  set.challenged_leaves = set.leaves;
  set.not_before = f.now() + 1;
  if (set.leaves == 0) {
    set.deadline = 0;
    set.awaited_periods = 0;
    set.last_proven = f.now();
  }
}

void retry_next_period(frame& f, std::uint64_t id) {
  auto& set = f.state.edit().sets[id];
  set.not_before = f.now() + f.state->proving_period;
  set.awaited_periods = 0;
}

void collect_rent(frame& f, std::uint64_t id) {
  const auto& set = row_of(f.state->sets, id);
  const auto rail = set.rail;
  if (set.end != 0 || f.now() - active_rail(f, rail).settled_until < settlement_interval)
    return;
  const auto funded_until = forecast(row_of(f.state->accounts, set.payer), f.now()).funded_until;
  if (f.now() > debtor_grace && funded_until < uint256::of(f.now() - debtor_grace))
    try_transaction(f, [&] { terminate_data_set(f, id, {}); });
  else if (uint256::of(active_rail(f, rail).settled_until) < funded_until)
    try_transaction(f, [&] { settle_rail(f, rail, f.now()); });
}

void perform(frame& f, const scheduled_duty& due) {
  const auto id = due.set;
  if (due.what == duty::prove)
    return record_proof(f, f.state.edit().sets[id]);
  if (due.what == duty::clean_up) {
    const auto rail = row_of(f.state->sets, id).rail;
    const bool deleted = try_transaction(f, [&] {
      if (f.state->rails.contains(rail))
        settle_rail(f, rail, f.now());
      delete_data_set(f, id);
    });
    if (!deleted)
      retry_next_period(f, id);
    return;
  }
  // A debtor's rate cannot change, so a removal stops the proofs of its set until the payer deposits.
  if (row_of(f.state->sets, id).removals.empty() || try_transaction(f, [&] { apply_removals(f, id); }))
    begin_period(f, f.state.edit().sets[id]);
  else
    retry_next_period(f, id);
  collect_rent(f, id);
}

} // namespace

void run_providers(shared_state& state, std::uint64_t until) {
  for (;;) {
    scheduled_duty first;
    for (const auto& [id, set] : state->sets)
      if (const auto next = next_duty(*state, id, set); next.at < first.at)
        first = next;
    if (first.at > until)
      return;
    const block_context block{.number = first.at};
    const auto provider = row_of(state->providers, row_of(state->sets, first.set).provider).account;
    frame f{std::move(state), block, provider};
    perform(f, first);
    state = std::move(f.state);
  }
}

bool first_proofs_awaited(const contract_state& state) {
  return std::ranges::any_of(state.sets, [&](const auto& row) {
    return row.second.awaited_periods > 0 && !row_of(state.providers, row.second.provider).silent;
  });
}

} // namespace weir::devnet::contracts
