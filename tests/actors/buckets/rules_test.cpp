#include "actors/buckets/draft.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "tests/actors/support/bucket_requests.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

struct bucket_rules : domain_fixture {
  void SetUp() override {
    options.buckets.threshold = 100'000;
    start();
  }
  bucket open_global() const {
    for (auto& b : all<bucket>())
      if (b.global() && b.ready == bucket_ready::open)
        return b;
    return {};
  }
  bucket bucket_of(const content& c) const { return get<bucket>(get<content>(c.id).bucket); }
};

TEST_F(bucket_rules, over_the_size_it_is_ready_and_a_late_content_goes_to_the_successor) {
  auto a = upload("a", random_bytes(60'000));
  EXPECT_EQ(bucket_of(a).ready, bucket_ready::open);
  auto b = upload("b", random_bytes(60'000));
  EXPECT_EQ(bucket_of(b).id, bucket_of(a).id);
  EXPECT_EQ(bucket_of(a).ready, bucket_ready::size);
  EXPECT_EQ(bucket_of(a).state, bucket_state::complete);
  EXPECT_EQ(get<content>(a.id).state, content_state::packed);
  auto late = upload("late", random_bytes(10));
  EXPECT_NE(bucket_of(late).id, bucket_of(a).id);
  EXPECT_EQ(bucket_of(late).state, bucket_state::init);
}

TEST_F(bucket_rules, the_content_that_would_double_the_piece_goes_to_the_successor_with_its_age) {
  const auto early = upload("early", random_bytes(10));
  const auto due_at = bucket_of(early).due_at;
  pass(100);
  const auto large = upload("large", random_bytes(250'000));
  EXPECT_EQ(get<content>(large.id).state, content_state::packed);
  EXPECT_EQ(all<piece>().at(0).padded_size, 256U << 10);
  EXPECT_EQ(bucket_of(large).ready, bucket_ready::size);
  EXPECT_EQ(bucket_of(early).id, open_global().id);
  EXPECT_EQ(open_global().due_at, due_at);
}

TEST_F(bucket_rules, after_two_days_it_is_ready_whatever_its_size) {
  auto c = upload("small", random_bytes(10));
  pass(bucket_max_age - 1);
  EXPECT_EQ(bucket_of(c).ready, bucket_ready::open);
  pass(1);
  EXPECT_EQ(bucket_of(c).ready, bucket_ready::age);
  EXPECT_EQ(get<content>(c.id).state, content_state::packed);
}

TEST_F(bucket_rules, a_dedicated_one_is_ready_by_count_and_has_a_successor_at_once) {
  auto made = ask_creator(*this, create_bucket{owner_id{"local"}, "photos", 0, 2, 0});
  ASSERT_TRUE(made);
  auto twice = ask_creator(*this, create_bucket{owner_id{"local"}, "photos", 0, 2, 0});
  EXPECT_EQ(twice.error().code, errc::already_exists);
  auto a = upload("1", random_bytes(10), "photos");
  auto b = upload("2", random_bytes(20), "photos");
  EXPECT_EQ(bucket_of(a).id, made->id);
  EXPECT_EQ(bucket_of(b).ready, bucket_ready::count);
  auto c = upload("3", random_bytes(30), "photos");
  EXPECT_EQ(bucket_of(c).name, "photos");
  EXPECT_NE(bucket_of(c).id, made->id);
}

TEST_F(bucket_rules, a_name_can_be_read_and_is_not_that_of_the_global_one) {
  auto refused = [&](std::string name) {
    return ask_creator(*this, create_bucket{owner_id{"local"}, std::move(name), 0, 2, 0}).error().code;
  };
  EXPECT_EQ(refused("global"), errc::invalid_argument);
  EXPECT_EQ(refused(std::string{"a\0b", 3}), errc::invalid_argument);
  EXPECT_EQ(refused("two\nlines"), errc::invalid_argument);
  EXPECT_EQ(refused(std::string(100'000, 'x')), errc::too_large);
  EXPECT_TRUE(all<bucket>().empty());
}

TEST_F(bucket_rules, a_schedule_counts_in_epochs) {
  ASSERT_TRUE(ask_creator(*this, create_bucket{owner_id{"local"}, "nightly", 0, 0, 100}));
  pass(150); // empty at its first time: nothing to pack
  auto c = upload("dump", random_bytes(10), "nightly");
  pass(49);
  EXPECT_EQ(bucket_of(c).ready, bucket_ready::open);
  pass(1);
  EXPECT_EQ(bucket_of(c).ready, bucket_ready::schedule);
}

TEST_F(bucket_rules, a_schedule_that_never_comes_leaves_the_age) {
  auto longest = std::numeric_limits<epoch_delta>::max();
  auto made = ask_creator(*this, create_bucket{owner_id{"local"}, "never", 0, 0, longest});
  ASSERT_TRUE(made);
  EXPECT_EQ(made->every, 3650 * epochs_per_day);
  EXPECT_EQ(made->max_count, 16'384u) << "it says what holds";
  auto c = upload("c", random_bytes(10), "never");
  pass(bucket_max_age - 1);
  EXPECT_EQ(bucket_of(c).ready, bucket_ready::open);
  pass(1);
  EXPECT_EQ(bucket_of(c).ready, bucket_ready::age);
}

TEST_F(bucket_rules, more_contents_than_a_bucket_takes_are_refused) {
  auto make = [&](std::uint64_t count) {
    return ask_creator(*this, create_bucket{owner_id{"local"}, "large", 0, count, 0});
  };
  auto refused = make(16'385);
  EXPECT_EQ(refused.error().code, errc::invalid_argument);
  EXPECT_EQ(refused.error().limit, "16384");
  EXPECT_EQ(make(16'384)->max_count, 16'384u);
}

TEST(bucket_count, the_default_does_not_close_a_nearly_empty_bucket) {
  auto ready = [](std::uint64_t asked, std::uint64_t count, std::uint64_t size) {
    auto b = new_bucket({{}, {}, 0, asked, 0}, bucket_policy{}, bucket_id{"b"}, epoch{1}, unix_ms{1});
    b.count = count;
    b.size = size;
    return why_ready(b, epoch{1});
  };
  const auto half = bucket_policy{}.threshold / 2;
  EXPECT_EQ(ready(0, max_bucket_count - 1, half - 1), bucket_ready::open);
  EXPECT_EQ(ready(0, max_bucket_count, 1), bucket_ready::count);
  EXPECT_EQ(ready(0, default_bucket_count, half), bucket_ready::count);
  EXPECT_EQ(ready(100, 100, 1), bucket_ready::count);
}

/// Counts the records that are read.
struct counted_reader : records::reader {
  explicit counted_reader(snapshot below) : below{std::move(below)} {}
  revision at() const override { return below->at(); }
  result<std::optional<records::raw_record>> find_raw(table_id table, std::string_view key) const override {
    ++reads;
    return below->find_raw(table, key);
  }
  status scan_raw(table_id table, const records::scan_range& range, const records::raw_visitor& visit) const override {
    ++reads;
    return below->scan_raw(table, range, visit);
  }
  snapshot below;
  mutable int reads = 0;
};

TEST_F(bucket_rules, open_buckets_whose_time_has_not_come_cost_nothing) {
  for (int i = 0; i < 300; ++i)
    ASSERT_TRUE(ask_creator(*this, create_bucket{owner_id{"local"}, "b" + std::to_string(i), 0, 0, 0}));
  auto c = upload("c", random_bytes(10), "b7");
  auto open = find_open_buckets(*records->snapshot());
  ASSERT_TRUE(open);
  auto reads_at = [&](epoch now) {
    counted_reader counted{records->snapshot()};
    bucket_draft draft{counted, *open, {options.buckets, now, {}, [this] { return next_uuid(); }}};
    EXPECT_TRUE(draft.look_at_time(100));
    open_buckets::changes changed;
    auto made = std::move(draft).take(changed);
    EXPECT_EQ(changed.size(), made->empty() ? 0u : 1u);
    return counted.reads;
  };
  const auto due = bucket_of(c).due_at;
  EXPECT_EQ(reads_at(due - 1), 0);
  EXPECT_LE(reads_at(due), 2);
}

TEST_F(bucket_rules, closed_by_hand) {
  auto c = upload("now", random_bytes(10));
  ASSERT_TRUE(close_global());
  run();
  EXPECT_EQ(bucket_of(c).ready, bucket_ready::closed);
  EXPECT_EQ(bucket_of(c).state, bucket_state::complete);
  auto again = ask_creator(*this, close_bucket{{}, bucket_of(c).id, {}});
  EXPECT_EQ(again.error().code, errc::precondition);
}

TEST_F(bucket_rules, closing_takes_what_was_stored_before_and_never_an_empty_one) {
  auto made = ask_creator(*this, create_bucket{owner_id{"local"}, "photos", 0, 0, 0});
  EXPECT_EQ(ask_creator(*this, close_bucket{{}, made->id, {}}).error().code, errc::precondition);
  auto c = upload("now", random_bytes(10), "photos");
  auto waits = *records->snapshot()->get<content>(c.id);
  if (!waits.value.bucket.value.empty()) { // as if the creator had not heard of it
    auto late = waits.value;
    late.bucket = {};
    late.state = content_state::stored;
    auto filled = *records->snapshot()->get<bucket>(made->id);
    auto empty = filled.value;
    empty.count = empty.size = 0;
    ASSERT_TRUE(records->commit(transaction_builder{}.update(waits, late).update(filled, empty).take(), unix_ms{1}));
  }
  auto closed = ask_creator(*this, close_bucket{{}, made->id, {}});
  ASSERT_TRUE(closed) << to_string(closed.error());
  EXPECT_EQ(get<content>(c.id).bucket, made->id);
  auto next = ask_creator(*this, close_bucket{owner_id{"local"}, {}, "photos"});
  EXPECT_EQ(next.error().code, errc::precondition) << "its successor is empty";
}

TEST_F(bucket_rules, a_bucket_that_does_not_exist_is_refused) {
  auto id = ask<upload_id>(domain_tree.content, open_upload{owner_id{"local"}, "x", "nowhere", 6, false});
  ASSERT_FALSE(id);
  EXPECT_EQ(id.error().code, errc::not_found);
}

TEST_F(bucket_rules, contents_without_a_bucket_are_taken_up_after_a_restart) {
  auto c = upload("kept", random_bytes(10));
  restart();
  ASSERT_TRUE(close_global());
  run();
  EXPECT_EQ(get<content>(c.id).state, content_state::packed);
}

TEST_F(bucket_rules, a_content_whose_block_is_lost_does_not_hold_up_the_others) {
  auto good = upload("good", random_bytes(500));
  auto bad = upload("bad", random_bytes(90'000));
  ASSERT_TRUE(blocks->remove(bad.cid));
  ASSERT_TRUE(close_global());
  run();
  EXPECT_EQ(get<content>(good.id).state, content_state::packed);
  auto left = get<content>(bad.id);
  EXPECT_EQ(left.state, content_state::stored);
  EXPECT_TRUE(left.problem.any());
  pass(epochs_per_day);
  EXPECT_EQ(get<content>(bad.id).state, content_state::in_bucket);
}

TEST_F(bucket_rules, after_three_months_processed_buckets_go_and_failing_contents_are_given_up) {
  add_providers(6);
  restart();
  auto good = upload("good", random_bytes(500));
  auto bad = upload("bad", random_bytes(90'000));
  ASSERT_TRUE(blocks->remove(bad.cid));
  ASSERT_TRUE(close_global());
  settle();
  auto processed = bucket_of(good).id;
  for (int day = 0; day < 92; ++day)
    pass(epochs_per_day);
  EXPECT_FALSE(*records->snapshot()->find<bucket>(processed));
  EXPECT_GE(events(event_kind::bucket_collected).size(), 1u);
  EXPECT_EQ(get<content>(good.id).state, content_state::active);
  auto failed = get<content>(bad.id);
  EXPECT_EQ(failed.state, content_state::failed);
  EXPECT_TRUE(failed.local) << "nobody else has it, and its owner did not allow it";
  EXPECT_EQ(verdict_of(failed), data_verdict::lost);
  EXPECT_EQ(events(event_kind::content_failed).size(), 1u);
}

} // namespace
} // namespace weir::test
