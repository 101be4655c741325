#include "adapters/devnet/warm/contracts/rails.hpp"

#include "storage/ethereum/keccak.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

namespace {

constexpr std::uint64_t network_fee_divisor = 200;

token_amount rent_of(const token_amount& rate, std::uint64_t epochs) {
  return rate * token_amount{epochs};
}

/// How many more epochs the unlocked funds pay for. The rate is positive, and the prices keep it within 64 bits.
token_amount affordable_epochs(const pay_account& account) {
  return (account.funds - account.lockup).divided_by(word_of(account.lockup_rate).u64().value_or(UINT64_MAX));
}

std::uint64_t last_funded_epoch(const pay_account& account, std::uint64_t now) {
  if (account.lockup_rate.zero())
    return now;
  return account.settled_at
         + std::min(now - account.settled_at, word_of(affordable_epochs(account)).u64().value_or(UINT64_MAX));
}

payment_rail& edit_rail(frame& f, std::uint64_t id) {
  active_rail(f, id);
  return f.state.edit().rails[id];
}

operator_approval& service_approval(frame& f, const payment_rail& rail) {
  return f.state.edit().approvals[{rail.from, addresses().service}];
}

void change_usage(token_amount& usage, const token_amount& allowance, const token_amount& change, const char* error) {
  usage = std::max(token_amount{}, usage + change);
  if (change > token_amount{} && usage > allowance)
    revert_with(error, {word_of(allowance), word_of(usage)});
}

void change_rate_usage(operator_approval& approval, const token_amount& change) {
  change_usage(approval.rate_usage, approval.rate_allowance, change, "OperatorRateAllowanceExceeded(uint256,uint256)");
}

void change_lockup_usage(operator_approval& approval, const token_amount& change) {
  change_usage(approval.lockup_usage, approval.lockup_allowance, change,
               "OperatorLockupAllowanceExceeded(uint256,uint256)");
}

/// Moves funds to the payee, less the network's fee, which it returns.
token_amount pay_out(frame& f, const payment_rail& rail, const token_amount& amount) {
  auto& accounts = f.state.edit().accounts;
  auto fee = (amount + token_amount{network_fee_divisor - 1}).divided_by(network_fee_divisor);
  accounts[rail.from].funds = accounts[rail.from].funds - amount;
  accounts[rail.to].funds = accounts[rail.to].funds + amount - fee;
  accounts[addresses().pay].funds = accounts[addresses().pay].funds + fee;
  return fee;
}

void remember_rate(payment_rail& rail, std::uint64_t now) {
  if (rail.settled_until == now)
    return;
  if (rail.rate.zero() && rail.earlier_rates.empty())
    rail.settled_until = now;
  else if (rail.earlier_rates.empty() || rail.earlier_rates.back().until != now)
    rail.earlier_rates.push_back({rail.rate, now});
}

struct validated_epochs {
  std::uint64_t proven = 0, until = 0;
};

/// The service's verdict on the epochs after `from` up to `to`. Settlement stops before an open, unproven period.
validated_epochs validate_epochs(const frame& f, const data_set& set, std::uint64_t from, std::uint64_t to) {
  if (set.activation == 0 || to <= set.activation)
    return {0, to};
  const auto period = f.state->proving_period;
  auto start_of = [&](std::uint64_t number) { return set.activation + number * period; };
  validated_epochs out{0, to};
  for (const auto& range : set.proven)
    out.proven += std::clamp(start_of(range.end), from, to) - std::clamp(start_of(range.first), from, to);
  const auto last = (to - set.activation - 1) / period;
  if (!set.is_proven(last) && start_of(last + 1) >= f.now())
    out.until = std::max(from, start_of(last));
  return out;
}

/// Settles each rate's epochs in turn, and returns what is owed for them.
token_amount settle_segments(frame& f, payment_rail& rail, std::uint64_t target, bool validate) {
  auto& payer = f.state.edit().accounts[rail.from];
  token_amount owed;
  while (rail.settled_until < target) {
    const auto segment = rail.earlier_rates.empty() ? earlier_rate{rail.rate, UINT64_MAX} : rail.earlier_rates.front();
    const auto from = rail.settled_until, to = std::min(target, segment.until);
    const auto epochs = validate && !segment.rate.zero() ? validate_epochs(f, row_of(f.state->sets, rail.set), from, to)
                                                         : validated_epochs{to - from, to};
    owed = owed + rent_of(segment.rate, epochs.proven);
    payer.lockup = payer.lockup - rent_of(segment.rate, epochs.until - from);
    rail.settled_until = epochs.until;
    if (epochs.until < to)
      break;
    if (to == segment.until)
      rail.earlier_rates.erase(rail.earlier_rates.begin());
  }
  return owed;
}

} // namespace

account_forecast forecast(const pay_account& account, std::uint64_t now) {
  const auto rent = rent_of(account.lockup_rate, last_funded_epoch(account, now) - account.settled_at);
  return {account.lockup_rate.zero() ? uint256::max()
                                     : word_of(token_amount{account.settled_at} + affordable_epochs(account)),
          account.funds - account.lockup - rent};
}

pay_account& settle_account(frame& f, const eth_address& owner) {
  auto& account = f.state.edit().accounts[owner];
  if (account.funds < account.lockup)
    revert_saying("invariant failure: insufficient funds to cover lockup after function execution");
  const auto until = last_funded_epoch(account, f.now());
  account.lockup = account.lockup + rent_of(account.lockup_rate, until - account.settled_at);
  account.settled_at = until;
  return account;
}

uint256 shown_rail_id(const frame& f, std::uint64_t id) {
  auto shown = uint256::of(id);
  if (id >= f.state->first_wide_rail)
    std::ranges::copy(bytes_view{ethereum::keccak_256(shown.data).data}.first(24), shown.data.begin());
  return shown;
}

std::uint64_t rail_at(const frame& f, const abi_reader& in, std::size_t index) {
  const auto given = in.word(index);
  auto number = given;
  std::ranges::fill(std::span{number.data}.first(24), 0);
  const auto id = number.u64().value_or(0);
  return shown_rail_id(f, id) == given ? id : 0;
}

const payment_rail& active_rail(const frame& f, std::uint64_t id) {
  auto found = f.state->rails.find(id);
  if (found == f.state->rails.end())
    revert_with("RailInactiveOrSettled(uint256)", {id});
  return found->second;
}

std::uint64_t create_rail(frame& f, const eth_address& from, const eth_address& to, std::uint64_t set) {
  auto& state = f.state.edit();
  auto& rail = state.rails[state.next_rail];
  rail.from = from;
  rail.to = to;
  rail.set = set;
  rail.settled_until = f.now();
  return state.next_rail++;
}

void modify_rail_lockup(frame& f, std::uint64_t id, std::uint64_t period, const token_amount& fixed) {
  auto& rail = edit_rail(f, id);
  auto& payer = settle_account(f, rail.from);
  auto& approval = service_approval(f, rail);
  const auto& token = addresses().token;
  if (rail.end == 0 && payer.settled_at != f.now()) {
    if (period != rail.lockup_period)
      revert_with("LockupPeriodChangeNotAllowedDueToInsufficientFunds(address,address,uint256,uint256)",
                  {token, rail.from, rail.lockup_period, period});
    if (fixed > rail.fixed_lockup)
      revert_with("LockupFixedIncreaseNotAllowedDueToInsufficientFunds(address,address,uint256,uint256)",
                  {token, rail.from, word_of(rail.fixed_lockup), word_of(fixed)});
  }
  const auto change = fixed + rent_of(rail.rate, period) - rail.fixed_lockup - rent_of(rail.rate, rail.lockup_period);
  payer.lockup = payer.lockup + change;
  change_lockup_usage(approval, change);
  rail.lockup_period = period;
  rail.fixed_lockup = fixed;
  settle_account(f, rail.from);
}

void modify_rail_payment(frame& f, std::uint64_t id, const token_amount& rate, const token_amount& one_time) {
  auto& rail = edit_rail(f, id);
  auto& payer = settle_account(f, rail.from);
  auto& approval = service_approval(f, rail);
  if (rail.end != 0 && f.now() >= rail.end)
    revert_with("CannotModifyTerminatedRailBeyondEndEpoch(uint256,uint256,uint256)", {id, rail.end, f.now()});
  if (rail.end == 0 && payer.settled_at != f.now() && rate != rail.rate)
    revert_with("LockupNotSettledRateChangeNotAllowed(uint256,address,bool,uint256,uint256)",
                {id, rail.from, abi_value::boolean(false), word_of(rail.rate), word_of(rate)});
  const auto rate_change = rate - rail.rate;
  if (rail.end != 0 && rate_change > token_amount{})
    revert_with("RateChangeNotAllowedOnTerminatedRail(uint256)", {id});
  if (!rate_change.zero())
    remember_rate(rail, f.now());
  rail.rate = rate;
  rail.fixed_lockup = rail.fixed_lockup - one_time;
  if (rail.end == 0) {
    payer.lockup_rate = payer.lockup_rate + rate_change;
    change_rate_usage(approval, rate_change);
  }
  const auto lockup_change = rent_of(rate_change, rail.end == 0 ? rail.lockup_period : rail.end - f.now());
  payer.lockup = payer.lockup + lockup_change - one_time;
  change_lockup_usage(approval, lockup_change);
  // A fee uses the allowance up for good.
  change_lockup_usage(approval, -one_time);
  approval.lockup_allowance = std::max(token_amount{}, approval.lockup_allowance - one_time);
  pay_out(f, rail, one_time);
  settle_account(f, rail.from);
}

std::uint64_t terminate_rail(frame& f, std::uint64_t id) {
  auto& rail = edit_rail(f, id);
  auto& payer = settle_account(f, rail.from);
  rail.end = payer.settled_at + rail.lockup_period;
  payer.lockup_rate = payer.lockup_rate - rail.rate;
  change_rate_usage(service_approval(f, rail), -rail.rate);
  settle_account(f, rail.from);
  return rail.end;
}

settlement settle_rail(frame& f, std::uint64_t id, std::uint64_t until, bool validate) {
  auto& rail = edit_rail(f, id);
  const auto owner = rail.from;
  auto& payer = settle_account(f, owner);
  if (until > f.now())
    revert_with("CannotSettleFutureEpochs(uint256,uint256,uint256)", {id, until, f.now()});
  const auto start = rail.settled_until, target = std::min(until, rail.end == 0 ? payer.settled_at : rail.end);
  const bool one_rate = rail.earlier_rates.empty();
  settlement done;
  done.paid = settle_segments(f, rail, target, validate);
  if (start < target && one_rate && rail.settled_until == start)
    revert_with("NoProgressInSettlement(uint256,uint256,uint256)", {id, start + 1, start});
  done.network_fee = pay_out(f, rail, done.paid);
  done.settled_until = rail.settled_until;
  if (rail.end != 0 && rail.settled_until >= rail.end) {
    payer.lockup = payer.lockup - rail.fixed_lockup;
    change_lockup_usage(service_approval(f, rail), -(rail.fixed_lockup + rent_of(rail.rate, rail.lockup_period)));
    f.state.edit().rails.erase(id);
  }
  settle_account(f, owner);
  return done;
}

} // namespace weir::devnet::contracts
