#include "actors/model/warm/top_up.hpp"

#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "actors/model/warm/automatic_moves.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/workload.hpp"
#include "actors/support/schema/records.hpp"
#include "messages/types/times.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

constexpr std::uint64_t atto_per_token = 1'000'000'000'000'000'000;
constexpr std::uint64_t top_up_months = 3;
/// Money is asked for only this long before it is needed.
constexpr epoch_delta request_period = 90 * epochs_per_day;

/// The result is a positive multiple of `step`.
token_amount rounded_up(const token_amount& amount, std::uint64_t step) {
  return std::max((amount + token_amount{step - 1}).divided_by(step), token_amount{1}) * token_amount{step};
}

/// What is missing today, and `top_up_months` of all costs. Each set may also need one refill of its reserve early.
result<token_amount> amount_to_add(const records::reader& state, const account_record& account) {
  std::uint64_t sets = 0;
  WEIR_CHECK(state.each<set_record>([&](const records::stored<set_record>& row) {
    sets += row.value.is_open() && row.value.payer == account.payer && row.value.data_set != 0 ? 1U : 0U;
  }));
  WEIR_TRY(const auto copies, read_waiting_copies(state));
  const auto& costs = account.costs;
  const auto waiting = cost_of_waiting(prices_of(account), copies, sets);
  const auto debt = account.is_in_debt(account.read_at) ? prorated(account.rent, account.read_at - account.top_up_by)
                                                        : token_amount{};
  const auto due = debt + waiting.fees + prorated(waiting.rent + costs.rent_rise, costs.lockup_epochs);
  return rounded_up(std::max(due - account.available, token_amount{})
                        + (account.monthly_cost() + waiting.rent) * token_amount{top_up_months}
                        + costs.reserve * token_amount{sets + waiting.new_sets},
                    atto_per_token);
}

/// `arrived` is the part of the wallet's tokens that is not deposited yet and can be.
std::string top_up_instruction(const top_up& t, const token_amount& arrived, bool is_paused) {
  std::string sent = arrived < t.amount ? usdfc_text(t.amount) : "";
  if (!t.gas.zero())
    sent += (sent.empty() ? "" : ", and ") + t.gas.fil() + (sent.empty() ? " for gas" : " for gas,");
  auto text = sent.empty() ? "The wallet " + t.address + " has the " + usdfc_text(t.amount) + "."
                           : "Send " + sent + " to " + t.address + ".";
  if (!sent.empty() && arrived >= t.amount)
    text += " That wallet has the " + usdfc_text(t.amount) + ".";
  if (t.is_automatic)
    return text + (is_paused ? " The node deposits the USDFC after `weir resume`." : " The node deposits the USDFC.");
  auto argument = usdfc_text(t.amount);
  std::erase(argument, ' ');
  return text + (sent.empty() ? " Run " : " Then run ") + (is_paused ? "`weir resume` and " : "")
         + "`weir wallet deposit " + argument + "`.";
}

} // namespace

std::string top_up::deadline_text() const {
  return "Top up by " + (date.empty() ? "epoch " + std::to_string(by.value) : date) + ".";
}

void top_up::describe(schema::builder& f) {
  f.named("TopUp");
  f("by", by, "The epoch at which the funds stop the first thing, which is usually new data.");
  f("date", date, "Its day in UTC, as in 2027-07-03. Empty until the node has seen a head of the chain.");
  f("amount", amount, "In attoUSDFC: what is missing today and three months of rent and fees, in whole tokens.");
  f("token", token);
  f("address", address, "The 0x address that receives it.");
  f("gas", gas, "The attoFIL that the address also needs for gas, or 0.");
  f("automatic", is_automatic, "The node deposits the tokens that arrive.");
  f("urgent", is_urgent, "The funds do not cover 14 days of rent and fees, with the data that waits.");
  f("instruction", instruction, "What to do, in words. It asks for USDFC only within 90 days of the date.");
}

result<std::optional<top_up>> read_top_up(const records::reader& state, const account_record& account,
                                          bool auto_deposit, const chain_evidence& chain) {
  top_up t;
  t.by = end_of_free_funds(account);
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  if (t.by == no_epoch || settings.is_rent_ended)
    return std::optional<top_up>{};
  if (const auto time = chain.time_of(t.by); time.value != 0)
    t.date = format_utc(time.value / 1000, "%F");
  WEIR_TRY(t.amount, amount_to_add(state, account));
  WEIR_TRY(const auto payer, eth_address::from_filecoin(account.payer));
  t.address = ethereum::address_text(payer);
  constexpr std::uint64_t messages_to_pay = 10;
  if (lacks_gas(account))
    t.gas = rounded_up(account.costs.message_gas * token_amount{messages_to_pay}, atto_per_token / 10);
  WEIR_TRY(t.is_automatic, deposits_automatically(state, auto_deposit));
  t.is_urgent = t.by - account.read_at < funds_alarm;
  WEIR_TRY(const auto arrived, t.is_automatic ? arrived_tokens(state, account) : result<token_amount>{account.tokens});
  WEIR_TRY(const auto pause, state.find<cluster::payment_pause>(cluster::payment_pause::key));
  if (t.by - account.read_at <= request_period || account.problem.code == errc::insufficient_funds)
    t.instruction = top_up_instruction(t, arrived, pause.has_value());
  else
    t.instruction = t.gas.zero() ? "Nothing is due yet." : "The next deposit will need " + t.gas.fil() + " for gas.";
  return std::optional{std::move(t)};
}

result<std::optional<top_up>> read_top_up(const records::reader& state, bool auto_deposit,
                                          const chain_evidence& chain) {
  WEIR_TRY(const auto account, state.find<account_record>(account_record::key));
  if (!account)
    return std::optional<top_up>{};
  return read_top_up(state, account->value, auto_deposit, chain);
}

} // namespace weir::warm
