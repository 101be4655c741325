// The rules of the disk account and of the forecast, without a node.
#include "actors/disk/upload_claims.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/store/holdings/disk_account.hpp"

#include "tests/support/temp_dir.hpp"

#include <gmock/gmock.h>

#include <fstream>

namespace weir::test {
namespace {

struct disk_rules : testing::Test {
  static constexpr std::uint64_t mib = 1 << 20;
  std::shared_ptr<disk_account> disk = std::make_shared<disk_account>();
  disk_sources sources;
  std::uint64_t free = 100 * mib;
  packing_backlog backlog;
  disk_outlook outlook;
  int measurements = 0, shortages = 0;

  void SetUp() override {
    sources.free_bytes = [this] { return ++measurements, free; };
    sources.backlog = [this] { return backlog; };
    sources.outlook = [this] { return outlook; };
    sources.on_shortage = [this] { ++shortages; };
    sources.bucket_size = 10 * mib;
    disk->connect(sources);
  }

  template <class Outcome>
  static std::string answer(const Outcome& outcome) {
    return outcome ? "ok" : is_disk_wait(outcome.error()) ? "wait" : std::string{to_string(outcome.error().code)};
  }
};

TEST_F(disk_rules, an_upload_needs_the_room_of_its_packing_too) {
  EXPECT_EQ(answer(disk->check_upload(45 * mib)), "ok");
  const auto refused = disk->check_upload(64 * mib);
  ASSERT_EQ(answer(refused), "disk-full");
  EXPECT_THAT(refused.error().message, testing::HasSubstr("needs 132 MiB"));
  EXPECT_EQ(shortages, 0);
  EXPECT_EQ(answer(disk->check_upload(UINT64_MAX)), "disk-full");
}

TEST_F(disk_rules, an_upload_waits_only_if_enough_room_will_come) {
  free = 10 * mib;
  outlook.blocked = 500 * mib;
  EXPECT_EQ(answer(disk->check_upload(20 * mib)), "disk-full");
  outlook.offloadable = 40 * mib;
  EXPECT_EQ(answer(disk->check_upload(20 * mib)), "wait");
  EXPECT_EQ(answer(disk->check_upload(30 * mib)), "disk-full");
  EXPECT_EQ(shortages, 1);
  EXPECT_GT(disk->take_shortage(), 30 * mib);
  free = 50 * mib; // another program has freed it
  EXPECT_EQ(answer(disk->check_upload(20 * mib)), "ok");
}

TEST_F(disk_rules, a_backlog_keeps_the_room_of_one_bucket) {
  backlog = {500 * mib, 10 * mib};
  free = 14 * mib;
  EXPECT_EQ(answer(disk->check_upload(mib)), "ok");
  EXPECT_EQ(answer(disk->check_upload(3 * mib)), "wait");
  EXPECT_EQ(answer(disk->reserve(disk_use::packing, 14 * mib)), "ok");
  outlook.unpackable = backlog.bytes;
  EXPECT_EQ(answer(disk->check_upload(3 * mib)), "disk-full");
}

TEST_F(disk_rules, parts_are_packed_as_one_content) {
  disk_room parts{*disk, disk_use::parts};
  free = 30 * mib;
  parts.restore(20 * mib);
  {
    disk_room part{*disk, disk_use::upload};
    ASSERT_EQ(answer(part.grow_to(4 * mib)), "ok");
    free = 22 * mib;
    EXPECT_EQ(answer(parts.grow_to(24 * mib)), "disk-full");
  }
  free = 19 * mib;
  EXPECT_EQ(answer(disk->check_upload(mib)), "disk-full");
}

TEST_F(disk_rules, other_work_leaves_the_room_of_a_renewal) {
  disk->set_forecast({.largest = 60 * mib, .pieces = 2, .reserve = 68 * mib});
  EXPECT_EQ(answer(disk->check_upload(45 * mib)), "disk-full");
  EXPECT_EQ(answer(disk->reserve(disk_use::restore, 45 * mib)), "disk-full");
  EXPECT_EQ(answer(disk->reserve(disk_use::repair, 60 * mib)), "ok");
  disk->set_forecast({.largest = 60 * mib, .pieces = 1});
  EXPECT_EQ(answer(disk->reserve(disk_use::restore, 60 * mib)), "ok");
}

TEST_F(disk_rules, the_reserve_is_kept_however_little_is_free_but_not_from_an_index) {
  sources.first_forecast = [](std::uint64_t room) { return reserve_for_upkeep({{60 * mib}}, {room}, no_epoch); };
  disk->connect(sources);
  free = 20 * mib;
  EXPECT_THAT(disk->check_upload(mib).error().message, testing::HasSubstr("kept for repairs and renewals"));
  EXPECT_EQ(answer(disk->admit(disk_use::import, mib)), "disk-full");
  EXPECT_EQ(answer(disk->admit(disk_use::index, mib)), "ok");
}

TEST_F(disk_rules, a_few_small_objects_fit_when_large_ones_do_not) {
  disk->set_forecast({.largest = 8 * mib, .pieces = 1, .reserve = 10 * mib});
  const auto count_admitted = [this] {
    free = 5 * mib;
    int count = 0;
    while (count < 1000 && disk->reserve(disk_use::upload, 4096))
      ++count;
    return count;
  };
  EXPECT_EQ(count_admitted(), 62);
  free = 50 * mib;
  ASSERT_TRUE(disk->reserve(disk_use::upload, mib));
  EXPECT_EQ(count_admitted(), 62);
}

TEST_F(disk_rules, min_free_stops_new_data_and_not_upkeep) {
  sources.min_free = 90 * mib;
  disk->connect(sources);
  EXPECT_EQ(answer(disk->check_upload(4 * mib)), "ok");
  EXPECT_THAT(disk->check_upload(6 * mib).error().message, testing::HasSubstr("min-free"));
  EXPECT_EQ(answer(disk->reserve(disk_use::repair, 60 * mib)), "ok");
  outlook = {.offloadable = 5 * mib, .unplaced = 5 * mib, .offloads = true};
  EXPECT_EQ(answer(disk->check_upload(6 * mib)), "wait");
  outlook.offloadable = 0; // that piece needs a person
  EXPECT_EQ(answer(disk->check_upload(6 * mib)), "disk-full");
}

TEST_F(disk_rules, below_min_free_one_piece_at_a_time_goes_on) {
  sources.min_free = 500 * mib;
  disk->connect(sources);
  for (const bool offloads : {false, true}) {
    outlook = {.offloads = offloads};
    EXPECT_EQ(answer(disk->check_upload(30 * mib)), "ok");
    outlook = {.offloadable = offloads ? 10 * mib : 0, .unplaced = 10 * mib, .offloads = offloads};
    EXPECT_EQ(answer(disk->check_upload(mib)), "wait");
  }
}

TEST_F(disk_rules, room_returns_once_after_a_refusal) {
  auto room = disk->reserve(disk_use::repair, 90 * mib).value_or(nullptr);
  EXPECT_EQ(answer(disk->check_upload(20 * mib)), "wait");
  EXPECT_FALSE(disk->take_returned_room());
  room.reset();
  EXPECT_TRUE(disk->take_returned_room());
  EXPECT_FALSE(disk->take_returned_room());
  EXPECT_EQ(disk->take_shortage(), 0U);
}

TEST_F(disk_rules, a_reservation_counts_once_and_is_returned) {
  const temp_dir dir;
  {
    const auto room = disk->reserve(disk_use::repair, 60 * mib, {dir / "file"});
    EXPECT_EQ(disk->available(), 40 * mib);
    EXPECT_EQ(answer(disk->reserve(disk_use::packing, 50 * mib)), "wait");
    std::ofstream{dir / "file"} << std::string(mib, 'x');
    free -= allocated_bytes(dir / "file");
    EXPECT_EQ(disk->available(), 40 * mib);
  }
  EXPECT_EQ(disk->available(), free);
}

TEST_F(disk_rules, the_room_of_a_packing_will_come_although_its_file_was_renamed) {
  const temp_dir dir;
  const auto packing = disk->reserve(disk_use::packing, 40 * mib, {dir / "renamed"});
  free -= 40 * mib + disk_account::packing_allowance;
  EXPECT_EQ(answer(disk->reserve(disk_use::repair, 100 * mib)), "wait");
  (*packing)->set_written(40 * mib + disk_account::packing_allowance);
  EXPECT_EQ(answer(disk->reserve(disk_use::repair, 100 * mib)), "wait");
  EXPECT_EQ(answer(disk->reserve(disk_use::repair, 101 * mib)), "disk-full");
}

TEST_F(disk_rules, the_room_of_a_file_will_come_while_it_is_deleted) {
  {
    disk_room deletion{*disk, disk_use::deletion};
    deletion.restore(50 * mib);
    EXPECT_EQ(answer(disk->reserve(disk_use::repair, 150 * mib)), "wait");
    EXPECT_EQ(disk->packing_room(), 0U);
  }
  EXPECT_EQ(answer(disk->reserve(disk_use::repair, 150 * mib)), "disk-full");
}

TEST_F(disk_rules, an_outlook_from_before_a_packing_refuses_nothing_for_good) {
  std::chrono::steady_clock::time_point time;
  sources.clock = [&time] { return time; };
  sources.outlook = [this, &time] { return time += std::chrono::seconds{1}, outlook; }; // so slow that it is reused
  disk->connect(sources);
  outlook.offloads = true;
  backlog = {50 * mib, 10 * mib};
  EXPECT_EQ(answer(disk->check_upload(60 * mib)), "wait");
  outlook.offloadable = std::exchange(backlog, {}).bytes;
  EXPECT_EQ(answer(disk->check_upload(60 * mib)), "wait");
}

TEST_F(disk_rules, an_upload_keeps_the_room_of_the_chunks_that_it_buffers) {
  disk_room upload{*disk, disk_use::upload};
  ASSERT_TRUE(upload.grow_to(8 * mib));
  ASSERT_TRUE(upload.grow_to(16 * mib));
  EXPECT_EQ(disk->available() / mib, 83U);
  free -= 16 * mib;
  upload.set_written(16 * mib);
  ASSERT_TRUE(upload.grow_to(17 * mib));
  EXPECT_EQ(disk->available() / mib, 82U);
}

TEST_F(disk_rules, small_uploads_share_one_measurement) {
  sources.clock = [] { return std::chrono::steady_clock::time_point{}; };
  disk->connect(sources);
  for (int i = 0; i < 1000; ++i)
    ASSERT_TRUE(disk->reserve(disk_use::upload, 4096));
  EXPECT_EQ(measurements, 1);
}

struct upkeep_rules : testing::Test {
  static constexpr std::uint64_t gib = 1 << 30;
  static constexpr epoch_delta day = epochs_per_day;
  upkeep_capacity capacity{.room = 100 * gib, .turnover = 4 * day, .max_lead = 170 * day};

  /// Fifty pieces of 10 GiB, the first of which ends after 300 days.
  static std::vector<upkeep_demand> archive(epoch_delta apart = 0) {
    std::vector<upkeep_demand> demands;
    demands.reserve(50);
    for (int i = 0; i < 50; ++i)
      demands.push_back({10 * gib, 30 * gib, epoch{300 * day + i * apart}});
    return demands;
  }
};

TEST_F(upkeep_rules, the_lead_follows_the_slower_of_the_disk_and_the_link) {
  const auto by_disk = forecast_upkeep(archive(), capacity, epoch{0}); // ten rounds of four days
  EXPECT_EQ(by_disk.lead / day, 64);
  EXPECT_FALSE(by_disk.problem.any());
  EXPECT_LT(forecast_upkeep(archive(2 * day), capacity, epoch{0}).lead, 7 * day);
  capacity.rate = 200'000;
  EXPECT_GT(forecast_upkeep(archive(), capacity, epoch{0}).lead, 140 * day);
}

TEST_F(upkeep_rules, the_reserve_holds_the_pieces_that_renewals_need_at_once) {
  const auto pieces_with = [this](std::uint64_t room, epoch_delta apart, epoch now) {
    capacity.room = room;
    return reserve_for_upkeep(archive(apart), capacity, now).reserve / with_fetch_margin(10 * gib);
  };
  EXPECT_EQ(pieces_with(5 * gib, 10 * day, epoch{0}), 1U);
  EXPECT_EQ(pieces_with(40 * gib, 10 * day, epoch{0}), 1U);
  EXPECT_EQ(pieces_with(500 * gib, 10 * day, epoch{0}), 2U);
  EXPECT_EQ(pieces_with(500 * gib, 0, epoch{245 * day}), 6U); // nine rounds of six days
  EXPECT_EQ(pieces_with(100 * gib, 0, epoch{245 * day}), 4U);
}

TEST_F(upkeep_rules, the_lead_does_not_shrink_during_renewals) {
  EXPECT_EQ(forecast_upkeep(archive(), capacity, epoch{210 * day}, 100 * day).lead, 100 * day);
  EXPECT_LT(forecast_upkeep(archive(), capacity, epoch{0}, 100 * day).lead, 100 * day);
}

TEST_F(upkeep_rules, a_replication_follows_the_lead_and_a_tenant_keeps_its_own) {
  const deal_policy node{.renew_before = 90 * day};
  deal_terms terms{.own = true, .round = "replication:a", .renew_before = 21 * day};
  EXPECT_EQ(policy_for(terms, node).renew_before, 90 * day);
  terms.duration = 180 * day;
  EXPECT_EQ(policy_for(terms, node).renew_before, 60 * day);
  terms.round = "job";
  EXPECT_EQ(policy_for(terms, node).renew_before, 21 * day);
}

TEST_F(upkeep_rules, what_cannot_work_is_a_problem) {
  EXPECT_THAT(forecast_upkeep(archive(), capacity, epoch{280 * day}).problem.message, testing::HasSubstr("25 of 50"));
  capacity.rate = 50'000;
  EXPECT_THAT(forecast_upkeep(archive(), capacity, epoch{0}).problem.message, testing::HasSubstr("The link"));
  capacity.room = 9 * gib;
  EXPECT_THAT(forecast_upkeep(archive(), capacity, epoch{0}).problem.message, testing::HasSubstr("needs 10.0 GiB"));
}

/// When a file in stretches lets other uploads have the room.
struct stretch_turns : testing::Test {
  using seconds = std::chrono::seconds;
  std::uint64_t room = 0;
  upload_claims claims{[this](std::uint64_t size) {
    return size <= room ? status{} : size > 100 ? fail(errc::disk_full) : fail(errc::overloaded, "", disk_wait_value);
  }};

  static upload_claims::time_point at(int second) { return upload_claims::time_point{seconds{second}}; }
};

TEST_F(stretch_turns, an_earlier_upload_gets_the_room_and_the_time_to_write) {
  EXPECT_FALSE(claims.check(10, at(0)));
  room = 9;
  EXPECT_FALSE(claims.is_turn_of_stretch(5, at(1), at(1)));
  room = 10;
  EXPECT_TRUE(claims.check(10, at(2)));
  EXPECT_FALSE(claims.is_turn_of_stretch(5, at(1), at(3)));
  room = 15;
  EXPECT_TRUE(claims.is_turn_of_stretch(5, at(1), at(3)));
  room = 0;
  EXPECT_FALSE(claims.check(10, at(4))); // the next file of the same size
  EXPECT_TRUE(claims.is_turn_of_stretch(5, at(1), at(8)));
  EXPECT_FALSE(claims.is_turn_of_stretch(5, at(8), at(8)));
}

TEST_F(stretch_turns, an_upload_that_gives_up_or_can_never_fit_holds_nothing_back) {
  EXPECT_FALSE(claims.check(200, at(0)));
  EXPECT_TRUE(claims.is_turn_of_stretch(5, at(1), at(1)));
  EXPECT_FALSE(claims.check(10, at(2)));
  EXPECT_FALSE(claims.check(10, at(50)));
  EXPECT_FALSE(claims.is_turn_of_stretch(5, at(3), at(100)));
  EXPECT_TRUE(claims.is_turn_of_stretch(5, at(3), at(110)));
}

} // namespace
} // namespace weir::test
