#include "actors/model/warm/account_rules.hpp"

#include "actors/model/warm/automatic_moves.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "actors/model/warm/payer.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/message.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>
#include <bit>

namespace weir::warm {

namespace {

token_amount left_of(const token_amount& allowed, const token_amount& used) {
  return std::max(allowed - used, token_amount{});
}

constexpr const char* early_warning_text = "The funds of warm storage for new data run out within 30 days.";

/// The forecast moves back and forth, as after each weekend of a laptop. That alone does not end the warning.
bool is_warning_kept(const account_record& before, const account_record& after, const token_amount& coming_deposit) {
  constexpr epoch_delta margin = 14 * epochs_per_day;
  return before.problem.code == errc::insufficient_funds && after.funds <= before.funds && coming_deposit.zero()
         && after.costs.runs_out_at != no_epoch && after.costs.runs_out_at - after.read_at <= funds_warning + margin;
}

/// The text stays the same while the situation does, because each new text raises an alert.
result<problem> account_problem(const records::reader& state, const account_record& account,
                                const token_amount& coming_deposit) {
  if (account.is_in_debt(account.read_at))
    return problem{
        errc::insufficient_funds,
        "The funds of warm storage have run out. No copy can be added, and the providers may delete the data."};
  const auto& costs = account.costs;
  const auto for_new_prices = prorated(costs.rent_rise, costs.lockup_epochs);
  const auto available = account.available + coming_deposit;
  if (available < for_new_prices)
    return problem{
        errc::insufficient_funds,
        "The prices of warm storage have risen, and the free funds do not cover that. Additions and removals wait."};
  if (const auto left = costs.runs_out_at - account.read_at; costs.runs_out_at != no_epoch && left <= funds_warning) {
    const auto* const text =
        left >= funds_alarm   ? early_warning_text
        : account.rent.zero() ? "The funds of warm storage do not cover the first copies."
        : left > 0            ? "The funds of warm storage for new data run out within 14 days."
                              : "The funds of warm storage for new data have run out. The rest is kept for the rent.";
    return problem{errc::insufficient_funds, text};
  }
  if (available < for_new_prices + costs.next_refill)
    return problem{errc::insufficient_funds,
                   "The free funds of warm storage do not cover the next refill of a data set's reserve "
                   "for fees. Additions and removals stop when that reserve is used up."};
  if (coming_deposit.zero() // a deposit renews the allowance
      && (account.lockup_allowance < for_new_prices + costs.next_refill || account.rent_allowance < costs.rent_rise))
    return problem{errc::insufficient_funds, "The allowance of the warm storage service is nearly used up. Any deposit "
                                             "renews it, also `weir wallet deposit 0USDFC`."};
  return unknown_pieces_problem(state);
}

result<token_amount> gas_of_last_message(const records::reader& state, const address& payer) {
  filecoin::message last;
  WEIR_CHECK(state.each<chain_message>([&](const stored<chain_message>& m) {
    if (m.value.from != payer || m.value.nonce < last.nonce)
      return;
    if (const auto sent = filecoin::decode_signed_message(m.value.signed_message))
      last = sent->msg;
  }));
  return filecoin::max_cost(last) - last.value;
}

problem provider_problem(const provider_info& entry, const error& ping, bool is_named) {
  if (entry.url.empty())
    return {errc::not_found, "The provider has left the registry, or has removed its address from it."};
  if (!entry.approved && !is_named)
    return {errc::forbidden, "The provider is not approved."};
  if (!entry.active)
    return {errc::forbidden, "The provider is not active."};
  if (multiaddr_of(entry.url).empty())
    return {errc::unsupported, "The provider has no service URL that Weir can use."};
  return ping.code == errc::none ? problem{}
                                 : problem{errc::unreachable, "The provider does not respond. " + ping.message};
}

} // namespace

result<problem> unknown_pieces_problem(const records::reader& state) {
  std::uint64_t unknown = 0;
  WEIR_CHECK(state.each<set_record>(
      [&unknown](const stored<set_record>& s) { unknown += s.value.end == no_epoch ? s.value.unknown_pieces : 0; }));
  if (unknown == 0)
    return problem{};
  return problem{errc::precondition, "The node's data sets hold " + std::to_string(unknown)
                                         + " pieces that it has no record of, as after a restore from an old backup. "
                                           "They are kept and paid for. `weir recover` reads them."};
}

epoch end_of_free_funds(const account_record& account) {
  return account.costs.runs_out_at != no_epoch ? account.costs.runs_out_at : account.top_up_by;
}

result<forecast_inputs> read_forecast_inputs(const records::reader& state, const account_reading& reading,
                                             bool auto_deposit) {
  forecast_inputs inputs;
  WEIR_TRY(inputs.waiting, read_waiting_copies(state));
  WEIR_TRY(inputs.bulk, read_bulk_additions(state, reading.prices, reading.at));
  WEIR_TRY(const auto known, state.find<account_record>(account_record::key));
  auto wallet = known ? known->value : account_record{};
  wallet.payer = reading.payer;
  wallet.fil = reading.seen.fil;
  wallet.tokens = reading.seen.tokens;
  wallet.read_at = reading.at;
  WEIR_TRY(const auto move, next_automatic_move(state, wallet, auto_deposit));
  inputs.coming_deposit = move.coming_deposit();
  inputs.tokens_since = move.waiting_since;
  return inputs;
}

result<funds_snapshot> assess_account(const records::reader& state, const account_reading& reading) {
  WEIR_TRY(const auto known, state.find<account_record>(account_record::key));
  const auto before = known && known->value.payer == reading.payer ? known->value : account_record{};
  const auto& seen = reading.seen;
  const token_amount month{epochs_per_month};
  funds_snapshot funds{before, reading.prices, reading.balances, reading.proving_period};
  auto& after = funds.account;
  after.payer = reading.payer;
  after.tag = known && !known->value.tag.empty() ? known->value.tag : reading.new_tag;
  after.read_at = reading.at;
  after.fil = seen.fil;
  after.tokens = seen.tokens;
  after.tokens_since = reading.inputs.tokens_since;
  after.funds = seen.funds;
  after.available = seen.available;
  after.rent = seen.rent_per_epoch * month;
  after.rent_allowance =
      seen.allowed.approved ? left_of(seen.allowed.rate, seen.allowed.rate_used) * month : token_amount{};
  after.lockup_allowance =
      seen.allowed.approved ? left_of(seen.allowed.lockup, seen.allowed.lockup_used) : token_amount{};
  const bool has_date = !seen.rent_per_epoch.zero() && seen.funded_until < never;
  after.top_up_by = has_date ? std::min(seen.funded_until, open_end) : no_epoch;
  after.tib_price = reading.prices.per_tib_month;
  after.set_price = reading.prices.per_set_month;
  after.contract_version = reading.contract_version;
  WEIR_TRY(const auto forecast, assess_costs(state, funds, reading.inputs));
  after.costs = forecast.costs;
  after.kept_until = has_date ? std::min(after.top_up_by, forecast.funds_end) + reading.prices.lockup_epochs : no_epoch;
  after.costs.message_gas = before.costs.message_gas;
  if (reading.has_sent) {
    WEIR_TRY(after.costs.message_gas, gas_of_last_message(state, after.payer));
  }
  WEIR_TRY(after.problem, account_problem(state, after, reading.inputs.coming_deposit));
  if (after.problem.code != errc::insufficient_funds && is_warning_kept(before, after, reading.inputs.coming_deposit))
    after.problem = {errc::insufficient_funds, early_warning_text};
  return funds;
}

result<transaction_builder> record_account(const records::reader& state, const account_record& after) {
  using records::fact;
  transaction_builder t;
  WEIR_TRY(const auto known, state.find<account_record>(account_record::key));
  const auto before = known ? known->value : account_record{};
  if (records::encode(after) == records::encode(before))
    return t;
  known ? t.update(*known, after) : t.create(after);
  const auto summary = [](const account_record& a) {
    return std::tuple{a.payer,
                      a.tokens,
                      a.funds,
                      a.rent,
                      a.top_up_by,
                      a.rent_allowance,
                      a.lockup_allowance,
                      a.tib_price,
                      a.set_price,
                      a.problem.message,
                      lacks_gas(a),
                      a.fil < token_amount{min_gas_reserve},
                      a.available.zero()};
  };
  if (summary(after) != summary(before))
    t.say(event_kind::warm_account_changed, "account", {}, {fact("funds", after.funds), fact("rent", after.rent)});
  if (after.problem.any() && after.problem.message != before.problem.message)
    t.say(event_kind::warm_problem, "account", {},
          {fact("code", std::string{to_string(after.problem.code)}), fact("message", after.problem.message)});
  return t;
}

allowance allowance_after(const account& before, const token_amount& deposit, const price_list& prices) {
  const auto funds = before.funds + deposit;
  auto wanted = before.allowed;
  wanted.approved = true;
  wanted.rate = std::max(wanted.rate, wanted.rate_used + funds.divided_by(epochs_per_month));
  wanted.lockup = std::max(wanted.lockup, wanted.lockup_used + funds);
  wanted.max_lockup_epochs = std::max(wanted.max_lockup_epochs, prices.lockup_epochs);
  return wanted;
}

std::string multiaddr_of(std::string_view url) {
  const bool is_secure = url.starts_with("https://");
  if (!is_secure && !url.starts_with("http://"))
    return {};
  std::string host{url.substr(url.find("//") + 2)};
  std::string port = is_secure ? "443" : "80";
  if (host.find_first_of("/@?#") != std::string::npos)
    return {};
  if (const auto colon = host.rfind(':'); colon != std::string::npos && !host.ends_with(']')) {
    port = host.substr(colon + 1);
    host.erase(colon);
  }
  std::string text = "/dns/" + host;
  if (host.starts_with('[') && host.ends_with(']'))
    text = "/ip6/" + host.substr(1, host.size() - 2);
  else if (host.find_first_not_of("0123456789.") == std::string::npos)
    text = "/ip4/" + host;
  text += "/tcp/" + port + (is_secure ? "/https" : "/http");
  return filecoin::multiaddr::parse(text) ? text : std::string{};
}

result<transaction_builder> record_provider(const records::reader& state, const provider_info& entry, const error& ping,
                                            epoch now, bool is_named, bool is_unlisted) {
  using records::fact;
  transaction_builder t;
  const auto id = entry.account.to_filecoin();
  if (id.kind() != address::protocol::delegated) // it would be taken for a miner
    return t;
  WEIR_TRY(const auto known, state.find<provider>(id));
  auto after = known ? known->value : provider{};
  after.id = id;
  after.kind = deal_kind::warm;
  after.registry_id = entry.id;
  after.owner = entry.payee.to_filecoin();
  after.name = entry.name;
  after.unapproved = !entry.approved;
  after.is_unlisted = is_unlisted;
  after.endorsed = entry.endorsed;
  after.indexes_ipfs = entry.indexes_ipfs;
  after.max_piece = std::bit_floor(entry.max_piece_size / 127 * 128);
  if (const auto reached_at = multiaddr_of(entry.url); !reached_at.empty()) { // else its pieces may be at the old one
    after.service_url = entry.url;
    after.multiaddrs = {reached_at};
  }
  const auto why = provider_problem(entry, ping, is_named);
  if (why.any() || !after.reachable)
    after.problem = why;
  after.reachable = !why.any();
  if (known && records::encode(after) == records::encode(known->value))
    return t;
  after.asked_at = now;
  known ? t.update(*known, after) : t.create(after);
  const auto kind =
      known && known->value.reachable && !after.reachable ? event_kind::provider_lost : event_kind::provider_changed;
  t.say(known ? kind : event_kind::provider_seen, filecoin::to_text(id), {},
        {fact("price", after.price), fact("reachable", after.reachable)});
  return t;
}

} // namespace weir::warm
