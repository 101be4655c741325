// What changes take from the funds, the forecast of fees, and the account's date and alerts.
#include "actors/model/warm/account_rules.hpp"
#include "actors/model/warm/forecast.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/top_up.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

namespace weir::test {
namespace {

struct warm_costs : warm_fixture {
  static constexpr epoch_delta day = epochs_per_day, hour = day / 24;
  static constexpr warm::fee_counts addition{.additions = 1, .added_pieces = 1};
  static constexpr warm::fee_counts removal{.removals = 1, .removed_pieces = 1};
  warm::account_reading reading;
  warm::set_record set = set_at(1);

  static token_amount usdfc(const std::string& amount) { return warm::parse_usdfc(amount + "USDFC").value_or({}); }

  void SetUp() override {
    warm_fixture::SetUp();
    reading.payer = set.payer;
    reading.prices = {usdfc("2.5"),   usdfc("0.024"),   usdfc("0.025"), usdfc("0.0005"), usdfc("0.0003"),
                      usdfc("0.002"), usdfc("0.00112"), usdfc("0.1"),   usdfc("0.005"),  30 * day};
    reading.seen.allowed.approved = true;
    reading.seen.allowed.rate = reading.seen.allowed.lockup = usdfc("100");
    reading.seen.rent_per_epoch = warm::set_rent_per_epoch(reading.prices, 2000);
    reading.balances[set.id] = {usdfc("0.1"), {}, reading.seen.rent_per_epoch, 2000};
  }

  warm::funds_snapshot with_free(const std::string& amount) {
    save(set);
    reading.at = now;
    reading.seen.available = usdfc(amount);
    reading.seen.funded_until = now + static_cast<epoch_delta>(std::stod(amount) / 0.024 * 30 * day);
    const auto funds = warm::assess_account(*store->snapshot(), reading);
    EXPECT_TRUE(funds);
    return funds.value_or({});
  }

  bool can_add(const std::string& amount, const std::string& to = "01") {
    return static_cast<bool>(warm::check_additions(with_free(amount), {{to, {1, 1000}}}, now));
  }

  bool can_remove(const std::string& amount) {
    return static_cast<bool>(warm::check_removal(with_free(amount), set.id, {1, 1000}, now));
  }

  void repeat(const warm::fee_counts& paid, int count, epoch_delta interval) {
    for (int i = 0; i < count; ++i, now = now + interval)
      warm::record_fees(set, paid, now);
  }

  token_amount forecast(std::uint64_t expiring_versions = 0) const {
    return warm::forecast_fees(reading.prices, {&set, 1}, expiring_versions, now).at(0);
  }
};

TEST_F(warm_costs, a_fee_needs_free_funds_only_when_it_refills_the_reserve) {
  reading.balances[set.id].reserve = usdfc("0.0058");
  EXPECT_TRUE(can_add("0.0001"));
  reading.balances[set.id].reserve = usdfc("0.0057");
  EXPECT_FALSE(can_add("0.0951"));
  EXPECT_TRUE(can_add("0.0952"));
  EXPECT_FALSE(can_add("0.124", "new"));
  EXPECT_TRUE(can_add("0.1241", "new"));
}

TEST_F(warm_costs, every_change_needs_the_funds_for_the_current_prices) {
  EXPECT_TRUE(can_remove("0.002"));
  EXPECT_FALSE(can_remove("0.001"));
  reading.prices.per_set_month = usdfc("0.12");
  EXPECT_FALSE(can_add("0.095"));
  EXPECT_FALSE(can_remove("0.1"));
  EXPECT_TRUE(can_remove("0.11"));
  reading.balances["other"] = reading.balances[set.id];
  EXPECT_FALSE(can_remove("0.11"));
  EXPECT_TRUE(can_add("0.11"));
  reading.balances["other"].pending_fees = reading.prices.removal_fee;
  EXPECT_FALSE(can_add("0.11"));
  EXPECT_GT(warm::held_for_removals(with_free("0.11")), usdfc("0.096"));
}

TEST_F(warm_costs, a_first_upload_is_not_extrapolated) {
  repeat({.additions = 50, .added_pieces = 2000}, 1, day);
  EXPECT_EQ(forecast(), token_amount{});
  repeat(addition, 6, day);
  EXPECT_EQ(forecast(), usdfc("0.024"));
}

TEST_F(warm_costs, bulk_pieces_recur_only_if_each_of_four_weeks_had_them) {
  warm::bulk_additions bulk;
  const auto upload_for = [&](int days) {
    for (int i = 0; i < 24 * days; ++i) {
      bulk[set.id].push_back(now);
      repeat(addition, 1, hour);
    }
    return warm::forecast_fees(reading.prices, {&set, 1}, 0, now - 1, bulk).at(0);
  };
  EXPECT_EQ(upload_for(12), token_amount{});
  EXPECT_EQ(upload_for(16), usdfc("0.576"));
  repeat(addition, 8, day);
  EXPECT_LE(upload_for(0), usdfc("0.024"));
}

TEST_F(warm_costs, the_copies_that_wait_shorten_the_time_left) {
  const auto days_left = [this] { return (with_free("0.2").account.costs.runs_out_at - now) / day; };
  const auto without = days_left();
  reading.inputs.waiting = {.count = 100, .size = 100, .providers = 1}; // the reserve pays for these
  EXPECT_NEAR(static_cast<double>(days_left()), static_cast<double>(without), 1);
  reading.inputs.waiting.count = 400; // three refills
  EXPECT_EQ(days_left(), 0);
  EXPECT_EQ(with_free("0.2").account.kept_until, now + 30 * day);
  reading.inputs.coming_deposit = usdfc("1");
  EXPECT_GT(days_left(), 30);
  EXPECT_EQ(with_free("0.2").account.problem.code, errc::none);
}

TEST_F(warm_costs, only_missing_copies_that_no_budget_holds_back_are_waiting) {
  const auto waiting = [this] { return warm::read_waiting_copies(*store->snapshot()).value_or({}).count; };
  EXPECT_EQ(waiting(), 2U);
  add_copy(1, deal_state::published);
  EXPECT_EQ(waiting(), 1U);
  held.problem = {errc::over_budget, "The budget is used up."};
  save(held);
  EXPECT_EQ(waiting(), 0U);
}

TEST_F(warm_costs, the_top_up_pays_the_debt_and_names_the_gas) {
  auto account = with_free("0").account;
  account.rent = usdfc("10");
  account.top_up_by = account.costs.runs_out_at = now - 15 * day;
  const auto top_up =
      warm::read_top_up(*store->snapshot(), account, false, {}).value_or(std::nullopt).value_or(warm::top_up{});
  EXPECT_EQ(top_up.amount, usdfc("36")); // half a month of debt, three months, and the reserves
  EXPECT_TRUE(top_up.is_urgent);
  EXPECT_EQ(top_up.instruction,
            "Send 36 USDFC, and 0.1 FIL for gas, to " + top_up.address + ". Then run `weir wallet deposit 36USDFC`.");
}

TEST_F(warm_costs, removals_count_once_before_and_after_they_begin) {
  repeat(addition, 7, day);
  EXPECT_EQ(forecast(100), usdfc("0.084"));
  auto both = addition;
  both += removal;
  repeat(both, 10, day);
  EXPECT_EQ(forecast(100), usdfc("0.084"));
  repeat(both, 400, day);
  EXPECT_EQ(forecast(100), usdfc("0.084"));
  EXPECT_EQ(set.fees.size(), 30U);
  now = now + 30 * day;
  EXPECT_EQ(forecast(100), token_amount{});
}

TEST_F(warm_costs, a_sudden_rise_shows_within_three_days) {
  repeat(addition, 25, day);
  repeat(addition, 60, hour);
  EXPECT_EQ(forecast(), usdfc("0.576"));
}

TEST_F(warm_costs, only_a_deposit_or_a_much_later_date_ends_the_warning) {
  const auto warns_with = [this](const std::string& amount) { return with_free(amount).account.problem.any(); };
  reading.prices.reserve = usdfc("0.01"); // so that the next refill is covered
  EXPECT_FALSE(warns_with("0.052"));      // 35 days, and the month that new data must leave
  save(with_free("0.047").account);
  EXPECT_TRUE(warns_with("0.052"));
  EXPECT_FALSE(warns_with("0.064"));
  reading.seen.funds = reading.seen.funds + usdfc("0.005");
  EXPECT_FALSE(warns_with("0.052"));
}

TEST_F(warm_costs, the_funds_end_with_the_first_refill_that_they_do_not_cover) {
  repeat(addition, 48, hour);
  const auto account = with_free("0.35").account;
  EXPECT_EQ((account.costs.runs_out_at - now) / hour, 475); // four refills of 0.095, at 0.0008 an hour
  EXPECT_EQ(account.problem.code, errc::insufficient_funds);
  EXPECT_FALSE(account.is_in_debt(now + 400 * day));
}

TEST_F(warm_costs, a_refill_that_is_not_covered_is_reported_without_any_history) {
  EXPECT_EQ(with_free("0.094").account.problem.code, errc::insufficient_funds);
  EXPECT_EQ(with_free("0.096").account.problem.code, errc::none);
  reading.seen.allowed.lockup = usdfc("0.09");
  EXPECT_EQ(with_free("1").account.problem.code, errc::insufficient_funds);
}

} // namespace
} // namespace weir::test
