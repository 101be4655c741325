// How often the journal is read for watches that are behind, and in whose turn.
#include "actors/records/log_watches.hpp"
#include "actors/records/state_watches.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <random>

namespace weir {
namespace {

using watch_id = std::uint64_t;

struct watch_turns_test : ::testing::Test {
  static constexpr unsigned keys = 10;
  static constexpr unsigned watchers = 100;

  test::temp_dir dir;
  std::shared_ptr<records::record_store> store = *records::record_store::open(dir / "records");
  log_tail log{store};
  std::map<watch_id, std::vector<std::uint64_t>> told; ///< revisions, in the order of arrival
  std::vector<watch_id> unanswered;
  error ended{errc::none, {}, {}, {}};
  state_watches states{store, [this](watch_id who, const state_batch& batch) {
                         for (auto& c : batch.changes)
                           told[who].push_back(c.rev.value);
                         take(who, batch.ended);
                       }};
  log_watches logs{log, [this](watch_id who, const std::shared_ptr<const log_batch>& batch) {
                     for (auto& entry : batch->entries)
                       told[who].push_back(entry->rev.value);
                     take(who, batch->ended);
                   }};

  void take(watch_id who, const error& why) {
    if (why.code != errc::none)
      ended = why;
    else
      unanswered.push_back(who);
  }

  static std::string key_of(std::uint64_t n) { return "key" + std::to_string(n % keys); }
  /// Revision n writes key n modulo `keys`, and says so.
  std::vector<committed_ptr> commit(unsigned count) {
    std::vector<transaction> group;
    for (auto n = store->head().value + 1; group.size() < count; ++n)
      group.push_back({{},
                       {{table_id::piece_deals, key_of(n), std::to_string(n)}},
                       {{event_kind::deal_active, key_of(n), {}, {}}}});
    std::vector<committed_ptr> done;
    for (auto& one : store->commit_group(std::move(group), unix_ms{1000}))
      done.push_back(*one);
    return done;
  }
  void announce(const std::vector<committed_ptr>& news) {
    for (auto& entry : news)
      log.push(entry);
    states.announce(news);
    logs.announce(news);
  }
  void open(state_watches& to, watch_id who, const std::string& key, revision after) {
    to.add(who, {{table_id::piece_deals}, key, after}, store->head());
  }
  void open(log_watches& to, watch_id who, const std::string& key, revision after) {
    to.add(who, {after, {{}, {key}, {}}}, store->head());
  }
  template <class Watches>
  void answer(Watches& of) {
    for (auto who : std::exchange(unanswered, {}))
      of.acknowledge(who, log, store->head());
  }
  /// Until everybody has heard everything; how many slices of the journal that took.
  template <class Watches>
  unsigned settle(Watches& of) {
    unsigned reads = 0;
    while (of.waiting() || !unanswered.empty()) {
      for (; of.waiting(); ++reads)
        of.step(log, store->head());
      answer(of);
    }
    return reads;
  }
  /// Each behind for itself, all over the journal.
  template <class Watches>
  unsigned read_by_a_crowd(Watches& of, unsigned entries) {
    commit(entries);
    for (watch_id who = 1; who <= watchers; ++who)
      open(of, who, key_of(who), revision{who * (entries / watchers / 2)});
    return settle(of);
  }
};

constexpr unsigned entries = 6000, slices = entries / 128 + 1;

TEST_F(watch_turns_test, state_watches_that_are_behind_are_carried_together) {
  EXPECT_LE(read_by_a_crowd(states, entries), 3 * slices) << "each of a hundred read it for itself";
  for (watch_id who = 1; who <= watchers; ++who)
    EXPECT_EQ(told[who], std::vector<std::uint64_t>{entries - (keys - who % keys) % keys}) << "the final state, once";
}

TEST_F(watch_turns_test, log_watches_that_are_behind_are_carried_together) {
  EXPECT_LE(read_by_a_crowd(logs, entries), 6 * slices) << "each of a hundred read it for itself";
  for (watch_id who = 1; who <= watchers; ++who) {
    std::vector<std::uint64_t> wanted;
    for (auto n = who * (entries / watchers / 2) + 1; n <= entries; ++n)
      if (n % keys == who % keys)
        wanted.push_back(n);
    EXPECT_EQ(told[who], wanted);
  }
}

/// A batch is out for a moment only, mostly.
TEST_F(watch_turns_test, what_came_while_a_batch_was_out_is_not_looked_for_in_the_journal) {
  open(states, 1, "key", revision{});
  open(logs, 2, "key1", revision{});
  for (int i = 0; i < 3; ++i)
    announce(commit(keys));
  EXPECT_EQ(told[1].size(), keys);
  EXPECT_EQ(told[2], std::vector<std::uint64_t>{1});
  unanswered.clear();
  states.acknowledge(1, log, store->head());
  logs.acknowledge(2, log, store->head());
  EXPECT_FALSE(states.waiting() || logs.waiting());
  EXPECT_EQ(told[1].size(), 2 * keys) << "the newest of each";
  EXPECT_EQ(told[1].back(), store->head().value);
  EXPECT_EQ(told[2], (std::vector<std::uint64_t>{1, 11, 21}));
}

TEST_F(watch_turns_test, who_is_nearly_level_does_not_wait_for_the_long_past_of_another) {
  commit(entries);
  open(logs, 1, "nobody", revision{});
  open(logs, 2, "key", revision{});
  open(logs, 3, key_of(entries), revision{entries - 1});
  for (int i = 0; i < 6; ++i)
    logs.step(log, store->head());
  EXPECT_EQ(told[3], std::vector<std::uint64_t>{entries});
}

TEST_F(watch_turns_test, who_reads_a_long_past_is_told_on_the_way_what_was_found) {
  ASSERT_TRUE(store->commit({{}, {}, {{event_kind::deal_active, "rare", {}, {}}}}, unix_ms{1000}));
  commit(entries);
  open(logs, 1, "rare", revision{});
  unsigned reads = 0;
  for (; told.empty() && logs.waiting(); ++reads)
    logs.step(log, store->head());
  EXPECT_EQ(told[1], std::vector<std::uint64_t>{1});
  EXPECT_LT(reads, slices);
}

/// Some answer at once, some seldom, while entries come in any number.
TEST_F(watch_turns_test, whatever_the_order_nothing_is_missed_or_repeated) {
  constexpr watch_id first_state = 101, of_a_kind = 20;
  for (watch_id i = 0; i < of_a_kind; ++i) {
    open(logs, 1 + i, key_of(i), revision{});
    open(states, first_state + i, key_of(i), revision{});
  }
  std::mt19937 random{1};
  auto one_in = [&](unsigned n) { return random() % n == 0; };
  auto answers = [&](watch_id who) {
    if (!one_in(who % 4 == 0 ? 100 : 2))
      return false;
    who < first_state ? logs.acknowledge(who, log, store->head()) : states.acknowledge(who, log, store->head());
    return true;
  };
  for (int round = 0; round < 500 || logs.waiting() || states.waiting() || !unanswered.empty(); ++round) {
    if (round < 500 && one_in(3))
      announce(commit(1 + random() % 200));
    for (auto who : std::exchange(unanswered, {}))
      if (!answers(who))
        unanswered.push_back(who);
    if (logs.waiting())
      logs.step(log, store->head());
    if (states.waiting())
      states.step(log, store->head());
  }
  for (watch_id i = 0; i < of_a_kind; ++i) {
    auto& all = told[1 + i];
    auto& newest = told[first_state + i];
    for (std::size_t n = 0; n < all.size(); ++n)
      ASSERT_EQ(all[n], n * keys + (i % keys == 0 ? keys : i % keys));
    EXPECT_GT(all.back() + keys, store->head().value);
    EXPECT_TRUE(std::ranges::is_sorted(newest, std::less_equal{})) << "no state twice, none after a newer one";
    EXPECT_EQ(newest.back(), all.back());
  }
}

/// What was found goes out before the watch ends.
TEST_F(watch_turns_test, a_watch_whose_past_is_folded_away_hears_first_what_was_found) {
  commit(entries);
  open(logs, 1, "key1", revision{});
  logs.step(log, store->head());
  EXPECT_TRUE(told.empty()) << "more is to come";
  while (!*store->retain(revision{entries})) {
  }
  logs.step(log, store->head());
  EXPECT_EQ(told[1].size(), 13u);
  EXPECT_EQ(ended.code, errc::none);
  settle(logs);
  EXPECT_EQ(ended.code, errc::compacted);
  EXPECT_EQ(logs.size(), 0u);
}

} // namespace
} // namespace weir
