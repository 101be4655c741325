#include "actors/collections/entries.hpp"
#include "actors/collections/entry_cache.hpp"
#include "actors/collections/multipart_store.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "tests/support/temp_dir.hpp"

#include <random>

#include <gtest/gtest.h>

namespace weir::collections {
namespace {

struct collection_records : testing::Test {
  test::temp_dir folder;
  std::shared_ptr<records::record_store> store = *records::record_store::open(folder.path() / "records");
  collection_id id{"c"};

  void commit(result<transaction_builder> made) {
    ASSERT_TRUE(made) << to_string(made.error());
    ASSERT_TRUE(store->commit(made->take(), {}));
  }
  void SetUp() override {
    collection made;
    made.id = id;
    made.owner = owner_id{"ann"};
    made.name = "photos";
    commit(create_collection(*store->snapshot(), made, false));
  }
  /// Puts a new content at the path.
  status put(records::transaction_batch& batch, const std::string& path, const std::string& content_name) const {
    content made;
    made.id = content_id{content_name};
    made.owner = owner_id{"ann"};
    transaction_builder t;
    t.create(made);
    batch.add(std::move(t));
    collection_entry entry;
    entry.collection = id;
    entry.path = path;
    entry.content = made.id;
    entry.owns_content = true;
    return batch.add(put_entry(batch, entry, {}, {}));
  }
  std::set<std::string> list_pages(const records::reader& state, list_query query) const {
    std::set<std::string> found;
    do {
      const auto page = *list(state, id, query);
      EXPECT_LE(page.entries.size() + page.folders.size(), query.limit);
      for (const auto& entry : page.entries)
        EXPECT_TRUE(found.insert(entry.path).second) << entry.path;
      for (const auto& name : page.folders)
        EXPECT_TRUE(found.insert(name).second) << name;
      query.after = page.next;
    } while (!query.after.empty());
    return found;
  }
};

std::string random_path(std::mt19937& random, std::size_t min_size, std::size_t max_size) {
  std::string text(min_size + random() % (max_size - min_size + 1), ' ');
  for (auto& c : text)
    c = "a/b."[random() % 4];
  return text;
}

std::set<std::string> expected_listing(const std::set<std::string>& paths, const list_query& query) {
  std::set<std::string> found;
  for (const auto& path : paths) {
    const auto end = query.delimiter.empty() ? std::string::npos : path.find(query.delimiter, query.prefix.size());
    const auto shown = end == std::string::npos ? path : path.substr(0, end + query.delimiter.size());
    if (path.starts_with(query.prefix) && shown > query.after)
      found.insert(shown);
  }
  return found;
}

TEST_F(collection_records, listings_match_a_model_before_and_after_each_batch_is_committed) {
  std::mt19937 random{29}; // NOLINT(cert-msc51-cpp)
  std::set<std::string> paths;
  for (int round = 0; round < 20; ++round) {
    const auto state = store->snapshot();
    records::transaction_batch batch{*state};
    for (int step = 0; step < 20; ++step) {
      const auto path = random_path(random, 1, 4);
      if (random() % 3 == 0) {
        ASSERT_TRUE(batch.add(remove_entry(batch, id, path, false, {})));
        paths.erase(path);
      } else {
        ASSERT_TRUE(put(batch, path, std::to_string(round * 100 + step)));
        paths.insert(path);
      }
      const list_query query{random_path(random, 0, 2), random_path(random, 0, 2), random_path(random, 0, 2),
                             1 + random() % 4};
      ASSERT_EQ(list_pages(batch, query), expected_listing(paths, query))
          << query.prefix << " | " << query.delimiter << " | " << query.after;
    }
    commit(std::move(batch).take());
    const auto after = store->snapshot();
    EXPECT_EQ(list_pages(*after, {}), paths);
    EXPECT_EQ(get_collection(*after, id)->value.entries, paths.size());
    const auto live = std::ranges::count_if(
        *after->list<content>(), [](const stored<content>& c) { return c.value.state != content_state::removed; });
    EXPECT_EQ(static_cast<std::size_t>(live), paths.size());
  }
}

TEST_F(collection_records, the_entry_cache_answers_like_the_records_and_reads_a_walk_in_pages) {
  std::mt19937 random{31}; // NOLINT(cert-msc51-cpp)
  std::set<std::string> paths;
  const auto empty = store->snapshot();
  records::transaction_batch batch{*empty};
  while (paths.size() < 10 * entry_cache::page_size)
    if (const auto [path, is_new] = paths.insert(random_path(random, 1, 6)); is_new) {
      ASSERT_TRUE(put(batch, *path, std::to_string(paths.size())));
    }
  commit(std::move(batch).take());
  std::size_t reads = 0;
  entry_cache cache{[&] { return ++reads, store->snapshot(); }, id};
  for (int step = 0; step < 5000; ++step) {
    if (step % 50 == 0)
      cache.clear();
    const auto path = random_path(random, 0, 6), prefix = random_path(random, 0, 2);
    const auto after = random_path(random, 0, 5) + (step % 3 == 0 ? "\xff" : "");
    const auto* found = *cache.find(path);
    ASSERT_EQ(found != nullptr ? std::optional{found->path} : std::nullopt,
              paths.contains(path) ? std::optional{path} : std::nullopt);
    const auto expected = expected_listing(paths, {prefix, {}, after});
    ASSERT_EQ(*cache.next_path(prefix, after), expected.empty() ? "" : *expected.begin()) << prefix << " | " << after;
  }
  cache.clear();
  reads = 0;
  for (const auto& path : paths)
    ASSERT_NE(*cache.find(path), nullptr);
  EXPECT_EQ(reads, 10u);
}

TEST_F(collection_records, a_copy_conflicts_with_the_removal_of_the_last_entry) {
  const auto empty = store->snapshot();
  records::transaction_batch batch{*empty};
  ASSERT_TRUE(put(batch, "a", "content"));
  commit(std::move(batch).take());
  auto other = get_collection(*empty, id)->value;
  other.id = collection_id{"other"};
  commit(create_collection(*store->snapshot(), other, true));

  const auto state = store->snapshot();
  auto copy = get_entry(*state, id, "a")->value;
  copy.collection = other.id;
  auto removal = remove_entry(*state, id, "a", false, {});
  commit(put_entry(*state, copy, {}, {}));
  EXPECT_EQ(store->commit(removal->take(), {}).error().code, errc::conflict);

  for (auto step = remove_some_of(*store->snapshot(), other.owner); !step->empty();
       step = remove_some_of(*store->snapshot(), other.owner))
    commit(step);
  EXPECT_TRUE(store->snapshot()->list<collection>()->empty());
  EXPECT_TRUE(store->snapshot()->list<collection_name>()->empty());
  EXPECT_TRUE(entries_of(*store->snapshot(), copy.content)->empty());
}

TEST_F(collection_records, an_idle_multipart_upload_expires_with_its_blocks) {
  constexpr auto idle = std::chrono::milliseconds{max_upload_idle}.count();
  const auto ledger = std::make_shared<block_ledger>(store, *block_store::open(folder.path() / "blocks"));
  multipart_store uploads{store, ledger};
  const multipart_upload upload{id, "path", "upload", {}, {}, 0, {}};
  const multipart_part part{
      1, {}, {}, content_id{"holder"}, cid::v1(codec::raw, hash_code::sha2_256, sha2_256({})), 0, unix_ms{5}};
  ASSERT_TRUE(uploads.begin(upload));
  ASSERT_TRUE(ledger->hold(part.holder, part.cid));
  accounts::reservation room{store, owner_id{"ann"}, {}};
  ASSERT_TRUE(uploads.add_part(upload, part, room));

  EXPECT_EQ(*uploads.expire(unix_ms{idle}), unix_ms{idle + 5});
  EXPECT_TRUE(ledger->holds_anything(part.holder));
  EXPECT_EQ(*uploads.expire(unix_ms{idle + 5}), std::nullopt);
  EXPECT_FALSE(ledger->holds_anything(part.holder));
  EXPECT_EQ(uploads.add_part(upload, part, room).error().code, errc::not_found);
}

} // namespace
} // namespace weir::collections
