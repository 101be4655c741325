#include "actors/vaults/fill_plan.hpp"
#include "storage/vault/timed_calls.hpp"

#include <gtest/gtest.h>

#include <future>

namespace weir::vaults {
namespace {

using namespace std::chrono_literals;

/// An attached vault that is up to date.
struct fill_plan : testing::Test {
  fill_plan() {
    found.record = {.name = "main", .place = "/usb", .added = now};
    found.catalog = {.is_recorded = true, .through = revision{10}};
    found.knows_time = true;
    schedule.part_tried = now;
  }

  static piece piece_of(std::string_view name, std::uint64_t size) {
    piece made;
    made.cid = cid::v1(codec::raw, hash_code::identity, as_bytes(name));
    made.padded_size = size;
    made.payload_size = made.unpadded_size();
    return made;
  }

  surveyed_file& add_file(std::string_view name, bool is_named = true) {
    return found.files.emplace_back(
        surveyed_file{{.piece = piece_of(name, 1024).cid, .size = 1000, .is_named = is_named}, {}});
  }

  fill_step step() const { return next_step(found, schedule, now); }
  void pass(std::chrono::milliseconds time) { now.value += time.count(); }

  unix_ms now{1'800'000'000'000};
  vault_survey found;
  fill_schedule schedule;
};

TEST_F(fill_plan, an_idle_vault_rests_until_its_scrub) {
  add_file("a");
  pass(23h);
  EXPECT_EQ(step().kind, step_kind::rest);
  pass(1h);
  EXPECT_EQ(step().kind, step_kind::scrub);
}

TEST_F(fill_plan, a_clock_that_is_earlier_than_the_vault_scrubs_once) {
  add_file("a");
  pass(-std::chrono::days{400});
  EXPECT_EQ(step().kind, step_kind::scrub);
  found.record.checked = now;
  EXPECT_EQ(step().kind, step_kind::rest);
}

TEST_F(fill_plan, the_scrub_of_a_bucket_gives_every_piece_its_turn) {
  found.record.place = "s3://bucket";
  for (int i = 0; i < 40; ++i)
    add_file(std::to_string(i));
  std::set<cid> sampled;
  for (int day = 0; day < 3; ++day) {
    pass(24h);
    EXPECT_TRUE(step().reads_ranges);
    EXPECT_EQ(step().files.size(), 16U);
    for (const auto& each : step().files)
      sampled.insert(each.record.piece);
  }
  EXPECT_EQ(sampled.size(), 40U);
}

TEST_F(fill_plan, frees_before_it_fills_and_no_file_holds_back_another) {
  found.expired = {{"pieces/old"}};
  found.missing = {piece_of("a", 1024), piece_of("b", 1024)};
  EXPECT_EQ(step().kind, step_kind::free);
  schedule.undeleted["pieces/old"] = {errc::io, "It is busy."};
  schedule.uncopied[found.missing[0].cid] = {errc::io, "It is refused."};
  ASSERT_EQ(step().pieces.size(), 1U);
  EXPECT_EQ(step().pieces[0].cid, found.missing[1].cid);
  EXPECT_TRUE(problem_of(found, schedule).message.ends_with("It is refused."));
}

TEST_F(fill_plan, a_full_vault_keeps_room_for_its_catalog_and_gets_one) {
  found.missing = {piece_of("a", 1 << 20)};
  found.place.free = 1 << 20;
  schedule.wanted = revision{11};
  EXPECT_EQ(step().kind, step_kind::write_part);
  EXPECT_EQ(problem_of(found, schedule).code, errc::disk_full);
}

TEST_F(fill_plan, the_room_for_repacking_is_used_only_by_a_prune) {
  found.is_needed = true;
  found.missing = {piece_of("a", 1 << 20)};
  found.place.free = 2 << 20;
  found.place.capacity = 100 << 20;
  EXPECT_EQ(step().kind, step_kind::rest);
  found.record.prunes.requested = 1;
  EXPECT_EQ(step().kind, step_kind::fill);
}

TEST_F(fill_plan, a_needed_piece_waits_a_minute_at_most_for_its_part) {
  found.is_needed = true;
  found.packing_since = epoch{1};
  add_file("a", false);
  schedule.unnamed_since = now;
  EXPECT_EQ(step().kind, step_kind::wait);
  pass(1min);
  found.missing = {piece_of("b", 1024)};
  EXPECT_EQ(step().kind, step_kind::write_part);
  EXPECT_TRUE(step().is_forced);
}

TEST_F(fill_plan, a_sync_waits_only_for_the_buckets_that_it_has_closed) {
  found.record.syncs.requested = 1;
  found.record.sync_at = epoch{5};
  found.packing_since = epoch{5};
  EXPECT_EQ(step().kind, step_kind::wait);
  found.packing_since = epoch{6};
  EXPECT_EQ(step().kind, step_kind::end_sync);
}

TEST_F(fill_plan, nothing_is_written_to_a_read_only_vault) {
  found.read_only = {errc::conflict, "It is newer."};
  found.catalog = {};
  found.missing = {piece_of("a", 1024)};
  found.expired = {{"pieces/old"}};
  EXPECT_EQ(step().kind, step_kind::rest);
}

TEST(timed_calls, a_call_that_hangs_is_left_behind_and_blocks_the_next_ones) {
  std::promise<void> release;
  const auto hang = [released = release.get_future().share()] {
    released.wait();
    return status{};
  };
  const timed_calls calls{"/nas", nullptr};
  EXPECT_EQ(calls.run(hang, 0ms).error().code, errc::unreachable);
  EXPECT_EQ(calls.run([] { return status{}; }).error().code, errc::unreachable);

  const timed_calls of_stopping_node{"/nas", std::make_shared<std::atomic<bool>>(true)};
  EXPECT_EQ(of_stopping_node.run(hang).error().code, errc::cancelled);
  release.set_value();
}

} // namespace
} // namespace weir::vaults
