// The accounts that the record store derives, and the limits on an owner's numbers.
#include "actors/collections/entries.hpp"
#include "actors/store/holdings/usage.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/records/repair/backup.hpp"
#include "tests/support/temp_dir.hpp"

#include <random>

#include <gtest/gtest.h>

namespace weir::accounts {
namespace {

struct usage_accounts : testing::Test {
  test::temp_dir folder;
  std::shared_ptr<records::record_store> store = *records::record_store::open(folder.path() / "records");
  const owner_id ann{"ann"}, bob{"bob"};

  void commit(transaction_builder t) const { ASSERT_TRUE(store->commit(t.take(), {})); }
  static cid root(std::size_t number) {
    return cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(std::to_string(number))));
  }
  static content content_of(const owner_id& owner, std::size_t id, std::size_t number, std::uint64_t size) {
    content made;
    made.id = content_id{std::to_string(id)};
    made.owner = owner;
    made.cid = root(number);
    made.dag_size = size;
    return made;
  }
  static void expect_sum_of_records(const records::reader& state, const owner_id& owner) {
    std::map<cid, std::uint64_t> sizes;
    std::uint64_t count = 0, bytes = 0, largest = 0;
    ASSERT_TRUE(state.each<content>([&](const stored<content>& c) {
      if (c.value.owner != owner || c.value.state == content_state::removed)
        return;
      ++count;
      sizes[c.value.cid] = std::max(sizes[c.value.cid], c.value.dag_size);
    }));
    for (const auto& [id, size] : sizes) {
      bytes += size;
      largest = std::max(largest, size);
    }
    const auto account = *records::read_usage(state, owner);
    EXPECT_EQ(account.bytes, bytes);
    EXPECT_EQ(account.contents, count);
    EXPECT_GE(account.max_cid_size(), largest);
    EXPECT_LE(account.max_cid_size(), 2 * largest);
  }
};

TEST_F(usage_accounts, equal_the_sum_of_the_records_in_batches_groups_and_copies) {
  std::mt19937 random{7};
  for (int round = 0; round < 60; ++round) {
    const auto state = store->snapshot();
    records::transaction_batch batch{*state};
    std::vector<transaction> group;
    for (int step = 0; step < 5; ++step) {
      auto made = content_of(random() % 2 == 0 ? ann : bob, random() % 20, random() % 6, random() % 4 * 1000);
      made.state = random() % 4 == 0 ? content_state::removed : content_state::stored;
      const auto before = *batch.find<content>(made.id);
      transaction_builder t;
      if (before && random() % 4 == 0)
        t.erase(before->value);
      else
        t.put(made, before ? &before->value : nullptr);
      group.push_back(t.look());
      batch.add(std::move(t));
      if (step >= 2)
        expect_sum_of_records(batch, ann);
    }
    for (const auto& answer : store->commit_group(std::move(group), {}))
      ASSERT_TRUE(answer);
    expect_sum_of_records(*store->snapshot(), ann);
    expect_sum_of_records(*store->snapshot(), bob);
  }
  ASSERT_TRUE(records::write_backup(*store, folder.path() / "copy", [] { return false; }));
  const auto copy = *records::record_store::open(folder.path() / "copy");
  expect_sum_of_records(*copy->snapshot(), ann);
  expect_sum_of_records(*copy->snapshot(), bob);
}

TEST_F(usage_accounts, two_members_cannot_take_the_same_room) {
  commit(transaction_builder{}.create(user{.name = ann, .quota = 1600}));
  auto charged = [this](std::size_t id, std::uint64_t size) {
    transaction_builder t;
    t.create(content_of(ann, id, id, size));
    EXPECT_TRUE(charge(*store->snapshot(), *store, t));
    return t;
  };
  commit(charged(1, 16));
  auto one = charged(2, 1000), other = charged(3, 1000);
  commit(std::move(one));
  EXPECT_EQ(store->commit(other.take(), {}).error().code, errc::conflict);
}

TEST_F(usage_accounts, limit_collections_buckets_and_entries) {
  transaction_builder t;
  for (std::uint64_t i = 0; i < max_collections; ++i)
    t.create(collection{.id = collection_id{std::to_string(i)}, .owner = ann, .entries = i == 0 ? max_entries : 0});
  for (std::uint64_t i = 0; i < max_open_buckets; ++i)
    t.create(bucket{.id = bucket_id{std::to_string(i)}, .owner = ann, .name = "name"});
  const auto linked = content_of(ann, 1, 1, 10);
  commit(t.create(linked));
  const auto state = store->snapshot();
  EXPECT_EQ(collections::create_collection(*state, {collection_id{"new"}, ann, "new"}, false).error().code,
            errc::too_large);
  EXPECT_TRUE(collections::create_collection(*state, {collection_id{"new"}, bob, "new"}, false));
  EXPECT_EQ(check_new_bucket(*state, ann).error().code, errc::too_large);
  EXPECT_TRUE(check_new_bucket(*state, bob));
  collection_entry entry{collection_id{"1"}, "path", linked.id};
  auto link = *collections::put_entry(*state, entry, {}, {});
  EXPECT_EQ(charge(*state, *store, link).error().code, errc::too_large);
}

} // namespace
} // namespace weir::accounts
