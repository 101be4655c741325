#include "actors/buckets/gc.hpp"
#include "actors/collections/policy_changes.hpp"
#include "actors/collections/pruning.hpp"
#include "actors/model/collections/expiry_rules.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "messages/types/replication.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/records/store.hpp"
#include "tests/support/counting_reader.hpp"
#include "tests/support/temp_dir.hpp"

#include <map>
#include <random>
#include <set>

#include <gtest/gtest.h>

namespace weir::collections {
namespace {

constexpr std::int64_t test_day = 86'400'000;

unix_ms noon_of(std::chrono::year_month_day date) {
  return unix_ms{std::chrono::sys_days{date}.time_since_epoch().count() * test_day + test_day / 2};
}

TEST(retention_end, follows_the_calendar) {
  using namespace std::chrono;
  const auto midnight = [](year_month_day date) { return unix_ms{noon_of(date).value - test_day / 2}; };
  const auto written = noon_of(2027y / 12 / 31), replaced = noon_of(2028y / 2 / 29); // a Tuesday
  EXPECT_EQ(retention_end({.daily = 2}, written, replaced), midnight(2028y / 3 / 2));
  EXPECT_EQ(retention_end({.weekly = 1}, written, replaced), midnight(2028y / 3 / 6));
  EXPECT_EQ(retention_end({.monthly = 12}, written, replaced), midnight(2029y / 2 / 1));
  EXPECT_EQ(retention_end({.monthly = 1, .yearly = 2}, written, replaced), midnight(2030y / 1 / 1));
  EXPECT_EQ(retention_end({.monthly = 12}, noon_of(2028y / 2 / 1), replaced), replaced);
  EXPECT_EQ(retention_end({.within_s = 86'400}, written, replaced), noon_of(2028y / 3 / 1));
}

/// A collection with versions, which is changed at random and compared with a map for each day.
struct versioned_collection : testing::Test {
  using files = std::map<std::string, std::string>; ///< the content id of each path

  test::temp_dir folder;
  std::shared_ptr<records::record_store> store = *records::record_store::open(folder.path() / "records");
  collection made{collection_id{"c"}, owner_id{"ann"}, "photos"};
  std::mt19937 random{7};
  unix_ms now{20'000 * test_day};
  files current;
  std::map<unix_ms, files> day_ends;

  void commit(result<transaction_builder> t) {
    ASSERT_TRUE(t) << to_string(t.error());
    if (!t->empty()) {
      ASSERT_TRUE(store->commit(t->take(), {}));
    }
  }
  void SetUp() override {
    commit(create_collection(*store->snapshot(), made, false));
    commit(change_policy(*store->snapshot(), local_operator, made, {.versions = true}, true));
  }

  void change_for_a_day() {
    const auto state = store->snapshot();
    records::transaction_batch batch{*state};
    for (int hour = 0; hour < 6; ++hour, now.value += test_day / 6) {
      const auto path = std::array{"a", "a/b", "a/c", "a0", "b/c/d", "b/e", "c"}[random() % 7];
      if (random() % 3 == 0) {
        current.erase(path);
        ASSERT_TRUE(batch.add(remove_entry(batch, made.id, path, false, {{}, now})));
        continue;
      }
      const content file{content_id{current[path] = std::to_string(now.value)}, made.owner};
      transaction_builder t;
      t.create(file);
      batch.add(std::move(t));
      collection_entry entry{made.id, path, file.id};
      entry.owns_content = true;
      ASSERT_TRUE(batch.add(put_entry(batch, entry, {}, {{}, now})));
    }
    commit(std::move(batch).take());
    day_ends[unix_ms{now.value - 1}] = current;
  }

  void prune() {
    const domain env{};
    const auto state = store->snapshot();
    auto scan = *find_due_paths(env, *state, *policy_of(*state, made.id), {}, now);
    prune_outcome removed;
    commit(prune_paths(env, *state, made.id, scan.paths, {{}, now}, removed));
    EXPECT_EQ(removed.versions, scan.due.versions);
  }

  /// Walks the folders, two rows in each page.
  files files_at(unix_ms time) const {
    files found;
    for (std::vector<std::string> folders{""}; !folders.empty();) {
      list_query query{folders.back(), "/", {}, 2};
      folders.pop_back();
      do {
        const auto page = *list_as_of(*store->snapshot(), made.id, query, time);
        for (const auto& v : page.versions)
          EXPECT_TRUE(found.emplace(v.entry.path, v.entry.content.value).second) << v.entry.path;
        folders.insert(folders.end(), page.folders.begin(), page.folders.end());
        query.after = page.next;
      } while (!query.after.empty());
    }
    return found;
  }

  void lock_new_versions_for_a_day() {
    const policy_change change{.object_lock = true, .default_lock = lock_mode::compliance, .lock_days = 1};
    commit(change_policy(*store->snapshot(), local_operator, made, change, false));
  }

  result<transaction_builder> link(const content& file) {
    transaction_builder t;
    t.create(file);
    commit(std::move(t));
    collection_entry entry{made.id, file.id.value, file.id};
    return put_entry(*store->snapshot(), entry, {}, {{}, now});
  }

  std::size_t live_contents() const {
    const auto all = *store->snapshot()->list<content>();
    return std::ranges::count_if(all, [](const auto& c) { return c.value.state != content_state::removed; });
  }
};

struct long_history : versioned_collection {
  /// Writes the path "k" once for each "f", and deletes it for each "-". All versions share one content.
  void write(const std::string& pattern, int times) {
    const auto state = store->snapshot();
    const content file{content_id{"shared"}, made.owner};
    records::transaction_batch batch{*state};
    if (!state->get<content>(file.id))
      batch.add(std::move(transaction_builder{}.create(file)));
    for (int i = 0; i < times; ++i)
      for (const char step : pattern) {
        ++now.value;
        collection_entry entry{made.id, "k", file.id};
        auto change = *path_change::begin(batch, made.id, "k", {{}, now});
        ASSERT_TRUE(step == 'f' ? change.put(entry).ok() : change.remove(false).ok());
        ASSERT_TRUE(batch.add(std::move(change).finish()));
      }
    commit(std::move(batch).take());
  }

  std::string history() const {
    std::string found;
    EXPECT_TRUE(each_version(*store->snapshot(), made.id, "k", [&found](const found_version& v) {
      found += v.delete_marker ? '-' : 'f';
      return true;
    }));
    return found;
  }

  prune_scan search(const policy_change& rule) {
    commit(change_policy(*store->snapshot(), local_operator, made, rule, false));
    return *find_due_paths(domain{}, *store->snapshot(), *policy_of(*store->snapshot(), made.id), {}, now);
  }

  /// Returns the most rows that one transaction has read.
  std::size_t apply(prune_scan scan) {
    std::size_t max_rows = 0;
    for (prune_outcome removed; !scan.paths.empty();) {
      const test::counting_reader state{store->snapshot()};
      commit(prune_paths(domain{}, state, made.id, scan.paths, {{}, now}, removed));
      max_rows = std::max(max_rows, state.rows);
    }
    return max_rows;
  }
};

TEST_F(long_history, one_pass_removes_all_due_files_and_markers) {
  write("-f", 900);
  const auto scan = search({.keep_last = 2});
  EXPECT_EQ(scan.due.versions, 1797U);
  apply(scan);
  EXPECT_EQ(history(), "f-f");
}

TEST_F(long_history, a_transaction_does_not_read_the_versions_that_stay) {
  write("f", 4);
  now.value += 10 * test_day;
  write("f", 2100);
  EXPECT_LT(apply(search({.keep_within = retention_span{86'400}})), 600U);
  EXPECT_EQ(history().size(), 2101U);
}

TEST_F(long_history, versions_that_go_after_the_search_no_longer_count) {
  write("f", 620);
  const auto scan = search({.keep_last = 600});
  for (int i = 0; i < 5; ++i) {
    const auto state = store->snapshot();
    commit(remove_unwanted_version(*state, **find_version(*state, made.id, "k", {}), {{}, now}, false));
  }
  apply(scan);
  EXPECT_EQ(history().size(), 600U);
}

TEST_F(long_history, the_null_version_is_found_without_a_search) {
  for (const bool exists : {false, true}) {
    commit(change_policy(*store->snapshot(), local_operator, made, {.versions = !exists}, false));
    write("f", 1);
    commit(change_policy(*store->snapshot(), local_operator, made, {.versions = true}, false));
    write("-", 100);
    const test::counting_reader state{store->snapshot()};
    EXPECT_EQ(find_version(state, made.id, "k", "null")->has_value(), exists);
    EXPECT_LT(state.rows, 10U);
  }
}

TEST_F(versioned_collection, a_stored_rule_that_can_mean_months_keeps_months) {
  const auto applied = [this](std::uint64_t seconds, std::uint64_t longest) {
    const collection_policy stored{.collection = made.id, .keep = {.within_s = seconds}, .max_within_s = longest};
    commit(std::move(transaction_builder{}.put(stored)));
    return policy_of(*store->snapshot(), made.id)->keep.within_s;
  };
  constexpr std::uint64_t day = 86'400;
  for (const std::uint64_t unambiguous : {0, 90, 3600, 30 * 86'400})
    EXPECT_EQ(applied(unambiguous, 0), unambiguous);
  EXPECT_EQ(applied(360, 360), 360U);
  EXPECT_EQ(applied(3600, 1860 * day), 1860 * day);
  EXPECT_EQ(applied(360, 0), 186 * day);

  commit(change_policy(*store->snapshot(), local_operator, made, {.keep_last = 1}, false));
  EXPECT_EQ(store->snapshot()->get<collection_policy>(made.id)->value.keep.within_s, 186 * day);
  commit(change_policy(*store->snapshot(), local_operator, made, {.keep_within = retention_span{360}}, false));
  EXPECT_EQ(policy_of(*store->snapshot(), made.id)->keep.within_s, 360U);
}

TEST_F(versioned_collection, pruning_keeps_the_last_days_and_nothing_else) {
  commit(change_policy(*store->snapshot(), local_operator, made, {.keep_daily = 5}, false));
  for (int day = 0; day < 40; ++day) {
    change_for_a_day();
    prune();
    if (day_ends.size() > 5)
      day_ends.erase(day_ends.begin());
    std::set<std::string> needed;
    for (const auto& [time, expected] : day_ends) {
      ASSERT_EQ(files_at(time), expected) << "day " << day;
      for (const auto& [path, id] : expected)
        needed.insert(id);
    }
    ASSERT_EQ(live_contents(), needed.size()) << "day " << day;
  }
  now.value += 5 * test_day;
  prune();
  EXPECT_EQ(totals_of(*store->snapshot(), made.id)->versions, 0U);
}

TEST_F(versioned_collection, a_listing_continues_after_its_page_was_removed) {
  for (int day = 0; day < 10; ++day)
    change_for_a_day();
  const auto total = current.size() + totals_of(*store->snapshot(), made.id)->versions;
  for (const bool removes : {false, true}) {
    std::size_t listed = 0;
    version_query query{{{}, {}, {}, 3}};
    do {
      const auto page = *list_versions(*store->snapshot(), made.id, query);
      listed += page.versions.size();
      for (const auto& v : removes ? page.versions : std::vector<found_version>{}) {
        const auto state = store->snapshot();
        commit(
            remove_unwanted_version(*state, find_version(*state, made.id, v.entry.path, v.id())->value(), {{}, now}));
      }
      query.after = page.next;
      query.after_version = page.next_version;
    } while (!query.after.empty());
    EXPECT_EQ(listed, total);
  }
  EXPECT_EQ(live_contents(), 0U);
  commit(remove_collection(*store->snapshot(), made.id));
}

TEST_F(versioned_collection, a_failed_content_keeps_its_bytes_while_it_is_locked) {
  lock_new_versions_for_a_day();
  const bucket_policy policy;
  const epoch began{1}, hopeless = began + policy.collect_after + policy.collect_after;
  for (const bool locked : {true, false}) {
    content file{content_id{locked ? "locked" : "unlocked"}, made.owner};
    file.state = content_state::packed;
    file.local = file.may_be_dropped = true;
    file.failing_since = began;
    commit(link(file));
    const unix_ms time{now.value + (locked ? 0 : 2 * test_day)};
    commit(fail_contents(*store->snapshot(), file.id.value, hopeless, time, policy));
    const auto failed = store->snapshot()->get<content>(file.id)->value;
    EXPECT_EQ(failed.state, content_state::failed);
    EXPECT_EQ(failed.local, locked);
  }
}

TEST_F(versioned_collection, an_entry_whose_data_set_was_removed_is_lost) {
  const content car{content_id{"car"}, made.owner};
  commit(std::move(transaction_builder{}.create(car)));
  collection_entry entry{made.id, "linked", car.id};
  commit(put_entry(*store->snapshot(), entry, {}, {{}, now}));
  transaction_builder dropped;
  replication removed;
  removed.state = replication_state::removed;
  const auto permit = release_gate::ended_replication(removed).permit.value();
  ASSERT_TRUE(datasets::drop_content(permit, *store->snapshot(), car.id, {}, now, dropped));
  commit(std::move(dropped));
  EXPECT_EQ(assess(*store->snapshot(), made)->verdict, data_verdict::lost);
  commit(std::move(transaction_builder{}.remove(*store->snapshot()->get<content>(car.id))));
  const auto after_collection = assess(*store->snapshot(), made);
  ASSERT_TRUE(after_collection);
  EXPECT_EQ(after_collection->verdict, data_verdict::lost);
}

TEST_F(versioned_collection, the_content_of_a_data_set_cannot_be_locked) {
  lock_new_versions_for_a_day();
  const content car{content_id{"car"}, made.owner};
  transaction_builder t;
  t.put(dataset_content{car.id, "set"});
  commit(std::move(t));
  const auto linked = link(car);
  ASSERT_FALSE(linked);
  EXPECT_EQ(linked.error().code, errc::precondition);
}

} // namespace
} // namespace weir::collections
