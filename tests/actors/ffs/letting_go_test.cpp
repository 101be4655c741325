// What jobs let go of: the books first, then the copy, and what a layer does not
// let go of now it is asked for again.
#include "tests/actors/ffs/layers_fixture.hpp"

namespace weir::test {
namespace {

struct ffs_letting_go : ffs_layers_fixture {
  static ffs::cid_config nothing_wanted() {
    auto c = hot_only();
    c.hot.enabled = false;
    return c;
  }
  result<ffs::job> cancel(const ffs::job_id& job) { return ask<ffs::job>(gate_of(a), ffs::cancel_job{a, job}); }
  bool keeps(const cid& id) { return records->snapshot()->find<ffs::cid_entry>({a, id})->has_value(); }
  cid hot_outside() {
    move(a, "outside");
    auto id = stage(a, random_bytes(1000));
    EXPECT_EQ(job_of(a, *push(a, id, hot_only())).state, job_state::done);
    EXPECT_TRUE(far->pinned(a, id));
    return id;
  }
  void hours(int count) {
    for (int i = 0; i < count; ++i) {
      pass(epochs_per_day / 24);
      live(2);
    }
  }
};

TEST_F(ffs_letting_go, a_job_that_lets_go_cannot_be_cancelled_and_the_books_say_so) {
  auto id = hot_outside();
  far->slow_remove = true;
  auto job = push(a, id, nothing_wanted());
  ASSERT_TRUE(job);
  EXPECT_EQ(job_of(a, *job).state, job_state::in_progress);
  EXPECT_FALSE(far->pinned(a, id));
  EXPECT_FALSE(entry(a, id).hot.enabled) << "no record tells of a copy that is gone";
  EXPECT_EQ(cancel(*job).error().code, errc::precondition);
  advance(std::chrono::seconds{130});
  EXPECT_EQ(job_of(a, *job).state, job_state::done);
  EXPECT_EQ(entry(a, id).hot_left, std::vector<std::string>{"far"}) << "nobody knows";
  far->slow_remove = false;
  hours(2);
  EXPECT_TRUE(entry(a, id).hot_left.empty());
}

TEST_F(ffs_letting_go, the_process_dies_while_the_layer_lets_go) {
  auto id = hot_outside();
  far->slow_remove = true;
  auto job = push(a, id, nothing_wanted());
  crash_with_layer();
  far->slow_remove = false;
  start();
  live(2);
  EXPECT_EQ(job_of(a, *job).state, job_state::done) << job_of(a, *job).err.message;
  EXPECT_FALSE(entry(a, id).hot.enabled);
  EXPECT_TRUE(entry(a, id).hot_left.empty());
}

TEST_F(ffs_letting_go, a_layer_that_does_not_let_go_is_asked_again) {
  auto id = hot_outside();
  far->holds_on = errc::unreachable;
  auto job = push(a, id, nothing_wanted());
  EXPECT_EQ(job_of(a, *job).state, job_state::done);
  EXPECT_FALSE(entry(a, id).hot.enabled);
  EXPECT_EQ(entry(a, id).hot_left, std::vector<std::string>{"far"});
  far->holds_on = errc::none;
  hours(2);
  EXPECT_FALSE(far->pinned(a, id));
  EXPECT_TRUE(entry(a, id).hot_left.empty());
  EXPECT_EQ(entry(a, id).due(), no_epoch) << "and then no more";
}

TEST_F(ffs_letting_go, the_log_says_why_a_layer_keeps_it) {
  auto id = hot_outside();
  far->holds_on = errc::forbidden;
  (void)push(a, id, nothing_wanted());
  auto lines = all<ffs::log_line>();
  auto why = "Hot layer 'far' could not unpin the CID: " + std::string{info(errc::forbidden).title};
  EXPECT_TRUE(std::ranges::any_of(lines, [&](const auto& l) { return l.message.starts_with(why); }));
}

TEST_F(ffs_letting_go, a_removed_cid_is_remembered_until_its_layer_lets_go) {
  auto id = hot_outside();
  far->holds_on = errc::unreachable;
  (void)push(a, id, nothing_wanted());
  auto wish = ffs::remove_cid{a, id};
  ASSERT_TRUE(tell(gate_of(a), wish)) << "there is nothing left to do for who asked";
  EXPECT_EQ(tell(gate_of(a), wish).error().code, errc::not_found);
  EXPECT_TRUE(keeps(id) && far->pinned(a, id));
  restart();
  far->holds_on = errc::none;
  hours(2);
  EXPECT_FALSE(far->pinned(a, id));
  EXPECT_FALSE(keeps(id));
}

TEST_F(ffs_letting_go, what_is_staged_after_the_removal_stays) {
  move(a, "outside");
  auto data = random_bytes(1000);
  auto id = stage(a, data);
  (void)push(a, id, hot_only());
  far->holds_on = errc::unreachable;
  (void)push(a, id, nothing_wanted());
  ASSERT_TRUE(tell(gate_of(a), ffs::remove_cid{a, id}));
  wall += 1'000;
  ASSERT_EQ(stage(a, data), id);
  hours(2);
  EXPECT_TRUE(keeps(id)) << "the layer still holds on";
  EXPECT_EQ(staged(), 1u);
  far->holds_on = errc::none;
  hours(2);
  EXPECT_FALSE(keeps(id));
  EXPECT_EQ(staged(), 1u);
  EXPECT_EQ(job_of(a, *push(a, id, hot_only())).state, job_state::done);
}

TEST_F(ffs_letting_go, a_removal_does_not_wait_for_a_silent_layer) {
  auto id = hot_outside();
  (void)push(a, id, nothing_wanted());
  far->slow_remove = true;
  auto gate_now = gate_of(a);
  auto asked = self->request(gate_now, std::chrono::seconds{3600}, ffs::remove_cid{a, id});
  run();
  advance(std::chrono::seconds{31});
  bool answered = false;
  asked.receive([&](nothing) { answered = true; }, [](const caf::error&) {});
  EXPECT_TRUE(answered);
  EXPECT_TRUE(keeps(id));
}

/// A newer push relies on the copy that this job was to let go of.
TEST_F(ffs_letting_go, what_a_newer_job_waits_for_stays) {
  auto id = stage(a, random_bytes(50'000));
  (void)push(a, id, hot_only());
  auto cold_only = both();
  cold_only.hot.enabled = false;
  auto first = push(a, id, cold_only);
  ASSERT_EQ(job_of(a, *first).state, job_state::in_progress);
  auto second = push(a, id, hot_only());
  ASSERT_EQ(job_of(a, *second).state, job_state::queued);
  settle();
  EXPECT_EQ(job_of(a, *first).state, job_state::done);
  EXPECT_EQ(job_of(a, *second).state, job_state::done) << job_of(a, *second).err.message;
  EXPECT_TRUE(entry(a, id).hot.enabled);
  EXPECT_TRUE(blocks->has(id));
}

struct ffs_replaced : ffs_letting_go {
  cid from, to;
  ffs::job_id job;

  void begin(errc answer) {
    from = hot_outside();
    to = stage(a, random_bytes(2000));
    far->holds_on = answer;
    auto made = ask<ffs::push_answer>(gate_of(a), ffs::replace_cid{a, from, to});
    ASSERT_TRUE(made);
    job = made->job;
    run();
  }
};

TEST_F(ffs_replaced, the_old_one_goes_when_its_layer_lets_it) {
  begin(errc::protocol);
  EXPECT_EQ(job_of(a, job).state, job_state::done) << job_of(a, job).err.message;
  EXPECT_TRUE(far->pinned(a, to));
  EXPECT_TRUE(far->pinned(a, from));
  EXPECT_TRUE(keeps(from)) << "it is remembered until nobody has it";
  restart();
  far->holds_on = errc::none;
  hours(2);
  EXPECT_FALSE(far->pinned(a, from));
  EXPECT_FALSE(keeps(from));
  EXPECT_TRUE(keeps(to));
}

TEST_F(ffs_replaced, the_old_one_is_taken_back_by_a_push) {
  begin(errc::unreachable);
  ASSERT_TRUE(keeps(from));
  far->holds_on = errc::none;
  auto wish = ffs::push_config{a, from, hot_only(), false, false}; // nothing has to be overridden
  auto again = ask<ffs::push_answer>(gate_of(a), wish);
  ASSERT_TRUE(again) << to_string(again.error());
  hours(2);
  EXPECT_EQ(job_of(a, again->job).state, job_state::done) << job_of(a, again->job).err.message;
  EXPECT_TRUE(keeps(from));
  EXPECT_TRUE(far->pinned(a, from));
}

TEST_F(ffs_replaced, a_replacement_that_fails_leaves_the_old_one_whole) {
  from = hot_outside();
  to = file_at(far->elsewhere, random_bytes(100));
  far->elsewhere.erase(to);
  auto made = ask<ffs::push_answer>(gate_of(a), ffs::replace_cid{a, from, to});
  ASSERT_TRUE(made);
  run();
  EXPECT_EQ(job_of(a, made->job).state, job_state::failed);
  hours(2);
  EXPECT_TRUE(entry(a, from).hot.enabled);
  EXPECT_TRUE(far->pinned(a, from) && far->whole(from));
}

} // namespace
} // namespace weir::test
