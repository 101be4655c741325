// Data that was promised to last: deals near their end, renewals that fail, and
// what the entry says when nothing is left.
#include "actors/model/verdict/explain.hpp"
#include "tests/actors/ffs/layers_fixture.hpp"

namespace weir::test {
namespace {

struct ffs_lasting : ffs_layers_fixture {
  void providers_refuse(const std::string& words, std::size_t but = 0) {
    for (auto& [id, p] : providers->all)
      if (but == 0)
        p.refuse_with = words;
      else
        --but;
  }
  static ffs::cid_config renewed(std::uint32_t copies = 1) {
    auto c = both(copies);
    c.cold.renew = true;
    c.cold.renew_threshold = 100'000;
    return c;
  }
  static ffs::cid_config cold_only() {
    auto c = both();
    c.hot.enabled = false;
    return c;
  }
  cid stored(const ffs::cid_config& config, std::size_t size = 50'000) {
    auto id = stage(a, random_bytes(size));
    (void)push(a, id, config);
    settle();
    EXPECT_EQ(newest_job(a, id).state, job_state::done) << newest_job(a, id).err.message;
    return id;
  }
  void pass_to(epoch at) { pass(at - chain->head + 1); }
  void days(int count) {
    for (int i = 0; i < count; ++i) {
      pass(epochs_per_day + 1);
      live(2);
      settle();
    }
  }
  int active(const cid& id) {
    auto deals = deals_of(a, id);
    return static_cast<int>(std::count_if(deals.begin(), deals.end(), [&](auto& d) {
      return d.state == deal_state::active && d.end - chain->head > 50'000;
    }));
  }
  epoch end_of(const cid& id) { return deals_of(a, id).front().end; }
};

TEST_F(ffs_lasting, only_what_is_renewed_says_so) {
  auto next_of = [&](const cid& id) {
    auto why = explain(*records->snapshot(), entry(a, id).cold.content, chain->head);
    return why ? why->next : to_string(why.error());
  };
  auto kept = stored(renewed()), ends = stored(cold_only()), off = stored(renewed());
  EXPECT_EQ(next_of(kept), "The deals are monitored, and renewed before they expire.");
  auto last = std::to_string(end_of(ends).value);
  EXPECT_EQ(next_of(ends), "The deals are not renewed: the last one ends at epoch " + last
                               + ". Push a config with repairable=true to keep it for longer.");
  (void)push(a, off, hot_only());
  EXPECT_EQ(next_of(off), "Cold storage is disabled for this CID: the last deal ends at epoch "
                              + std::to_string(end_of(off).value) + ".");
  pass_to(end_of(off));
  days(2);
  EXPECT_EQ(next_of(off), "Cold storage is disabled for this CID: no deals are made.");
}

TEST_F(ffs_lasting, what_nothing_is_promised_of_any_more_is_no_loss) {
  auto id = stored(both(2));
  auto content_of = [&] { return get<content>(entry(a, id).cold.content); };
  ASSERT_EQ(content_of().state, content_state::active);
  (void)push(a, id, hot_only());
  settle();
  EXPECT_EQ(content_of().copies, 0u);
  EXPECT_EQ(content_of().state, content_state::active) << "its deals run on";
  pass_to(end_of(id));
  days(2);
  EXPECT_EQ(content_of().state, content_state::packed);
  EXPECT_FALSE(content_of().problem.any()) << content_of().problem.message;
  EXPECT_TRUE(events(event_kind::content_degraded).empty()) << "an alert";
  EXPECT_TRUE(blocks->has(id)) << "it is still hot";

  (void)push(a, id, both(2));
  settle();
  EXPECT_EQ(newest_job(a, id).state, job_state::done) << newest_job(a, id).err.message;
  EXPECT_EQ(content_of().copies, 2u);
  EXPECT_EQ(content_of().state, content_state::active) << "and again";
}

/// As an older Weir left it.
TEST_F(ffs_lasting, what_was_switched_off_before_an_update_is_not_promised_any_more_either) {
  auto id = stored(both(2));
  (void)push(a, id, hot_only());
  settle();
  auto before = *records->snapshot()->get<content>(entry(a, id).cold.content);
  auto after = before.value;
  after.copies = 2;
  records::transaction_builder t;
  t.update(before, after);
  ASSERT_TRUE(records->commit(std::move(t).take(), unix_ms{wall}));
  records::local_mutation never{"ffs-steps", "promises-ended", std::nullopt};
  ASSERT_TRUE(records->local_write({&never, 1}, records::durability::synced));
  restart();
  EXPECT_EQ(get<content>(after.id).copies, 0u);
}

/// Nobody would look for it.
TEST_F(ffs_lasting, what_has_no_copy_any_more_is_a_problem_to_be_seen) {
  auto id = stored(cold_only());
  auto content_of = [&] { return get<content>(entry(a, id).cold.content); };
  EXPECT_FALSE(content_of().problem.any());
  pass_to(end_of(id));
  days(2);
  EXPECT_EQ(content_of().problem.code, errc::not_found);
}

TEST_F(ffs_lasting, a_renewal_that_failed_comes_again) {
  auto id = stored(renewed());
  auto due = entry(a, id).renew_at;
  ASSERT_NE(due, no_epoch);
  providers_refuse("not today");
  pass_to(due);
  live(5);
  ASSERT_EQ(newest_job(a, id).why, ffs::job_cause::renew);
  ASSERT_EQ(newest_job(a, id).state, job_state::failed);
  EXPECT_GT(entry(a, id).renew_at, chain->head);
  providers_refuse("");
  days(2);
  EXPECT_EQ(newest_job(a, id).state, job_state::done) << newest_job(a, id).err.message;
  EXPECT_EQ(active(id), 1 + (end_of(id) - chain->head > 50'000));
}

TEST_F(ffs_lasting, a_renewal_of_which_a_copy_failed_comes_again) {
  auto id = stored(renewed(2));
  auto due = entry(a, id).renew_at;
  providers_refuse("not today", 1);
  pass_to(due);
  live(5);
  settle();
  ASSERT_EQ(newest_job(a, id).why, ffs::job_cause::renew);
  ASSERT_TRUE(ffs::is_final(newest_job(a, id).state));
  providers_refuse("");
  days(3);
  EXPECT_EQ(newest_job(a, id).state, job_state::done) << newest_job(a, id).err.message;
  EXPECT_FALSE(newest_job(a, id).err.any()) << newest_job(a, id).err.message;
  EXPECT_GE(entry(a, id).renew_at, chain->head + 100'000);
}

TEST_F(ffs_lasting, a_cancelled_push_ends_neither_renewals_nor_repairs) {
  auto config = renewed();
  config.repairable = true;
  auto id = stored(config);
  auto due = entry(a, id).renew_at;
  config.cold.rep_factor = 2;
  auto job = push(a, id, config);
  ASSERT_TRUE(ask<ffs::job>(gate_of(a), ffs::cancel_job{a, *job}));
  EXPECT_EQ(entry(a, id).renew_at, due);
  EXPECT_GT(entry(a, id).repair_at, chain->head);
}

TEST_F(ffs_lasting, the_hot_copy_stays_until_deals_last) {
  auto id = stored(both());
  pass_to(end_of(id) - epochs_per_day);
  live(2);
  providers_refuse("not today");
  auto job = push(a, id, cold_only());
  live(5);
  EXPECT_EQ(job_of(a, *job).state, job_state::failed);
  EXPECT_TRUE(entry(a, id).hot.enabled);
  EXPECT_TRUE(blocks->has(id));
  providers_refuse("");
  auto again = push(a, id, cold_only());
  settle();
  EXPECT_EQ(job_of(a, *again).state, job_state::done) << job_of(a, *again).err.message;
  EXPECT_FALSE(entry(a, id).hot.enabled);
  EXPECT_EQ(active(id), 1) << "a successor was made first";
}

TEST_F(ffs_lasting, what_is_cold_only_and_repairable_does_not_end_with_its_deal) {
  auto config = cold_only();
  config.repairable = true;
  auto id = stored(config);
  live(3);
  ASSERT_FALSE(blocks->has(id));
  pass_to(end_of(id) - 10 * epochs_per_day);
  live(3);
  settle();
  settle();
  EXPECT_EQ(newest_job(a, id).state, job_state::done) << newest_job(a, id).err.message;
  EXPECT_EQ(active(id), 1) << "it came back from its provider and went to the next";
}

/// The hot copy is nowhere; the deals are renewed all the same.
TEST_F(ffs_lasting, a_renewal_does_not_need_the_hot_copy) {
  move(a, "outside");
  auto id = stored(renewed());
  far->refuses = errc::forbidden;
  pass_to(entry(a, id).renew_at);
  live(5);
  settle();
  EXPECT_EQ(newest_job(a, id).why, ffs::job_cause::renew);
  EXPECT_EQ(newest_job(a, id).state, job_state::failed);
  EXPECT_EQ(newest_job(a, id).err.code, errc::forbidden);
  EXPECT_EQ(deals_of(a, id).size(), 2u);
  EXPECT_GE(entry(a, id).renew_at, chain->head + 100'000);
}

TEST_F(ffs_lasting, fewer_copies_than_wanted_are_told) {
  auto id = stage(a, random_bytes(50'000));
  auto job = push(a, id, both(6));
  settle();
  settle();
  auto ended = job_of(a, *job);
  EXPECT_EQ(ended.state, job_state::done);
  EXPECT_EQ(ended.err.value, "4");
  EXPECT_EQ(ended.err.limit, "6");
  EXPECT_NE(ended.err.message.find("4 of 6 copies are active"), std::string::npos) << ended.err.message;
  EXPECT_FALSE(entry(a, id).stored);
}

TEST_F(ffs_lasting, what_was_lost_is_stored_anew_when_it_is_staged_again) {
  auto data = random_bytes(50'000);
  auto id = stage(a, data);
  (void)push(a, id, cold_only());
  settle();
  ASSERT_TRUE(entry(a, id).cold.enabled);
  live(3);
  slash_one();
  live(2);
  EXPECT_FALSE(entry(a, id).cold.enabled) << "nobody has it";
  auto lost = push(a, id, cold_only());
  live(3);
  EXPECT_EQ(job_of(a, *lost).state, job_state::failed) << "it waits for nothing";
  EXPECT_EQ(job_of(a, *lost).err.code, errc::not_found);
  ASSERT_EQ(stage(a, data), id);
  auto again = push(a, id, both());
  settle();
  EXPECT_EQ(job_of(a, *again).state, job_state::done) << job_of(a, *again).err.message;
  EXPECT_TRUE(entry(a, id).cold.enabled);
  EXPECT_TRUE(blocks->has(id));
}

TEST_F(ffs_lasting, a_repair_that_finds_nothing_says_that_it_is_not_hot) {
  move(a, "outside");
  auto config = hot_only();
  config.repairable = true;
  auto id = stage(a, random_bytes(1000));
  (void)push(a, id, config);
  ASSERT_TRUE(entry(a, id).hot.enabled);
  far->has.erase(id);
  days(1);
  EXPECT_EQ(newest_job(a, id).state, job_state::failed);
  EXPECT_FALSE(entry(a, id).hot.enabled);
}

} // namespace
} // namespace weir::test
