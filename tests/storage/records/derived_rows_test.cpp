// Compares what the store derives with what the records say, over random transactions.
#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/engine.hpp"
#include "storage/records/engine/usage_recount.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/format/transaction_codec.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/count_rows.hpp"
#include "storage/records/groups/usage.hpp"
#include "storage/support/crash_point.hpp"
#include "tests/storage/records/store_fixture.hpp"

#include <random>
#include <set>

#include <sys/wait.h>
#include <unistd.h>

namespace weir::records {
namespace {

struct derived_rows : test::store_test {
  using row_map = std::map<std::pair<table_id, std::string>, std::string>;
  using totals = std::map<std::string, std::uint64_t>;
  static constexpr unsigned collections = 3, groups = 4;

  std::mt19937 random{7};
  unsigned contents = 12, paths = 12;
  row_map model;

  std::string pick(const char* prefix, unsigned count) { return prefix + std::to_string(random() % count); }
  static cid root(const std::string& text) { return cid::v1(codec::raw, hash_code::identity, as_bytes(text)); }

  template <class R>
  static mutation row_of(const R& record) {
    return {table_of<R>::id, table_of<R>::encoded_key(record), encode(record)};
  }

  mutation random_row() {
    const content_id id{pick("content-", contents)};
    collection_entry entry{collection_id{pick("k", collections)}, pick("path-", paths), id};
    entry.path += entry.path.ends_with('0') ? "/" : "";
    entry.owns_content = random() % 4 != 0;
    switch (random() % 4) {
    case 0:
      return row_of(entry);
    case 1:
      if (random() % 2 == 0)
        entry.headers.push_back({std::string{version_id_header}, "1"});
      return row_of(entry_version{entry, random() % 2, random() % 4 == 0});
    case 2:
      return row_of(placement{id, 0, 1, root(pick("piece", 2))});
    default:
      const content c{id, owner_id{"ann"}, pick("name-", 2), root(id.value), 1, 10 + random() % 2};
      if (random() % 3 == 0)
        return row_of(c);
      return {table_id::contents, id.value, encode_member_row(c, group_id{pick("g", groups)})};
    }
  }

  transaction random_transaction(std::size_t rows) {
    transaction t;
    while (t.mutations.size() < rows) {
      auto& m = t.mutations.emplace_back(random_row());
      model[{m.table, m.key}] = *m.value;
      if (random() % 4 == 0) {
        m.value.reset();
        model.erase({m.table, m.key});
      }
    }
    return t;
  }

  /// Fills a group while the previous one is not written yet, and leaves the second one pending.
  void commit_two_groups() {
    const auto first = store->begin_group();
    first->add(random_transaction(1 + random() % 8), {});
    const auto second = store->begin_group(first);
    second->add(random_transaction(1 + random() % 8), {});
    second->add(random_transaction(1 + random() % 8), {});
    for (const auto& group : {first, second})
      for (const auto& answer : store->journal_group(*group))
        ASSERT_TRUE(answer);
  }

  static content content_in(const row_map& rows, const content_id& id) {
    const auto found = rows.find({table_id::contents, id.value});
    return found == rows.end() ? content{} : *decode_content_row(id.value, found->second);
  }

  static void expect_rows(const reader& state, const row_map& records) {
    auto expected = records;
    for (const auto& [place, row] : records) {
      EXPECT_EQ(state.find_raw(place.first, place.second)->value_or(raw_record{}).value, row);
      if (place.first != table_id::placements
          || content_in(records, decode<placement>(row)->content).group == group_id{})
        for (const auto& key : index_of_row(place.first, place.second, row))
          expected[key];
    }
    row_map found;
    for (unsigned number = 1; number <= UINT8_MAX; ++number)
      if (const auto id = static_cast<table_id>(number); is_index(id) || is_indexed(id)) {
        EXPECT_TRUE(state.scan_raw(id, {}, [&](std::string_view key, std::string_view row, revision) {
          return found.emplace(std::pair{id, std::string{key}}, row).second;
        }));
      }
    EXPECT_TRUE(found == expected) << "at revision " << state.at().value;
  }

  static totals totals_in(const row_map& rows) {
    totals sums;
    std::set<std::pair<collection_id, content_id>> distinct;
    for (const auto& [place, row] : rows) {
      if (const auto c = content_in(rows, content_id{place.second}); !c.group.value.empty())
        sums[c.group.value] += c.dag_size;
      const bool is_version = place.first == table_id::entry_versions && !decode<entry_version>(row)->delete_marker;
      if (!is_version && place.first != table_id::collection_entries)
        continue;
      const auto entry = is_version ? decode<entry_version>(row)->entry : *decode<collection_entry>(row);
      const auto target = content_in(rows, entry.content);
      const auto name = entry.collection.value + count_rows::share_suffix(target.group, entry.content);
      ++sums[name + (is_version ? " versions" : " entries")];
      sums[name + " files"] += is_version || entry.path.ends_with('/') ? 0 : 1;
      if (!is_version && distinct.emplace(entry.collection, entry.content).second) {
        ++sums[name + " contents"];
        sums[name + " size"] += target.dag_size;
      }
    }
    std::erase_if(sums, [](const auto& sum) { return sum.second == 0; });
    return sums;
  }

  static totals totals_in(const reader& state) {
    totals sums;
    for (unsigned i = 0; i < groups; ++i)
      sums["g" + std::to_string(i)] = totals_of_group(state, group_id{"g" + std::to_string(i)})->dag_size;
    for (unsigned i = 0; i < collections; ++i) {
      const collection_id id{"k" + std::to_string(i)};
      EXPECT_TRUE(each_collection_share(state, id, [&](const collection_share& share) -> result<bool> {
        const auto name = id.value + count_rows::share_suffix(share.group, share.content);
        sums[name + " entries"] += share.entries;
        sums[name + " versions"] += share.versions;
        sums[name + " files"] += share.files;
        sums[name + " contents"] += share.contents;
        sums[name + " size"] += share.dag_size;
        return true;
      }));
    }
    std::erase_if(sums, [](const auto& sum) { return sum.second == 0; });
    return sums;
  }

  /// Checks what only a counted state can answer.
  void expect_names_and_null_versions() const {
    const auto state = store->snapshot();
    std::map<group_id, std::set<content_id>> named;
    std::map<group_id, std::size_t> borrowed;
    for (const auto& [place, row] : model) {
      const bool is_version = place.first == table_id::entry_versions;
      if (!is_version && place.first != table_id::collection_entries)
        continue;
      const auto old = is_version ? *decode<entry_version>(row) : entry_version{*decode<collection_entry>(row)};
      if (is_version) {
        const auto nulls = null_version_sequences(*state, old.entry.collection, old.entry.path)->value();
        EXPECT_EQ(std::ranges::count(nulls, old.sequence), old.entry.headers.empty() ? 1 : 0);
      }
      if (const auto group = content_in(model, old.entry.content).group; !old.delete_marker && !group.value.empty()) {
        named[group].insert(old.entry.content);
        borrowed[group] += old.entry.owns_content ? 0 : 1;
      }
    }
    for (const auto& [group, members] : named)
      EXPECT_EQ(*min_owned_members(*state, group), members.size() - std::min(members.size(), borrowed[group]));
  }

  void expect_newest() const {
    const auto state = store->snapshot();
    expect_rows(*state, model);
    EXPECT_EQ(totals_in(*state), totals_in(model));
    EXPECT_EQ(read_usage(*state, owner_id{"ann"})->contents, rows_of(table_id::contents));
    expect_names_and_null_versions();
  }

  std::size_t rows_of(table_id id) const {
    return std::ranges::count_if(model, [id](const auto& row) { return row.first.first == id; });
  }
  bool is_counted() const { return null_version_sequences(*store->snapshot(), {}, {})->has_value(); }

  /// Closes the store, deletes the LevelDB rows with the prefix, and returns their number.
  std::size_t delete_rows(const std::string& prefix) {
    store.reset();
    const auto tables = *engine::open(dir / "records", {1 << 20, 1 << 20});
    std::size_t count = 0;
    for (cursor at{tables, checked(nullptr), prefix, {}}; at.valid(); at.next(), ++count)
      EXPECT_TRUE(tables->db().Delete({}, slice(at.full_key())).ok());
    return count;
  }
};

TEST_F(derived_rows, follow_the_records_at_every_revision_and_after_a_replay_or_a_recount) {
  std::map<revision, row_map> past;
  for (int round = 0; round < 100 && !HasFailure(); ++round) {
    commit_two_groups();
    expect_newest();
    past[store->head()] = model;
  }
  delete_rows(""); // everything comes from the journal again
  reopen();
  expect_newest();
  ASSERT_TRUE(*store->retain(revision{151}));
  for (auto then = past.find(revision{150}); then != past.end(); ++then) {
    expect_rows(**store->view_at(then->first), then->second);
    EXPECT_EQ(totals_in(**store->view_at(then->first)), totals_in(then->second));
  }
  store.reset();
  ASSERT_TRUE(mark_usage_stale(dir / "records"));
  reopen();
  expect_newest();
  EXPECT_TRUE(store->check()->empty());
}

TEST_F(derived_rows, follow_groups_that_move_with_one_file_for_nearly_every_member) {
  const auto commit_rows = [this](std::vector<mutation> rows) {
    for (const auto& m : rows)
      m.value ? void(model[{m.table, m.key}] = *m.value) : void(model.erase({m.table, m.key}));
    ASSERT_EQ(commit(test::change(std::move(rows))), errc::none);
  };
  for (int round = 0; round < 100 && !HasFailure(); ++round) {
    std::vector<mutation> regular, moved;
    for (const auto& [place, row] : model)
      regular.push_back(test::erase(place.second, place.first));
    for (unsigned i = 0; i < contents; ++i) {
      const content c{content_id{"content-" + std::to_string(i)}, owner_id{"ann"}, "name", root("root"), 1, 10 + i};
      collection_entry entry{collection_id{"k" + std::to_string(i / 8)}, "path-" + std::to_string(i), c.id};
      entry.owns_content = true;
      regular.push_back(row_of(entry));
      regular.push_back({table_id::contents, c.id.value, encode_member_row(c, group_id{"g" + std::to_string(i / 4)})});
      if (random() % 4 != 0)
        moved.push_back({table_id::contents, c.id.value, encode_member_row(c, group_id{"g3"})});
    }
    commit_rows(std::move(regular));
    commit_rows(random_transaction(2).mutations);
    moved.push_back(random_row());
    commit_rows(std::move(moved));
    expect_newest();
  }
}

TEST_F(derived_rows, compaction_leaves_no_history_and_no_replaced_value) {
  for (int round = 0; round < 50; ++round)
    commit_two_groups();
  commit(test::change({test::put("last", "", table_id::group_edits)}));
  ASSERT_TRUE(*store->retain(store->head()));
  expect_newest();
  EXPECT_EQ(delete_rows({layout::history}), 0U);
  EXPECT_EQ(delete_rows({layout::ordered_value}), rows_of(table_id::contents) + rows_of(table_id::placements));
  reopen();
  EXPECT_TRUE(store->check()->front().where.starts_with("contents/content-"));
}

TEST_F(derived_rows, an_erased_content_leaves_no_index_row_even_if_an_older_version_wrote_it) {
  const content secret{content_id{"a"}, owner_id{"ann"}, "secret", root("a")};
  auto older = transaction_builder{}.create(secret).take();
  mark_replicated(older);
  EXPECT_GT((*store->commit(std::move(older), {}))->mutations.size(), 1U);
  EXPECT_EQ((*store->commit(transaction_builder{}.erase(secret).take(), {}))->mutations.size(), 1U);
  ASSERT_TRUE(store->erase_from_history([](const mutation& m) { return m.table == table_id::contents && m.value; },
                                        [](const event&) { return false; }));
  EXPECT_EQ(delete_rows({layout::history}) + delete_rows({layout::ordered_value}), 0U);
  delete_rows("");
  reopen();
  expect_rows(*store->snapshot(), {});
}

TEST_F(derived_rows, an_older_folder_is_counted_in_steps_that_survive_kills) {
  contents = 1500;
  paths = 3000;
  ASSERT_EQ(commit(random_transaction(8000)), errc::none);
  for (const auto* kind : {"c", "n", "s", "u"})
    delete_rows(layout::record_key(table_id::usage, kind));
  for (const auto* point : {"records.commit.journaled", "records.commit.after"}) {
    const auto t = random_transaction(40);
    const auto child = ::fork();
    if (child == 0) {
      ::close(STDERR_FILENO);
      ::setenv("WEIR_CRASH_AT", point, 1);
      arm_crash_points();
      (void)(*record_store::open(dir / "records"))->commit(t, {});
      ::_exit(0);
    }
    int outcome = 0;
    ::waitpid(child, &outcome, 0);
    ASSERT_EQ(WEXITSTATUS(outcome), crash_exit_status);
  }
  reopen();
  EXPECT_FALSE(is_counted());
  EXPECT_EQ(totals_in(*store->snapshot()), totals_in(model));
  for (int step = 0; step < 10; ++step)
    ASSERT_EQ(commit(random_transaction(50)), errc::none);
  ASSERT_TRUE(is_counted());
  expect_newest();
}

TEST_F(derived_rows, a_large_transaction_is_compressed_and_a_cut_one_is_refused) {
  const committed entry{revision{1}, {}, random_transaction(500).mutations, {}};
  std::string stored_form;
  layout::append_compressed(stored_form, entry);
  EXPECT_LT(stored_form.size(), layout::encode_committed(entry).size() / 3);
  EXPECT_TRUE(layout::decode_committed(stored_form).value().mutations == entry.mutations);
  for (const auto size : {std::size_t{1}, std::size_t{6}, stored_form.size() - 1})
    EXPECT_FALSE(layout::decode_committed(stored_form.substr(0, size)));
}

} // namespace
} // namespace weir::records
