#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/recovery/catalog/part_rows.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "tests/storage/records/store_fixture.hpp"

namespace weir::test {
namespace {

struct catalog_rows : store_test {
  /// "a=1 b" for a row and a deletion.
  std::string increment(std::size_t max_keys, const std::string& last = {}) {
    const auto key = *age::identity::from_bytes(bytes(32, 1));
    const std::atomic<bool> stopping{false};
    std::string file, rows;
    auto writer =
        *recovery::part_writer::create({}, key, [&](bytes_view data) { return file += as_text(data), status{}; });
    const auto state = store->snapshot();
    EXPECT_TRUE(recovery::write_changed_rows({*state, {}, stopping, max_keys}, *store, revision{1}, last, writer));
    EXPECT_TRUE(writer.finish());
    recovery::part_visitor visitor;
    visitor.row = [&](const mutation& m) {
      rows += (rows.empty() ? "" : " ") + m.key + (m.value ? "=" + *m.value : "");
      return status{};
    };
    EXPECT_TRUE(recovery::read_part([&](const byte_sink& out) { return out(as_bytes(file)); }, {&key, 1}, visitor));
    return rows;
  }

  /// Commits, and returns whether the change counts and whether a user made it.
  std::pair<bool, bool> judge(records::transaction_builder& t) {
    const auto done = *store->commit(std::exchange(t, {}).take(), {});
    return {*recovery::has_counted_change(*store, *store->snapshot(), *done),
            *recovery::has_user_change(*store, *done)};
  }
};

TEST_F(catalog_rows, an_increment_of_more_keys_than_fit_in_memory_has_each_final_value_once) {
  constexpr auto rows = table_id::providers;
  commit(change({put("earlier", "1", rows), put("gone", "1", rows)}));
  commit(change({put("a", "2", rows), put("b", "2", rows)}));
  commit(change({put("a", "3", rows), erase("gone", rows)}));
  commit(change({put("c", "4", rows)}));
  EXPECT_EQ(increment(100), "a=3 b=2 c=4 gone");
  EXPECT_EQ(increment(2), "b=2 a=3 gone c=4");
  EXPECT_EQ(increment(2, recovery::row_position(rows, "b")), "b=2 a=3");
}

TEST_F(catalog_rows, an_increment_leaves_out_an_entry_that_only_got_a_new_change_stamp) {
  const auto write = [&](const std::string& path, const std::string& etag, std::string_view stamp) {
    collection_entry entry{.path = path, .etag = etag};
    entry.headers.push_back({std::string{folder_sync::change_stamp_header}, std::string{stamp}});
    return put(path, records::encode(entry), table_id::collection_entries);
  };
  const auto has = [&](const std::string& path, std::size_t max_keys) {
    return increment(max_keys).contains(path + "=");
  };
  const event changed{event_kind::collection_changed};
  commit(change({write("restamped", "1", "old"), write("edited", "1", "old"), write("busy", "1", "old")}));
  commit(
      change({write("restamped", "1", "new"), write("edited", "2", "new"), write("busy", "1", folder_sync::busy_stamp)},
             {changed}));
  EXPECT_FALSE(has("restamped", 100));
  EXPECT_TRUE(has("edited", 100));
  EXPECT_TRUE(has("busy", 100));

  // With little memory, a row is written at its last change, even if that one is only a new stamp.
  commit(change({write("edited", "2", "newer")}, {changed}));
  EXPECT_TRUE(has("edited", 1));
}

TEST_F(catalog_rows, the_copies_of_a_group_count_but_regrouping_and_progress_do_not) {
  records::transaction_builder t;
  for (const auto* id : {"a", "b"})
    t.create(content{content_id{id}, owner_id{"ann"}, id});
  EXPECT_EQ(judge(t), std::pair(true, true));
  for (const auto* id : {"a", "b"})
    records::write_loose(t, *store->snapshot()->get<content>(content_id{id}));
  ASSERT_EQ(records::group_contents(*store->snapshot(), t)->size(), 1U);
  EXPECT_EQ(judge(t), std::pair(false, false));
  for (const bool changes_copies : {false, true}) {
    const auto set = **records::find_set(*store->snapshot(), "a");
    auto changed = set.sample;
    changed.state = content_state::active;
    changed.copies += changes_copies ? 1 : 0;
    records::update_set(t, set, changed);
    EXPECT_EQ(judge(t), std::pair(changes_copies, changes_copies));
  }
}

TEST_F(catalog_rows, retiring_a_replaced_index_does_not_count) {
  records::transaction_builder t;
  t.put(dataset{.id = "set", .index_content = content_id{"current"}});
  for (const std::string id : {"replaced", "current"}) {
    content index{content_id{id}, owner_id{"ann"}};
    EXPECT_TRUE(judge(t.create(index).put(dataset_content{index.id, "set", true})).first);
    index.copies = 0;
    EXPECT_EQ(judge(t.update(*store->snapshot()->get<content>(index.id), index)).first, id == "current");
  }
}

} // namespace
} // namespace weir::test
