// A group is committed when the journal has it: readers cannot tell whether LevelDB has it yet.
#include "tests/storage/records/store_fixture.hpp"
#include "tests/support/full_disk.hpp"

#include <atomic>
#include <map>
#include <random>
#include <thread>

namespace weir::records {
namespace {

struct pending_group : test::store_test {
  using model = std::map<std::string, std::string>;

  bool journal(std::vector<mutation> mutations) {
    auto group = store->begin_group();
    group->add(test::change(std::move(mutations)), unix_ms{1});
    return store->journal_group(*group).front().ok();
  }
  std::string any_key() { return {static_cast<char>('a' + dice() % 4), static_cast<char>('a' + dice() % 6)}; }
  std::vector<mutation> any_change(model& of) {
    std::vector<mutation> made;
    for (auto left = 1 + dice() % 5; left > 0; --left)
      if (auto key = any_key(); dice() % 3 == 0) {
        of.erase(key);
        made.push_back(test::erase(key));
      } else
        made.push_back(test::put(key, of[key] = std::string(dice() % 150, 'v') + std::to_string(dice())));
    return made;
  }
  void expect_state(const reader& state, const model& wanted) {
    const scan_range range{any_key().substr(0, dice() % 3), any_key().substr(0, dice() % 3)};
    std::string in_range;
    for (auto& [key, text] : wanted)
      if (key.starts_with(range.prefix) && key > range.after)
        in_range += (in_range.empty() ? "" : " ") + key + "=" + text;
    EXPECT_EQ(all(state, range), in_range);
    const auto key = any_key();
    EXPECT_EQ(value(state, key), wanted.contains(key) ? wanted.at(key) : "") << key;
  }

  std::mt19937 dice{5};
};

TEST_F(pending_group, every_reader_sees_its_own_revision) {
  std::vector<model> states(1);
  for (std::size_t cache : {1 << 10, 4 << 10, 1 << 20}) { // in small ones records take each other's place
    reopen({.cache = cache});
    std::vector<std::shared_ptr<const reader>> kept;
    for (int step = 0; step < 500 && !HasFailure(); ++step) {
      states.push_back(states.back());
      ASSERT_TRUE(journal(any_change(states.back())));
      if (dice() % 3 == 0)
        store->apply_journaled();
      kept.push_back(store->snapshot());
      ASSERT_EQ(kept.back()->at().value, states.size() - 1);
      for (auto& state : {kept.back(), kept[dice() % kept.size()]})
        expect_state(*state, states[state->at().value]);
      const auto past = states.size() - 1 - dice() % std::min<std::size_t>(states.size(), 5);
      expect_state(**store->view_at(revision{past}), states[past]);
    }
  }
}

TEST_F(pending_group, a_deletion_supersedes_at_once) {
  ASSERT_TRUE(journal({test::put("a", "1")}));
  ASSERT_TRUE(journal({test::erase("a")}));
  EXPECT_TRUE(*store->superseded(table, "a", revision{1}));
  EXPECT_FALSE(*store->superseded(table, "a", revision{2}));
}

TEST_F(pending_group, another_thread_sees_whole_transactions_and_all_that_were_answered) {
  constexpr std::uint64_t last = 3000;
  ASSERT_TRUE(journal({test::put("a", "1"), test::put("b", "1")}));
  std::atomic<std::uint64_t> answered{1};
  std::jthread writer{[&] {
    for (std::uint64_t i = 2; i <= last; ++i) {
      EXPECT_TRUE(journal({test::put("a", std::to_string(i)), test::put("b", std::to_string(i))}));
      answered = i;
      store->apply_journaled();
    }
  }};
  for (std::uint64_t known = 0; known < last;) {
    known = answered;
    const auto state = store->snapshot();
    const auto number = std::to_string(state->at().value);
    ASSERT_GE(state->at().value, known);
    ASSERT_EQ(value(*state, "a"), number);
    ASSERT_EQ(all(*state), "a=" + number + " b=" + number);
    ASSERT_EQ(value(**store->view_at(state->at()), "b"), number);
  }
}

TEST_F(pending_group, what_leveldb_has_no_room_for_is_read_and_not_lost) {
  reopen({.write_buffer = 64 << 10, .journal_file = 4 << 10});
  const std::string large(4000, 'v');
  int answered = 0;
  {
    test::full_disk full{32 << 10}; // a file of the journal fits, no table does
    while (answered < 1000 && journal({test::put(std::to_string(answered), large)})) {
      ++answered;
      if (auto found = store->snapshot()->find_raw(table, std::to_string(answered - 1)); !found || !*found)
        FAIL() << "what was answered is not there";
    }
    ASSERT_LT(answered, 1000);
  }
  ASSERT_TRUE(journal({test::put("later", "1")}));
  for (int i = 0; i < answered; ++i)
    EXPECT_EQ(value(std::to_string(i)), large);
  EXPECT_EQ(value(std::to_string(answered)), "") << "it was refused";
}

} // namespace
} // namespace weir::records
