#include "actors/model/warm/automatic_moves.hpp"

#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/wallet/message_outcome.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "messages/actors/warm.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// Each repetition of a failed message costs gas. A refusal costs only calls, so its waits begin shorter.
constexpr epoch_delta wait_after_failed_move = epochs_per_day / 4, wait_after_first_refusal = 10;
/// 0.01 USDFC. Anyone can send less in order to waste the account's gas.
constexpr std::uint64_t min_automatic_deposit = 10'000'000'000'000'000;

/// In the order of their nonces.
result<std::vector<chain_message>> messages_of_account(const records::reader& state, const address& payer) {
  std::vector<chain_message> found;
  WEIR_CHECK(state.each<chain_message>([&](const records::stored<chain_message>& m) {
    if (m.value.from == payer)
      found.push_back(m.value);
  }));
  std::ranges::sort(found, {}, [](const chain_message& m) { return std::pair{m.nonce, m.created_at}; });
  return found;
}

/// An argument of the message's contract call. The words follow a CBOR header and a selector, which fill no word.
token_amount amount_argument(const chain_message& m, std::size_t index) {
  constexpr std::size_t word = 32;
  const auto offset = m.params.size() % word + index * word;
  if (offset + word > m.params.size())
    return {};
  return uint256::from_bytes(bytes_view{m.params}.subspan(offset, word)).value_or({}).amount();
}

/// Leaves out the tokens that were withdrawn, and neither sent on nor deposited by a command since.
token_amount without_withdrawn(const token_amount& tokens, const std::vector<chain_message>& messages) {
  token_amount left;
  for (const auto& m : messages) {
    if (!counts_as_made(m))
      continue;
    if (m.purpose == "warm-withdraw")
      left = left + amount_argument(m, 1);
    else if (m.purpose == "warm-send" || m.purpose == "warm-deposit")
      left = std::max(left - amount_argument(m, m.purpose == "warm-send" ? 1 : 2), token_amount{});
  }
  return std::max(tokens - left, token_amount{});
}

epoch earliest_next_move(const account_record& account, const std::vector<chain_message>& messages) {
  auto earliest = no_epoch;
  if (const auto& refused = account.refusal; refused.count != 0)
    earliest =
        refused.at + std::min(wait_after_first_refusal << std::min(refused.count - 1, 10U), wait_after_failed_move);
  if (!messages.empty() && messages.back().state == message_state::failed)
    earliest = std::max(earliest, messages.back().created_at + wait_after_failed_move);
  if (!messages.empty() && messages.back().state == message_state::landed) // a reading must include that message
    earliest = std::max(earliest, messages.back().landed_at + max_read_lag);
  return earliest;
}

void note_obstacle(const account_record& account, const std::vector<chain_message>& messages, automatic_move& next) {
  const auto is_stuck = [&account](const chain_message& m) {
    return !has_message_ended(m) && account.read_at - m.created_at >= epochs_per_day;
  };
  next.remedy = "The node retries every six hours. `weir wallet deposit AMOUNT` tries at once, and `weir doctor` "
                "checks the endpoint.";
  if (lacks_gas(account)) {
    next.obstacle = {errc::insufficient_funds, "The wallet has too little FIL for gas."};
    next.remedy =
        "Send 0.1 FIL to " + ethereum::address_text(eth_address::from_filecoin(account.payer).value_or({})) + ".";
  } else if (std::ranges::any_of(messages, is_stuck)) {
    next.obstacle = {errc::timeout, "A message of the account has not been executed for a day."};
    next.remedy = "Run `weir doctor`. If gas is expensive, raise `max-fee`.";
  } else if (account.refusal.count != 0 && account.refusal.at >= next.waiting_since) {
    next.obstacle = account.refusal.problem;
  } else if (!messages.empty() && messages.back().state == message_state::failed) {
    next.obstacle = {errc::chain_error, messages.back().problem.message};
  }
}

} // namespace

result<bool> deposits_automatically(const records::reader& state, bool auto_deposit) {
  WEIR_TRY(const auto budget, state.find<rent_budget>(node_budget_key));
  return auto_deposit && budget;
}

result<token_amount> arrived_tokens(const records::reader& state, const account_record& account) {
  WEIR_TRY(const auto messages, messages_of_account(state, account.payer));
  return without_withdrawn(account.tokens, messages);
}

result<automatic_move> next_automatic_move(const records::reader& state, const account_record& account,
                                           bool auto_deposit) {
  automatic_move next;
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  WEIR_TRY(const auto pause, state.find<cluster::payment_pause>(cluster::payment_pause::key));
  const bool withdraws = settings.is_rent_ended && account.rent.zero() && !account.available.zero();
  const bool deposits = auto_deposit && !settings.is_rent_ended && !account.tokens.zero();
  if (pause || (!withdraws && !deposits))
    return next;
  WEIR_TRY(const auto messages, messages_of_account(state, account.payer));
  if (deposits) {
    const auto arrived = without_withdrawn(account.tokens, messages);
    if (arrived < token_amount{min_automatic_deposit})
      return next;
    next.waiting = arrived;
    next.waiting_since = account.tokens_since == no_epoch ? account.read_at : account.tokens_since;
    for (const auto& m : messages) // further tokens can arrive before a reading shows the wallet empty
      if (m.state == message_state::landed && m.purpose == "warm-auto-deposit")
        next.waiting_since = std::max(next.waiting_since, m.landed_at);
    WEIR_TRY(const bool has_budget, deposits_automatically(state, auto_deposit));
    if (!has_budget) {
      next.obstacle = {errc::precondition, "`auto-deposit` needs a budget."};
      next.remedy = "Set one with `weir warm budget AMOUNT`.";
      return next;
    }
    note_obstacle(account, messages, next);
  }
  if (account.fil < token_amount{min_gas_reserve} || !std::ranges::all_of(messages, has_message_ended))
    return next;
  next.not_before = earliest_next_move(account, messages);
  next.request = deposits ? move_funds{.amount = next.waiting, .is_automatic = true}
                          : move_funds{.is_deposit = false, .is_automatic = true};
  return next;
}

result<transaction_builder> record_move_outcome(const records::reader& state, const status& outcome, epoch now) {
  constexpr std::array refusals{errc::chain_error, errc::insufficient_funds, errc::precondition, errc::not_found,
                                errc::unsupported, errc::protocol,           errc::signature};
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<account_record>(account_record::key));
  auto after = before.value;
  if (outcome ? after.refusal.count == 0 : std::ranges::count(refusals, outcome.error().code) == 0)
    return t;
  after.refusal = {};
  if (!outcome)
    after.refusal = {before.value.refusal.count + 1, now, {outcome.error().code, outcome.error().message}};
  t.update(before, after);
  t.say(event_kind::warm_account_changed, "account", {},
        {records::fact("funds", after.funds), records::fact("rent", after.rent)});
  return t;
}

} // namespace weir::warm
