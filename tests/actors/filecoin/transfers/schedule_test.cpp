// The rules of the transfer queue, on a simulated link.
#include "actors/model/transfers/transfer_schedule.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace weir::test {
namespace {

constexpr std::uint64_t gib_piece = 1ULL << 30, sector_piece = 32ULL << 30, home_rate = 2'500'000;
using started_keys = std::vector<std::string>;

/// The running transfers share the link equally, and none is faster than `provider_rate`.
struct simulated_link : ::testing::Test {
  struct flow {
    std::uint64_t size = 0, sent = 0;
    std::int64_t began = 0;
  };

  void want(const std::string& key, std::uint64_t size, transfer_rank rank = {}) {
    sizes[key] = size;
    schedule.request(key, {kind, size, 1, rank, kind == transfer_kind::upload ? max_upload_time : max_download_time});
  }
  void want_many(int count, std::uint64_t size) {
    for (int i = 0; i < count; ++i)
      want(std::to_string(i), size, {.built_at = i});
  }
  void run_for(std::chrono::seconds time) {
    for (const auto end = second + time.count(); second < end && !sizes.empty(); ++second) {
      for (const auto& key : schedule.advance(false))
        if (!silent.contains(key))
          flows[key] = {sizes.at(key), 0, second};
      most_at_once = std::max(most_at_once, flows.size());
      schedule.pass_time(std::chrono::seconds{1});
      const auto share = std::min(provider_rate, link_rate / std::max<std::size_t>(flows.size(), 1));
      for (auto at = flows.begin(); at != flows.end();) {
        auto& [key, f] = *at;
        f.sent = std::min(f.size, f.sent + share);
        schedule.set_progress(key, f.sent, f.sent == f.size);
        if (f.sent < f.size) {
          ++at;
          continue;
        }
        longest = std::max(longest, std::chrono::seconds{second - f.began});
        schedule.remove(key);
        sizes.erase(key);
        at = flows.erase(at);
      }
    }
  }
  double used_share(std::uint64_t bytes) const {
    return static_cast<double>(bytes) / static_cast<double>(link_rate) / static_cast<double>(second);
  }

  transfer_schedule schedule{{0, 0}};
  transfer_kind kind = transfer_kind::download;
  std::uint64_t link_rate = home_rate, provider_rate = UINT64_MAX;
  std::map<std::string, std::uint64_t> sizes;
  std::map<std::string, flow> flows;
  std::set<std::string> silent;
  std::int64_t second = 0;
  std::size_t most_at_once = 0;
  std::chrono::seconds longest{};
};

TEST_F(simulated_link, six_copies_of_a_large_piece_do_not_share_a_home_link) {
  want_many(6, sector_piece);
  run_for(std::chrono::hours{30});
  EXPECT_TRUE(sizes.empty());
  EXPECT_LE(most_at_once, 3U) << "two for the trial, and the next in their last minute";
  EXPECT_LE(longest, std::chrono::hours{8});
  EXPECT_GE(used_share(6 * sector_piece), 0.99);
  EXPECT_NEAR(static_cast<double>(schedule.link().measured_rate()), home_rate, home_rate / 20.0);
}

TEST_F(simulated_link, slow_providers_run_side_by_side_until_they_fill_a_fast_link) {
  link_rate = 100'000'000;
  provider_rate = 20'000'000;
  want_many(40, sector_piece);
  run_for(std::chrono::hours{30});
  EXPECT_GE(used_share(40 * sector_piece), 0.85);
  EXPECT_LE(most_at_once, 8U);
}

TEST_F(simulated_link, uploads_leave_no_gap) {
  kind = transfer_kind::upload;
  want_many(30, 16 << 20);
  run_for(std::chrono::hours{1});
  EXPECT_GE(used_share(30 * (16 << 20)), 0.93); // each loses the rest of its last simulated second
  EXPECT_LE(most_at_once, 3U);
}

TEST_F(simulated_link, full_warm_pieces_end_within_the_providers_limit_at_6_mbit) {
  kind = transfer_kind::upload;
  link_rate = 750'000;
  want_many(5, gib_piece);
  run_for(std::chrono::hours{3});
  EXPECT_TRUE(sizes.empty());
  EXPECT_LE(longest, max_upload_time);
}

TEST_F(simulated_link, a_limit_that_is_reached_needs_no_second_transfer) {
  schedule = transfer_schedule{{home_rate, 0}};
  want_many(2, sector_piece);
  run_for(std::chrono::hours{3});
  EXPECT_EQ(most_at_once, 1U);
}

TEST_F(simulated_link, a_limit_is_not_taken_for_the_rate_of_the_link) {
  link_rate = 50'000;
  schedule = transfer_schedule{{link_rate, 0}};
  want("piece", gib_piece);
  run_for(std::chrono::minutes{1});
  EXPECT_EQ(schedule.link().planning_rate(), link_rate);
  EXPECT_EQ(link_estimator(0, schedule.link().measured_rate()).planning_rate(), link_estimator::assumed_rate);
}

TEST_F(simulated_link, an_outage_does_not_lower_the_measured_rate) {
  want("piece", sector_piece);
  run_for(std::chrono::minutes{1});
  EXPECT_EQ(schedule.backlog().rate, home_rate);
  link_rate = 0;
  run_for(std::chrono::minutes{1});
  EXPECT_EQ(schedule.backlog().rate, 0U);
  link_rate = home_rate;
  run_for(std::chrono::seconds{5});
  EXPECT_EQ(schedule.link().measured_rate(), home_rate);
}

TEST_F(simulated_link, transfers_of_a_second_correct_the_rate_of_a_link_that_was_slow) {
  schedule = transfer_schedule{{0, link_estimator::min_rate}};
  kind = transfer_kind::upload;
  link_rate = 100'000'000;
  want_many(2, 64 << 20);
  run_for(std::chrono::minutes{1});
  EXPECT_GT(schedule.link().measured_rate(), 20'000'000U);
  EXPECT_LE(schedule.link().measured_rate(), link_rate);
}

TEST_F(simulated_link, a_transfer_that_moves_nothing_gives_up_the_link) {
  silent = {"0"};
  want_many(2, sector_piece);
  run_for(std::chrono::minutes{1});
  EXPECT_EQ(schedule.granted("1"), 0U);
  run_for(std::chrono::minutes{2});
  EXPECT_EQ(schedule.granted("1"), 1U);
}

TEST_F(simulated_link, idle_transfers_are_planned_for_because_they_may_resume) {
  silent = {"0", "1", "2", "3", "4", "5"};
  want_many(6, sector_piece);
  run_for(std::chrono::minutes{50});
  EXPECT_EQ(schedule.backlog().running, 3U) << "a fourth would make them take 15 hours";
  run_for(std::chrono::minutes{30});
  EXPECT_EQ(schedule.backlog().running, 6U);
}

TEST_F(simulated_link, deals_of_minutes_start_at_once_beside_a_long_transfer_but_cannot_starve_it) {
  want("large", sector_piece);
  run_for(std::chrono::seconds{1});
  int started = 0;
  for (; started < 100; ++started) {
    schedule.request("small", {transfer_kind::download, 100'000'000, 6});
    if (schedule.advance(false).empty())
      break;
    EXPECT_EQ(schedule.granted("small"), 6U);
    schedule.remove("small");
  }
  EXPECT_EQ(started, 8) << "30 minutes of the link";
}

TEST_F(simulated_link, a_long_demand_gets_one_copy_and_the_backlog_counts_all) {
  schedule.request("piece", {transfer_kind::download, sector_piece, 6});
  schedule.request("waits", {transfer_kind::download, sector_piece, 2, {.copies = 1}});
  EXPECT_EQ(schedule.advance(false), started_keys{"piece"});
  EXPECT_EQ(schedule.granted("piece"), 1U);
  EXPECT_EQ(schedule.backlog().bytes_left, 8 * sector_piece);
  EXPECT_EQ(schedule.backlog().waiting, 7U);
}

TEST_F(simulated_link, upkeep_goes_by_deadline_and_first_copies_before_further_ones_unless_the_disk_is_short) {
  const auto order = [this](bool is_disk_short) {
    want("further", sector_piece, {.copies = 1, .built_at = 1});
    want("first", sector_piece, {.built_at = 2});
    want("newer", sector_piece, {.built_at = 3});
    want("repair", sector_piece, {.is_upkeep = true, .copies = 5});
    want("late", sector_piece, {.is_upkeep = true, .deadline = 200});
    want("soon", sector_piece, {.is_upkeep = true, .deadline = 100, .copies = 3});
    started_keys all;
    for (auto next = schedule.advance(is_disk_short); !next.empty(); next = schedule.advance(is_disk_short)) {
      all.push_back(next.at(0));
      schedule.remove(next[0]);
    }
    return all;
  };
  EXPECT_EQ(order(false), (started_keys{"soon", "late", "repair", "first", "newer", "further"}));
  EXPECT_EQ(order(true), (started_keys{"soon", "late", "repair", "further", "first", "newer"}));
}

TEST(rate_limiter, streams_wait_in_turn_and_an_idle_time_is_not_saved_up) {
  rate_limiter limiter;
  const auto start = rate_limiter::clock::time_point{} + std::chrono::hours{1};
  EXPECT_EQ(limiter.take(1'000'000, start).count(), 0);
  limiter.set_limit(100'000);
  EXPECT_EQ(limiter.take(10'000, start).count(), 0);
  EXPECT_EQ(limiter.take(50'000, start).count(), 500);
  EXPECT_EQ(limiter.take(50'000, start).count(), 1000);
  EXPECT_EQ(limiter.take(110'000, start + std::chrono::hours{1}).count(), 1000);
}

} // namespace
} // namespace weir::test
