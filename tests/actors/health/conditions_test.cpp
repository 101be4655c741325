// The rules by which conditions age, and by which waiting data counts as stalled.
#include "actors/health/conditions/condition_history.hpp"
#include "actors/health/conditions/data_conditions.hpp"
#include "actors/health/conditions/stalled_data.hpp"
#include "actors/health/running_clock.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "tests/support/counting_reader.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::condition_tests {

using health::severity;

constexpr std::int64_t hour_ms = 3'600'000, day_ms = 24 * hour_ms;

epoch day(double number) {
  return epoch{static_cast<std::int64_t>(number * epochs_per_day)};
}

TEST(running_clock, the_nights_in_which_the_node_is_off_do_not_count) {
  health::running_clock clock;
  for (int today = 0; today < 10; ++today) {
    EXPECT_EQ(clock.horizon() != no_epoch, today >= 9) << today;
    clock.restart();
    for (int hour = 0; hour <= 8; ++hour)
      clock.advance(hour == 0 ? 0 : hour_ms, day(today) + hour * epochs_per_day / 24);
  }
  EXPECT_EQ(clock.horizon(), day(0) + epochs_per_day / 3) << "nine days of eight hours lie after the first";
}

TEST(running_clock, a_sleep_does_not_count) {
  health::running_clock clock;
  for (int hour = 1; hour <= 100; ++hour)
    clock.advance(hour_ms, day(hour / 24.0));
  const auto before = clock.horizon();
  clock.advance(1000, day(30));
  EXPECT_LE(clock.horizon() - before, epochs_per_day / 24);
}

class condition_ageing : public testing::Test {
protected:
  static health::condition waiting(errc code) {
    return health::waiting_condition({{"content", "id", "name", owner_id{"local"}, {code, "why"}, "explain"}, 1});
  }

  /// Returns the events.
  std::string review(std::int64_t at_ms, const std::vector<health::condition>& present) {
    now = {{unix_ms{day_ms + at_ms}}, running_ms, running_ms};
    std::string events;
    for (const auto& change : history.update(present, now, {}, true))
      events += std::string{change.event} + " " + change.id + ";";
    return events;
  }

  severity severity_of(const health::condition& c) const {
    std::vector listed{c};
    history.annotate(listed, true, now, {});
    return listed.at(0).severity;
  }

  health::condition_history history;
  health::history_time now;
  std::int64_t running_ms = 0;
};

TEST_F(condition_ageing, a_link_that_is_off_at_night_does_not_make_a_block_young_again) {
  const auto blocked = waiting(errc::over_budget);
  EXPECT_EQ(review(0, {blocked}), "began data-blocked:over-budget;");
  for (int night = 0; night < 3; ++night) {
    EXPECT_EQ(severity_of(blocked), severity::warning);
    EXPECT_EQ(review(night * day_ms + 12 * hour_ms, {waiting(errc::unreachable)}), "");
    EXPECT_EQ(review((night + 1) * day_ms, {blocked}), night == 2 ? "worsened data-blocked:over-budget;" : "");
  }
  EXPECT_EQ(severity_of(blocked), severity::serious);
  EXPECT_EQ(review(4 * day_ms, {waiting(errc::overloaded)}), "ended data-blocked:over-budget;");
  review(4 * day_ms, {blocked});
  EXPECT_EQ(severity_of(blocked), severity::warning);
}

TEST_F(condition_ageing, a_pending_one_needs_running_time_without_progress) {
  auto overdue = health::condition::of(health::condition_code::sync_overdue, "job", "nightly", {errc::timeout, "late"});
  overdue.is_pending = true;
  overdue.ageing = health::ageing::running_time;
  EXPECT_EQ(review(0, {overdue}), "");
  EXPECT_EQ(review(30 * day_ms, {overdue}), "");
  running_ms = 2 * day_ms;
  ++overdue.progress;
  EXPECT_EQ(review(32 * day_ms, {overdue}), "");
  running_ms = 4 * day_ms;
  EXPECT_EQ(review(34 * day_ms, {overdue}), "");
  running_ms = 5 * day_ms;
  EXPECT_EQ(review(35 * day_ms, {overdue}), "began sync-overdue;");
  EXPECT_EQ(severity_of(overdue), severity::serious);
}

class waiting_data : public testing::Test {
protected:
  /// A piece with `files` contents that want one copy.
  cid add_piece(double built, problem why = {}, int files = 1) {
    piece p{cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(std::to_string(++number))))};
    p.created_at = day(built);
    p.copies = 1;
    transaction_builder t;
    t.create(p);
    for (int i = 0; i < files; ++i) {
      content c{content_id{std::to_string(++number)}, owner_id{"local"}};
      c.copies = 1;
      c.problem = why;
      reach(c, content_state::packed, p.created_at, {});
      t.create(c).create(placement{c.id, 0, 1, p.cid});
    }
    EXPECT_TRUE(records::group_contents(*store->snapshot(), t));
    commit(std::move(t));
    query.pieces.push_back(p.cid);
    return p.cid;
  }

  void add_deal(const cid& of, const std::vector<std::pair<deal_state, double>>& life) {
    deal d{deal_uuid{std::to_string(++number)}, of};
    d.start = day(life.front().second + 3);
    for (const auto& [state, at] : life)
      reach(d, state, day(at), {});
    transaction_builder t;
    t.create(d);
    commit(std::move(t));
  }

  void commit(transaction_builder t) { ASSERT_TRUE(store->commit(t.take(), unix_ms{1})); }

  /// On a node that has always run.
  std::uint64_t stalled_on(double today) {
    query.head = day(today);
    query.horizon = day(today - 3);
    std::uint64_t count = 0;
    const auto found = health::find_stalled_data(*store->snapshot(), query);
    for (const auto& each : *found)
      count += each.count;
    return count;
  }

  test::temp_dir dir;
  std::unique_ptr<records::record_store> store = *records::record_store::open(dir / "records");
  health::stall_query query;
  int number = 0;
};

TEST_F(waiting_data, a_first_upload_of_weeks_is_not_stalled_while_its_pieces_arrive) {
  using enum deal_state;
  std::vector<cid> line(10);
  std::ranges::generate(line, [this] { return add_piece(0, {errc::overloaded, "It waits for the link."}); });
  for (int i = 0; i < 8; ++i) {
    add_deal(line.at(i), {{proposed, 2 * i}, {published, 2 * i + 1}, {activated, 2 * i + 2}});
    std::erase(query.pieces, line.at(i));
    EXPECT_EQ(stalled_on(2 * i + 3.5), 0U) << i;
  }
  EXPECT_EQ(stalled_on(19.5), 2U) << "nothing has arrived for three days";
}

TEST_F(waiting_data, nightly_pieces_do_not_hide_one_that_is_stuck) {
  add_piece(0);
  for (int night = 1; night < 10; ++night) {
    add_deal(add_piece(night), {{deal_state::proposed, night}, {deal_state::activated, night + 0.1}});
    query.pieces.pop_back();
  }
  EXPECT_EQ(stalled_on(9.5), 1U);
}

TEST_F(waiting_data, attempts_that_keep_failing_are_no_progress) {
  using enum deal_state;
  const auto id = add_piece(0);
  add_deal(id, {{proposed, 0}, {published, 1}, {failed, 3}});
  EXPECT_EQ(stalled_on(3.5), 0U);
  add_deal(id, {{proposed, 3}, {published, 4}});
  EXPECT_EQ(stalled_on(4.5), 1U);
}

TEST_F(waiting_data, a_first_deal_may_take_until_its_start) {
  add_deal(add_piece(0), {{deal_state::proposed, 2}});
  EXPECT_EQ(stalled_on(4), 0U);
  EXPECT_EQ(stalled_on(5.5), 1U);
}

TEST_F(waiting_data, the_search_reads_no_record_for_each_file) {
  const auto reads_with = [this](int files) {
    store = *records::record_store::open(dir / std::to_string(files));
    query = {{}, day(10), day(7)};
    query.pieces = {add_piece(0, {}, files)};
    const test::counting_reader counter{store->snapshot()};
    EXPECT_EQ(health::find_stalled_data(counter, query)->at(0).count, static_cast<std::uint64_t>(files));
    return counter.rows;
  };
  EXPECT_EQ(reads_with(10), reads_with(2000));
}

} // namespace weir::condition_tests
